// Package signature gives each caller of a run a sound of its own, and recognizes whose sounds are in a conference's
// mix. It is pure: octets of G.711 µ-law go in, callers come out.
//
// A signature is two steady tones. All tones lie on one grid of 15.625 Hz, so every mix of them repeats itself every 64
// ms ([Period]). A window of 128 ms tells each tone exactly from its neighbours, whatever their phases are. 171 tones
// make 13,000 pairs. Two callers who are in calls at the same time never have the same pair. Those of one room share no
// tone as long as there are enough.
//
//	pair.go      a signature, and its sound
//	tones.go     the grid, and sets of tones
//	ear.go       a listener's latest audio; analyzer.go: the tones in it
//	strangers.go distinguishes unexpected signatures from speech and clicks
//	registry.go  assigns signatures, and finds the owners of unexpected ones
//
// A signature survives a conference's audio processing. Gain control and the limiter change all tones of a speaker, or
// of the mix, alike. A lost packet is concealed by the previous period, which is identical. The tones avoid the low
// DTMF frequencies (ITU-T Q.23), so none is detected as a digit. They also avoid the conference's chimes and beep. Each
// pair nearly repeats itself within 16 ms, so it passes voice activity detection.
package signature
