// Package mixer makes what each caller hears: the others, announcements and music, without the
// caller's own voice.
//
// A [Mixer] is ticked every 20 ms, and does this:
//
//	take.go     take a frame from each port; decode only those who may be heard
//	tones.go    take keys out of the audio
//	turn.go     choose who is heard: all, or in a crowd the loudest who speak
//	gain.go     bring speakers to one loudness (package voice), and apply their volume
//	convert.go  bring them to the rate of the mix: the best that any port can hear (rate.go)
//	limiter.go  add them up, with announcements and comfort noise; turn down what is too loud
//	give.go     give each port the mix, less its own voice, at its volume
//	frame.go    resample once for each rate, and encode once for all who hear the same
//
// A crowd is a room where more than twice Config.MaxSpeakers may be heard. Speakers keep their
// place through the pauses between words.
//
// One gain of the limiter applies to the mix and to every voice that is subtracted from it.
// Otherwise speakers would hear a remainder of their own voice.
//
// Listeners share one encoder even if the codec has memory. When a listener starts to speak, its
// own encoder takes over the state of the shared one. Later, in a pause, it returns to the shared
// one. Where Opus may pause, as with browsers, those who are silent count as listeners in any room.
//
// # Ports
//
// A [Port] is one caller's audio. It is in one mixer at a time: one of its own during the
// access-code dialogue, then that of the conference. Its [Mode] says what it hears, and whether
// it is heard. A new port is silent and deaf until the conference sets the mode, so that nothing
// leaks while a caller moves. A port in which the program panics is taken out, and the tick goes
// on for the others (expel.go). A [Wire] takes a port's audio to a program, and back (wire.go).
//
// # Locks and memory
//
// The order of locks is mixer, port, session. A tick allocates only when a port, a rate, a codec
// or a speaker appears for the first time.
package mixer
