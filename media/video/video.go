package video

import "fmt"

const (
	// ClockRate is that of all video timestamps, in Hz.
	ClockRate = 90_000
	// MaxPayload is the largest RTP payload that is forwarded: that of a full Ethernet frame.
	MaxPayload = 1460
	// MaxLayers is the most encodings of one source: three sizes, and one in another codec.
	MaxLayers = 4
)

// Kind distinguishes a participant's sources. The values are part of the protocol between nodes.
type Kind uint8

const (
	Camera Kind = iota
	Screen
	// Kinds is their number.
	Kinds
)

func (k Kind) String() string {
	if k == Screen {
		return "screen"
	}
	return "camera"
}

// MarshalText writes "camera" or "screen".
func (k Kind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

// UnmarshalText reads either.
func (k *Kind) UnmarshalText(text []byte) error { return parse(k, text, Camera, Screen) }

func parse[T fmt.Stringer](into *T, text []byte, values ...T) error {
	for _, v := range values {
		if v.String() == string(text) {
			*into = v
			return nil
		}
	}
	return fmt.Errorf("%.20q is unknown; write one of %v", text, values)
}

// Source is a participant's camera or screen.
type Source struct {
	Participant string `json:"id"`
	Kind        Kind   `json:"kind"`
}

// Layer is one encoding of a source. With simulcast a source has several, the smallest of each codec first.
type Layer struct {
	Codec   Codec `json:"codec"`
	Height  int   `json:"height"`  // in pixels; 0 if unknown
	Bitrate int   `json:"bitrate"` // in bit/s; 0 if unknown
}

// Packet is an RTP packet without the fields that differ from hop to hop.
type Packet struct {
	Sequence  int64 // extended, so it does not wrap around
	Timestamp uint32
	Codec     Codec
	Marker    bool   // it is the last of its frame
	KeyFrame  bool   // a decoder can begin with it
	Payload   []byte // empty if the packet was only padding
}
