package video

import "encoding/binary"

// Normalize prepares an RTP payload for forwarding, in place, and reports whether it begins a key frame. A malformed payload
// becomes empty.
//
// A VP8 payload loses the optional fields of its descriptor. Receivers then order frames by sequence number, as for H.264, so
// picture ids need not be rewritten for each of them when the source or the layer changes.
func Normalize(c Codec, payload []byte) (_ []byte, keyFrame bool) {
	switch {
	case len(payload) < 2:
		return nil, false
	case c == H264:
		return payload, hasSPS(payload)
	}
	return normalizeVP8(payload)
}

// Bits of VP8's payload descriptor (RFC 7741 section 4.2) and payload header (section 4.3).
const (
	vp8Extended, vp8Start, vp8Partition      = 0x80, 0x10, 0x07
	vp8PictureID, vp8TL0Index, vp8TIDOrKeyID = 0x80, 0x40, 0x30
	vp8LongPictureID                         = 0x80
	vp8InterFrame                            = 0x01
)

func normalizeVP8(b []byte) (_ []byte, keyFrame bool) {
	length := 1
	if b[0]&vp8Extended != 0 {
		length++
		for _, field := range [...]byte{vp8PictureID, vp8TL0Index, vp8TIDOrKeyID} {
			if b[1]&field != 0 {
				length++
			}
		}
		if b[1]&vp8PictureID != 0 && len(b) > 2 && b[2]&vp8LongPictureID != 0 {
			length++
		}
	}
	if length >= len(b) {
		return nil, false
	}
	b[length-1] = b[0] &^ vp8Extended
	b = b[length-1:]
	return b, b[0]&(vp8Start|vp8Partition) == vp8Start && b[1]&vp8InterFrame == 0
}

// NAL unit types of H.264 (RFC 6184 section 5.2).
const nalType, nalSPS, nalSTAPA = 0x1f, 7, 24

// hasSPS looks for a sequence parameter set, without which a new receiver could not decode the IDR picture that follows.
func hasSPS(b []byte) bool {
	if b[0]&nalType != nalSTAPA {
		return b[0]&nalType == nalSPS
	}
	for at := 1; at+2 < len(b); at += 2 + int(binary.BigEndian.Uint16(b[at:])) {
		if b[at+2]&nalType == nalSPS {
			return true
		}
	}
	return false
}
