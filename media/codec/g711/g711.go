package g711

import "errors"

var errBuffer = errors.New("g711: destination shorter than source")

// Law is one of the two companding laws. It has no state: one Law serves any
// number of streams at once, as encoder and as decoder.
type Law struct {
	segments
	linear  [256]int16
	encoded [1024]byte // of positive samples, by index
}

// segments is a law in the form that the assembly computes with.
type segments struct {
	first, step [8]int16 // the least magnitude of each segment, and the distance to the next
	bias        int16
	even        int16 // so many codes from 0 on are 16 apart
	zero        int16 // the code of silence: the bits that are inverted on the line
}

// MuLaw makes the law of North America and Japan, PCMU.
func MuLaw() *Law { return newLaw(muToLinear, linearToMu, segments{bias: muBias}) }

// ALaw makes the law of the rest of the world, PCMA.
func ALaw() *Law { return newLaw(aToLinear, linearToA, segments{even: 16}) }

// newLaw tabulates a law.
func newLaw(toLinear func(byte) int16, toCode func(int16) byte, s segments) *Law {
	l := &Law{segments: s}
	for i := range l.linear {
		l.linear[i] = toLinear(byte(i))
	}
	for v := range 1 << 15 {
		l.encoded[index(v+int(l.bias))] = toCode(int16(v))
	}
	l.zero = int16(toCode(0))
	for i := range int16(8) {
		l.first[i] = l.linear[i<<4^l.zero]
		l.step[i] = l.linear[(i<<4+1)^l.zero] - l.first[i]
	}
	return l
}

// index is where the code of a magnitude is, to which the law's bias was added. With it, codes
// begin at multiples of 8, from 4096 on at multiples of 256: there the second term is the
// lesser. So the table is small enough to stay in the processor's cache, which one of all
// samples does not.
func index(biased int) int { return min(biased>>3, 496+biased>>8) }

// Encode writes one octet per sample. It never fails if dst is as long as pcm.
func (l *Law) Encode(dst []byte, pcm []int16) (int, error) {
	if len(dst) < len(pcm) {
		return 0, errBuffer
	}
	n := inBlocks(len(pcm))
	if n > 0 {
		encodeBlocks(&l.segments, &dst[0], &pcm[0], n)
	}
	l.encode(dst[n:], pcm[n:])
	return len(pcm), nil
}

func (l *Law) encode(dst []byte, pcm []int16) {
	dst = dst[:len(pcm)]
	bias := int(l.bias)
	for i, s := range pcm {
		sign := s >> 15 // 0 or -1; negative codes have another first bit
		dst[i] = l.encoded[index(int(s^sign)+bias)&1023] ^ byte(sign)&0x80
	}
}

// Decode writes one sample per octet. Every octet is valid.
func (l *Law) Decode(pcm []int16, payload []byte) (int, error) {
	if len(pcm) < len(payload) {
		return 0, errBuffer
	}
	n := inBlocks(len(payload))
	if n > 0 {
		decodeBlocks(&l.segments, &pcm[0], &payload[0], n)
	}
	l.decode(pcm[n:], payload[n:])
	return len(payload), nil
}

func (l *Law) decode(pcm []int16, payload []byte) {
	pcm = pcm[:len(payload)]
	for i, b := range payload {
		pcm[i] = l.linear[b]
	}
}

// Samples is how many samples a payload of so many octets has.
func (l *Law) Samples(octets int) int { return octets }
