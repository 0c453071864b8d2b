// Package crowd puts thousands of callers on a system that is being broken, and notes what each
// knows of its call: above all whom it heard, and when.
//
// Each caller has a signature: two tones that nobody else has (package signature). It sends them
// from the moment when its access code is keyed. Twelve times a second, the caller looks for
// signatures in what the node sends. So one-way audio, a silent call, a wrong room, an echo and a
// gap are all seen, with their lengths. Callers who may only listen speak, too: nobody must ever
// hear them.
//
//	crowd.go     the callers of a run
//	caller.go    one of them, from dialling to the end
//	pause.go     its mutes and holds
//	room.go      who is with whom
//	line.go      the audio of a call, both ways
//	speaker.go   what is sent
//	listener.go  what comes, and whose sound is in it
//	socket.go    by which it goes
//	playout.go   what a telephone with a jitter buffer would play of it
//	hearing.go   what is heard becomes spans of time
//	wheel.go     the two goroutines that serve all lines
//
// testenv/caller keeps the dialogs: a strict telephone, whose calls other nodes may take over.
//
// # How exact it is
//
//   - The time at which a caller begins or ends to be heard is right within some 100 ms.
//   - A gap of 150 ms in one caller's sound is always seen; one of 60 ms or less is not.
//   - If no packets come at all, that is seen from three packets on, and noted by itself
//     ([history.Call] has both).
//   - A stranger, an echo, a listener who is heard, and the first caller who is heard are
//     recognized after a quarter of a second.
//   - Announcements, chimes and music hide callers. So the rooms of a run have none, except the
//     one that tells listeners what they are.
//
// If more than eight callers may speak, a conference lets only the loudest four be heard. In such
// rooms callers take turns: four speak for a second, then the next four. A pause is no gap. A
// fault between a speaker and a listener is then seen at the speaker's next turn, and noted as if
// it had begun after the last good one.
//
// # Bounds
//
// A call notes 10,000 spans of each kind, and no more. Two goroutines serve all lines; one more
// for each site reads SIP.
package crowd
