package video

import "encoding/binary"

// Normalize prepares an RTP payload for forwarding, in place, and reports whether it begins a key frame. A malformed payload
// becomes empty.
//
// A VP8 payload loses the optional fields of its descriptor. Receivers then order frames by sequence number, as for H.264, so
// picture ids need not be rewritten for each of them when the source or the layer changes.
func Normalize(c Codec, payload []byte) (_ []byte, keyFrame bool) {
	switch {
	case c.Opaque():
		return payload, false
	case len(payload) < 2:
		return nil, false
	case c == H264: // without a sequence parameter set, a new receiver could not decode the IDR picture that follows
		return payload, findNAL(payload, nalSPS) != nil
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
const nalType, nalIDR, nalSPS, nalSTAPA, nalFUA = 0x1f, 5, 7, 24, 28

// The start bit of an FU header (RFC 6184 section 5.8), and a slice header's first_mb_in_slice of 0.
const firstFragment, firstSlice = 0x80, 0x80

// BeginsIDR reports whether a decoder of H.264 can begin with the packet, if it has the parameter sets already.
func (p *Packet) BeginsIDR() bool {
	if p.Codec != H264 || len(p.Payload) < 2 {
		return false
	}
	unit := findNAL(p.Payload, nalIDR)
	return len(unit) > 1 && unit[1]&firstSlice != 0
}

// findNAL returns the payload from the header of its first NAL unit of a type, or nil.
func findNAL(b []byte, typ byte) []byte {
	switch b[0] & nalType {
	case typ:
		return b
	case nalFUA:
		if b[1]&(firstFragment|nalType) == firstFragment|typ {
			return b[1:]
		}
	case nalSTAPA:
		for at := 1; at+2 < len(b); at += 2 + int(binary.BigEndian.Uint16(b[at:])) {
			if b[at+2]&nalType == typ {
				return b[at+2:]
			}
		}
	}
	return nil
}
