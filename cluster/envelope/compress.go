package envelope

import (
	_ "embed"

	"github.com/klauspost/compress/zstd"
)

// dictionary has typical events and checkpoints, which are mostly field names and zero values. It is part of the format: another
// dictionary needs another version. A field that it lacks only takes more space.
//
//go:embed dictionary.txt
var dictionary []byte

const (
	dictionaryID = 1
	window       = 64 << 10
	// maxCompressed is the most data that is compressed, and so bounds the memory of a reader.
	maxCompressed = 1 << 20
)

// Neither of these starts goroutines, and their options are valid.

func newEncoder() *zstd.Encoder {
	e, _ := zstd.NewWriter(nil, zstd.WithEncoderDictRaw(dictionaryID, dictionary), zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithWindowSize(window), zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true), zstd.WithEncoderCRC(false))
	return e
}

func newDecoder() *zstd.Decoder {
	d, _ := zstd.NewReader(nil, zstd.WithDecoderDictRaw(dictionaryID, dictionary), zstd.WithDecoderMaxMemory(maxCompressed),
		zstd.WithDecoderConcurrency(1))
	return d
}

// compress returns false if data is to stay as it is.
func (s *Sealer) compress(data []byte) ([]byte, bool) {
	if len(data) > maxCompressed {
		return nil, false
	}
	smaller := s.encoder().EncodeAll(data, make([]byte, 0, len(data)/3))
	return smaller, len(smaller) < len(data)
}
