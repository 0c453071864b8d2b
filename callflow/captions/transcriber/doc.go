// Package transcriber connects a call's audio to the speech recognizer, and charges the time for which it is connected.
//
// Captions and the verbs of applications each open a [Session]. While any session of a call is active, the call has a period of the
// extra service store.ServiceTranscription. The call itself renews, settles and fails over that stay, so there is no state to save.
// Time in which no recognizer works is not charged.
package transcriber
