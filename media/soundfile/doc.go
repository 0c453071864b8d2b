// Package soundfile reads common sound files, and converts them for telephony.
//
// [Decode] looks at the content and not at the name: WAV with integers of 8 to 32 bits, floats, A-law, mu-law or MP3,
// .au, MP3, and bare G.711 and G.729, which alone are known by their names. All channels are mixed down to mono. [Sound.At]
// changes the sampling rate, and [Level] the loudness. The error for an unreadable file names its format.
//
// A node reads customers' files with [Convert], which decodes all but the cheapest formats in a child process.
package soundfile
