// Package g711 is the codec G.711: PCM with one octet for each sample, by the µ-law (PCMU) or the
// A-law (PCMA), at any sample rate.
//
// Both laws are piecewise linear: a sign, a segment, and four bits within it. The step size
// doubles from one segment to the next. Linear values are 16 bits wide here: the 14 bits of the
// µ-law and the 13 of the A-law, shifted up.
//
// Processors with AVX2 take 16 samples at once (avx2_amd64.s). Tables give the same bits everywhere else.
package g711
