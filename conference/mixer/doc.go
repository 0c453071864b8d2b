// Package mixer produces each caller's audio: the other participants, announcements and music, without the caller's own voice
// (mix-minus).
//
// A [Mixer] is ticked every 20 ms. Each tick has these steps:
//
//	take.go     read a frame from each port; decode only the ports that may be heard
//	tones.go    remove in-band DTMF
//	turn.go     select the speakers: all of them, or the loudest in a large conference
//	gain.go     apply automatic gain control (package voice) and each speaker's volume
//	convert.go  resample to the rate of the mix, the highest that any port can receive (rate.go)
//	limiter.go  sum the speakers, announcements and comfort noise, and limit the peaks
//	submix.go   do the same for each breakout room and language channel
//	send.go     send each port the mix minus its own voice, at its volume
//	frame.go    resample once per rate, and encode once for all listeners of the same audio
//
// A conference is large (a "crowd") if more than twice Config.MaxSpeakers may speak. A selected speaker stays selected through the
// pauses between words.
//
// The limiter applies the same gain to the mix and to every voice that is subtracted from it. Otherwise speakers would hear a
// residue of their own voice.
//
// Listeners share one encoder even if the codec is stateful. When a listener starts to speak, its own encoder takes over the state
// of the shared one. In a later pause it returns to the shared encoder. Where Opus may stop sending in pauses (DTX), as with
// browsers, silent participants count as listeners in a conference of any size.
//
// Each breakout room and language channel is a [Bus]: a mix with its own speakers, limiter and shared encoders. So the cost grows with
// the buses, and not with their listeners.
//
// While two ports hear just each other and nothing needs their samples, the mixer forwards their packets instead (forward.go). The parties
// of a two-party call get each other's packets and keys across nodes too (bridge.go). With G.711 they also do while a tap or a wire listens,
// because a fax does not survive a jitter buffer: the mixer then makes all steps of a tick, but sends the ports nothing.
//
// # Ports
//
// A [Port] is one caller's audio. It is in one mixer at a time: a private one during the IVR, then that of the conference. Its
// [Mode] determines what it hears, and whether it is heard. A new port neither speaks nor hears until the conference sets the mode,
// so no audio leaks while a caller moves. A port whose processing panics is removed, and the tick continues for the others
// (expel.go). A [Wire] streams a port's audio to a customer application and back (wire.go). Overlays are
// background sounds for one port (overlay.go). A [Feed] replaces the
// music with live audio (feed.go). A [SpeechTap] takes a caller's speech to a recognizer (speech.go).
//
// # Locks and memory
//
// The lock order is mixer, port, forwarder, session. A tick allocates only when a port, a rate, a codec, a bus or a speaker first
// appears, and when forwarding starts or stops.
package mixer
