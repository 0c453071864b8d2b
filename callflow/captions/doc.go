// Package captions transcribes calls, and makes the live captions of conferences from that.
//
// The roster says whether a conference has captions. Each node then has its own callers recognized (speaker.go), and sends each
// caption three ways (utterance.go):
//
//   - to the meeting pages of those who have heard it, by RPC if they are at other nodes (service.go, outbox.go),
//   - to the event stream, if it is final and the main room has heard it,
//   - through the journal into the transcript in that case too, if the room allows recordings.
//
// None of them passes the focus or needs the database, so captions go on whenever the audio does.
//
// A [Transcriber] connects a call's audio to the speech recognizer, and charges the time for which it is connected. Captions and the
// verbs of applications each open one. While any transcriber of a call is active, the call has a period of the extra service
// store.ServiceTranscription. The call itself renews, settles and fails over that stay, so there is no state to save. Time in which no
// recognizer works is not charged.
package captions
