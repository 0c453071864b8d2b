// Package roster decides who is in a conference, in which role, and who hears whom.
//
// It is pure: no I/O, no clock, no lock. A command such as Join, SetMuted or SetLocked returns the resulting [Event]s, already
// applied, or an error. A [Roster] changes only through events. Stored in order, they are the conference's history, and replaying
// them on an empty roster restores the state at any moment.
//
// The rules:
//
//   - A moderated room is closed until a moderator joins. Guests wait with music, and neither hear nor are heard. Once open,
//     the room stays open, whoever leaves.
//   - While the lobby is on, each new guest waits in the same way until a moderator admits it. Only moderators see it. People whom
//     the conference has called skip the lobby (lobby.go).
//   - A banned participant is refused as far as its fingerprint is recognized, unless it comes as a moderator or is called (bans.go).
//   - Moderators can restrict screen sharing to themselves (sharing.go).
//   - When the last moderator of a moderated room leaves, the conference ends after the room's end grace, unless a moderator
//     rejoins. If the moderator's call was lost, the lost grace applies instead; if that is 0, the conference continues.
//   - A scheduled conference ends with its occurrence, after a warning, unless a moderator extends it or its room lets it run over
//     (schedule.go, timetable.go).
//   - While a moderator is present, there is exactly one owner: the first moderator, and then the one who has been present longest.
//   - Moderators and speakers are heard, unless they have muted themselves, were muted by a moderator, or are on hold. Only a
//     moderator can lift a moderator's mute.
//   - Only a member can lift its own mute. Others send it an unmute request. A promoted listener is muted and gets one, too.
//   - Moderators can whisper to one participant: as a coach, who still hears everybody, or in private, where the two hear only
//     each other. Mutes apply to whispers. If one of the two leaves, the other is muted until it unmutes itself, because its words
//     were not meant for all. A participant whose call was lost has 10 s to rejoin.
//   - Moderators split the conference into breakout rooms, whose members hear, see and whisper to only one another. A moderator may
//     broadcast to all rooms. A participant who rejoins when its room is gone is muted (breakout.go).
//   - In the main room, an interpreter hears the floor and speaks into a language channel. Its listeners hear both. An interpreter who
//     unmutes itself takes the turn from its colleagues (language.go).
//   - Guests see no participants while they wait, and afterwards see phone numbers masked (visibility.go).
//   - Mute-all mutes everyone but moderators and interpreters, including those who join later.
//   - In some rooms moderators start and stop recordings. Other rooms are always recorded, from the first participant on, and
//     only the API can stop that. A recording ends with its conference. If the conference moves to another node, the recording
//     continues there in a new segment.
//   - Captions are started and stopped in the same way, and continue after a move too (captions.go).
//   - The only caller of a room may be asked whether to stay, unless it waits for a start or a moderator (alone.go).
//   - A two-party bridge ends when either party hangs up. A party whose call was lost has 10 s to rejoin (pair.go). A transferor
//     stays until its replacement has joined, and may hang up earlier (transfer.go).
//
// rules.go has the differences between the kinds of conference.
package roster
