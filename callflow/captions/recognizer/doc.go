// Package recognizer turns speech into text, with the speech recognizer that the operator has plugged in.
//
// A [Listener] takes one caller's audio from the mixer. It cuts that into utterances at the pauses, and has them recognized in
// order. Each utterance is a session of its own with the recognizer, so silence costs nothing, and any session can fail
// by itself: the utterance is kept until it is done, and is replayed to the fallback.
//
//	mixer tick ──► segmenter ──► channel ──► collect ──► queue ──► work ──► protocol ──► Sink
//
// The tick only copies frames into the channel, and drops them if that is full. So no recognizer can delay audio.
//
//	service.go     a node's recognizers: sessions, timeouts and the fallback
//	health.go      probes each recognizer, and remembers its failures
//	listener.go    live audio; recording.go has recorded audio
//	segmenter.go   finds utterances; utterance.go buffers one
//	protocol.go    what the protocols have in common, and the setting that selects one
//	websocket.go   jambonz's protocol for custom recognizers; spare.go opens its connections ahead
//	http.go        POST /v1/audio/transcriptions
//	command.go     a local command
package recognizer
