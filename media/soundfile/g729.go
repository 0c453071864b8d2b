package soundfile

import (
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/media/codec/g729"
)

// A raw G.729 file is a series of speech frames of 10 ms, without a header (RFC 3551 section 4.5.6).
const (
	g729Octets  = 10
	g729Samples = 80
)

func openG729(content []byte) (*File, error) {
	if len(content)%g729Octets != 0 {
		return nil, fmt.Errorf("is not raw G.729, which has frames of %d bytes: encode it without silence suppression, or save it as WAV",
			g729Octets)
	}
	f := &File{rate: 8000, channels: 1, frames: len(content) / g729Octets * g729Samples, compressed: true}
	f.pieces = func(take func([]float32)) error {
		if err := decodeG729(content, take); err != nil {
			return fmt.Errorf("is G.729, which this node cannot decode: %w", err)
		}
		return nil
	}
	return f, nil
}

func decodeG729(content []byte, take func([]float32)) error {
	library, err := g729.Open()
	if err != nil {
		return err
	}
	decoder, err := library.NewDecoder()
	if err != nil {
		return err
	}
	defer decoder.Close()
	pcm, piece := make([]int16, g729Samples), make([]float32, g729Samples)
	for frame := range slices.Chunk(content, g729Octets) {
		if _, err := decoder.Decode(pcm, frame); err != nil {
			return err
		}
		for i, sample := range pcm {
			piece[i] = float32(sample)
		}
		take(piece)
	}
	return nil
}
