// Package captions makes the live captions of conferences.
//
// The roster says whether a conference has captions. Each node then has its own callers recognized (speaker.go), and sends each
// caption three ways (utterance.go):
//
//   - to the meeting pages of those who have heard it, by RPC if they are at other nodes (service.go, outbox.go),
//   - to the event stream, if it is final and the main room has heard it,
//   - through the journal into the transcript in that case too, if the room allows recordings.
//
// None of them passes the focus or needs the database, so captions go on whenever the audio does.
package captions
