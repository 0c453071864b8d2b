package video

import (
	"bytes"
	"testing"

	"github.com/pion/rtp/codecs"
)

func TestNormalize(t *testing.T) {
	for name, c := range map[string]struct {
		codec    Codec
		in, want string
		key      bool
	}{
		"VP8 key frame":             {VP8, "\x10\x00a", "\x10\x00a", true},
		"VP8 with all fields":       {VP8, "\x90\xf0\x80\x01\x02\x03\x00a", "\x10\x00a", true},
		"VP8 with a short id":       {VP8, "\x90\x80\x05\x01a", "\x10\x01a", false},
		"VP8 within a frame":        {VP8, "\x80\x80\x05\x00a", "\x00\x00a", false},
		"VP8 second partition":      {VP8, "\x11\x00a", "\x11\x00a", false},
		"VP8 truncated":             {VP8, "\x90\x80\x80", "", false},
		"H.264 SPS":                 {H264, "\x67a", "\x67a", true},
		"H.264 SPS after delimiter": {H264, "\x78\x00\x02\x09a\x00\x02\x67a", "\x78\x00\x02\x09a\x00\x02\x67a", true},
		"H.264 IDR without SPS":     {H264, "\x7c\x85a", "\x7c\x85a", false},
		"padding":                   {H264, "", "", false},
	} {
		if got, key := Normalize(c.codec, []byte(c.in)); string(got) != c.want || key != c.key {
			t.Errorf("%s: %q, %v; want %q, %v", name, got, key, c.want, c.key)
		}
	}
}

// The frame data of a normalized VP8 payload matches pion's parse of the original.
func FuzzNormalize(f *testing.F) {
	f.Add([]byte("\x90\xf0\x80\x01\x02\x03\x00a"))
	f.Fuzz(func(t *testing.T, b []byte) {
		Normalize(H264, b)
		want, err := new(codecs.VP8Packet).Unmarshal(b)
		if got, _ := Normalize(VP8, bytes.Clone(b)); err == nil && len(want) > 0 && !bytes.Equal(got[1:], want) {
			t.Errorf("%x gives %x, want %x", b, got, want)
		}
	})
}
