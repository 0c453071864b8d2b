package video

import (
	"slices"
	"strings"
)

// Codec is a video codec in a configuration that sender and receiver must share. The values are part of the protocol between nodes.
type Codec uint8

// These are the codecs of rooms, browsers and recordings. All others are Opaque.
const (
	VP8  Codec = iota + 1
	H264       // Baseline, in packetization mode 1
)

// codecNames is indexed by Codec, so add names only at its end. Two parties use the first codec that both have.
var codecNames = []string{
	VP8: "VP8", H264: "H264",
	"H264 profile 100 mode 1", "H264 profile 77 mode 1", "H264 profile 66 mode 0", "H264 profile 100 mode 0", "H264 profile 77 mode 0",
	"H265 profile 1", "VP9 profile 0", "AV1 profile 0", "H263-2000", "H263-1998", "H263", "MP4V-ES", "H261", "JPEG",
	"H265 profile 2", "VP9 profile 1", "VP9 profile 2", "VP9 profile 3", "AV1 profile 1", "AV1 profile 2",
	"H264 profile 88 mode 1", "H264 profile 110 mode 1", "H264 profile 122 mode 1", "H264 profile 244 mode 1",
	"H264 profile 88 mode 0", "H264 profile 110 mode 0", "H264 profile 122 mode 0", "H264 profile 244 mode 0",
}

// CodecNamed is the reverse of String. It returns 0 for an unknown name.
func CodecNamed(name string) Codec { return Codec(max(slices.Index(codecNames, name), 0)) }

// String returns the encoding, followed by the configuration of an opaque codec.
func (c Codec) String() string {
	if c.Opaque() && int(c) < len(codecNames) || c == H264 {
		return codecNames[c]
	}
	return codecNames[VP8]
}

// Encoding returns the codec's name in SDP.
func (c Codec) Encoding() string {
	name, _, _ := strings.Cut(c.String(), " ")
	return name
}

// Opaque reports whether the codec's payloads are relayed unread. Its key frames are not recognized, so it suits only two parties.
func (c Codec) Opaque() bool { return c > H264 }

// MarshalText writes the result of String.
func (c Codec) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText reads a codec that is not opaque.
func (c *Codec) UnmarshalText(text []byte) error { return parse(c, text, VP8, H264) }
