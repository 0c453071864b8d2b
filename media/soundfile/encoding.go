package soundfile

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/conclave-voice/conclave/media/codec/g711"
)

// pieceFrames is how many samples of each channel are decoded at a time.
const pieceFrames = 4096

// encoding is how an uncompressed file stores one sample.
type encoding struct {
	size int // in octets
	read func([]byte) float32
}

// decode returns the samples of data, in the memory of into.
func (e encoding) decode(into []float32, data []byte) []float32 {
	into = into[:len(data)/e.size]
	for i := range into {
		into[i] = e.read(data[i*e.size:])
	}
	return into
}

// uncompressed is a file of such samples. An incomplete frame at its end is dropped.
func uncompressed(data []byte, e encoding, rate, channels int) *File {
	frameSize := e.size * channels
	f := &File{rate: rate, channels: channels, frames: len(data) / frameSize}
	f.pieces = func(take func([]float32)) error {
		piece := make([]float32, min(f.frames, pieceFrames)*channels)
		for raw := range slices.Chunk(data[:f.frames*frameSize], pieceFrames*frameSize) {
			take(e.decode(piece, raw))
		}
		return nil
	}
	return f
}

func pcm16(order binary.ByteOrder) encoding {
	return encoding{2, func(b []byte) float32 { return float32(int16(order.Uint16(b))) }}
}

func pcm24(high, middle, low byte) float32 {
	return float32(int32(uint32(low)<<8|uint32(middle)<<16|uint32(high)<<24)) / (1 << 16)
}

func pcm32(order binary.ByteOrder) encoding {
	return encoding{4, func(b []byte) float32 { return float32(int32(order.Uint32(b))) / (1 << 16) }}
}

func float32s(order binary.ByteOrder) encoding {
	return encoding{4, func(b []byte) float32 { return whole(float64(math.Float32frombits(order.Uint32(b)))) }}
}

// whole scales a sample whose full scale is 1. NaN, and values far beyond full scale, become silence.
func whole(v float64) float32 {
	if !(math.Abs(v) <= 1000) {
		return 0
	}
	return float32(v * (1 << 15))
}

func companded(law *g711.Law) encoding {
	var octets [256]byte
	for i := range octets {
		octets[i] = byte(i)
	}
	var pcm [256]int16
	_, _ = law.Decode(pcm[:], octets[:]) // it fails only where the destination is shorter
	return encoding{1, func(b []byte) float32 { return float32(pcm[b[0]]) }}
}
