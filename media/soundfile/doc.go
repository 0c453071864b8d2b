// Package soundfile reads sound as people save it, and makes it fit for a telephone.
//
// [Decode] looks at the content and not at the name: WAV with integers of 8 to 32 bits, floats,
// A-law, mu-law or MP3, .au, MP3, and bare G.711, which alone is known by its name. All channels
// become one. [Sound.At] changes the sampling rate, and [Level] the loudness. An error says what a
// file is that cannot be read.
//
// A node reads customers' files with [Convert], which decodes all but the cheapest in a child process.
package soundfile
