// Package matroska writes one video track to a Matroska file (RFC 9559). With VP8 the file is also WebM.
//
//	header | cues | free space for more cues | cluster | cluster | …
//
// After each cluster, the duration and the cues (the seek index) are updated in place. So a file can be played and searched while it
// is written, and needs no repair after a crash. The block writer of ebml-go, which encodes the elements, adds both only when it closes.
package matroska
