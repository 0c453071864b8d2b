// Package crowd puts thousands of callers on a system under fault injection, and records each caller's view of its
// call: above all whom it heard, and when.
//
// Each caller has a signature: two tones that nobody else has (package signature). It sends them once it has entered
// its access code. Twelve times a second, the caller looks for signatures in the audio from the node. So one-way audio,
// a silent call, a wrong room, an echo and a gap are all detected, with their durations. Listen-only callers send their
// signatures too: nobody must ever hear them.
//
//	crowd.go     the callers of a run
//	caller.go    one of them, from dialling to the end
//	pause.go     its mutes and holds
//	room.go      the callers of each room
//	group.go     calls that others control: only their audio
//	audio.go     the audio of a call, both ways
//	speaker.go   the audio sent
//	listener.go  the audio received, and the signatures in it
//	camera.go    video: packets that name their sender
//	socket.go    the RTP sockets
//	playout.go   a model of a phone's jitter buffer
//	hearing.go   turns detections into time spans
//	wheel.go     the two goroutines that serve the audio of all calls
//
// testenv/caller handles the dialogs. It is a strict user agent whose calls may fail over to other nodes.
//
// # Accuracy
//
//   - The time at which a caller starts or stops being heard is accurate to about 100 ms.
//   - A gap of 150 ms in one caller's sound is always seen; one of 60 ms or less is not.
//   - A complete loss of packets is detected from three packets on, and recorded separately ([history.Call] has both).
//   - A stranger, an echo, a listener who is heard, and the first caller who is heard are recognized after a quarter of
//     a second.
//   - Announcements, chimes and music hide callers. So the rooms of a run have none, except the one that tells
//     listen-only callers their role.
//
// If more than eight callers may speak, a conference mixes only the loudest four. In such rooms callers take turns:
// four speak for a second, then the next four. A pause is not a gap. A fault between a speaker and a listener is then
// seen at the speaker's next turn, and noted as if it had begun after the last good one.
//
// # Bounds
//
// A call records at most 10,000 spans of each kind. Two goroutines serve all lines; one more for each site reads SIP.
// Each caller with video has a goroutine of its own.
package crowd
