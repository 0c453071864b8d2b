// Package codec has the audio codecs of a node, and makes their encoders and decoders.
//
// A [Codec] is a [Format], which SDP negotiates, and two constructors. A [Registry] holds codecs in the order of
// preference. When it is created, it tests each codec on a known piece of audio. A codec whose library is missing or
// broken is listed as disabled, with the reason, and never offered.
//
// # Adding a codec
//
//  1. Write the encoder and the decoder in a package below this one, such as gsm. If they are in a library of the
//     system, call it through package native, as package speex does.
//  2. Describe the codec in a file standard_NAME.go, here. Its Golden audio is the input of its self-test.
//  3. Add it to standard in standard.go or, if it needs a library, to All in native.go.
//  4. Add its E-model impairment to the table in media/quality/codecs.go, and list it in docs/operator/codecs.md.
//
// SDP, RTP and the mixer take all that they need from the Format. A stateful codec should implement [StateCopier], so
// that the mixer can encode once for many listeners.
//
// Encoders and decoders are for one goroutine at a time. They must not allocate after construction, and must not panic
// on any payload. Libraries may allocate memory of their own.
package codec
