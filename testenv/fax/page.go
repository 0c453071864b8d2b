package fax

import (
	"encoding/binary"
	"math/rand/v2"
)

const width, rows = 1728, 200

// page returns a TIFF file with random dashes, which take some ten seconds at 14,400 bit/s.
func page() []byte {
	const xResolution, yResolution, pixels, size = 8, 16, 24, width / 8 * rows // offsets, and the length of the pixels
	const short, long, rational = 3, 4, 5
	order, random := binary.LittleEndian, rand.New(rand.NewPCG(1, 1))
	b := []byte("II*\x00")
	for _, n := range []uint32{pixels + size, 204, 1, 98, 1} {
		b = order.AppendUint32(b, n)
	}
	for range size {
		b = append(b, [5]byte{0xff}[random.IntN(5)])
	}
	tags := []struct {
		id, kind uint16
		value    uint32
	}{
		{256, long, width}, {257, long, rows}, {258, short, 1}, {259, short, 1}, {262, short, 0}, {273, long, pixels}, {277, short, 1},
		{278, long, rows}, {279, long, size}, {282, rational, xResolution}, {283, rational, yResolution}, {296, short, 2},
	}
	b = order.AppendUint16(b, uint16(len(tags)))
	for _, tag := range tags {
		b = order.AppendUint16(order.AppendUint16(b, tag.id), tag.kind)
		b = order.AppendUint32(order.AppendUint32(b, 1), tag.value)
	}
	return order.AppendUint32(b, 0)
}
