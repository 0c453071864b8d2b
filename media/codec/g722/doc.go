// Package g722 is the codec G.722 at 64 kbit/s: 7 kHz audio, sampled at 16 kHz, one octet for two
// samples.
//
// Quadrature mirror filters split the signal into two bands of 4 kHz. Adaptive differential PCM
// codes each: six bits for the lower band, two for the upper. Names in the code follow section
// 6.2 of the Recommendation (blocks QUANTL, INVQAL, LOGSCL and so on), in words where there are
// some.
//
// RTP timestamps count at 8000 Hz, although the audio has 16 kHz (RFC 3551 section 4.5.2). Only
// the codec's name tells the true rate.
//
// # Vector instructions
//
// g722.go and band.go are the plain version, which runs on any CPU; read them first. Each sample depends
// on the one before, so the AVX2 version gains by running 16 streams side by side, with the same bits:
//
//	batch.go       the API for several streams
//	lanes.go       copies a stream into a lane, and back
//	lanetables.go  the tables, laid out for the assembly
//	avx2_amd64.s   the quantizers, the predictor and the mirror filters
package g722
