// Package roster decides who is in a conference, in which role, and who hears whom.
//
// It is pure: no I/O, no clock, no lock. A command such as Join, Mute or Lock returns the
// [Event]s that follow from it, already applied, or a refusal. A [Roster] changes only by events.
// Stored in order, they are the conference's history: applied to an empty roster, they give back
// the state at any moment.
//
// The rules:
//
//   - A moderated room is closed until a moderator is in. Guests wait with music, and neither
//     hear one another nor are heard. Then the room stays open, whoever leaves.
//   - When the last moderator of a moderated room leaves, the conference ends after the room's
//     end grace, unless a moderator comes back. If that moderator was cut off, the lost grace
//     counts instead; if it is 0, the conference goes on.
//   - As long as a moderator is in, there is exactly one owner: the first moderator, and after it
//     the one who has been in longest.
//   - Moderators and speakers are heard, unless they have muted themselves, were muted by a
//     moderator, or hold the call. Only a moderator can undo what a moderator has muted.
//   - Only a member can undo its own mute. Others send it an unmute request. A listener who is promoted is muted and asked, too.
//   - Moderators can talk aside with one participant: as a coach, who goes on to hear all, or in private, where both hear
//     nobody else. A mute counts there, too. If one of the two leaves, the other is muted until it unmutes itself, for what it
//     is saying is not for all. One who was lost has 10 s to come back.
//   - Guests see nobody while they wait, and then see phone numbers masked (visibility.go).
//   - Mute-all mutes everyone but moderators, and also those who come later.
//   - In some rooms moderators start and stop recordings. Others are always recorded, from the
//     first participant on, and only the API can stop that. A recording ends with its conference.
//     If the conference goes on at another node, the recording does too, in a new segment.
//   - Of two connected telephones, the one that is left has its call ended when the other hangs up. If
//     the other was lost, it has 10 s to come back (pair.go).
package roster
