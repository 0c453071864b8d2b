package link

import (
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/resample"
)

// coding is a stream's codec, as an RTP payload type.
type coding uint8

const (
	narrow coding = 0  // PCMU: for 8 kHz streams
	wide   coding = 9  // G.722: for all others, between sites
	plain  coding = 96 // 16 kHz, 16 bits, big endian: inside a site, where bandwidth is cheaper than time
)

// wideband is the sample rate of all streams that are not narrowband.
const wideband = 16000

// codingFor picks the coding for a sample rate, within a site or between sites.
func codingFor(rate int, sameSite bool) coding {
	switch {
	case rate == 8000:
		return narrow
	case sameSite:
		return plain
	}
	return wide
}

// rate is that of the audio, and clock that of the timestamps, in Hz.
func (c coding) rate() int {
	if c == narrow {
		return 8000
	}
	return wideband
}

func (c coding) clock() int {
	if c == plain {
		return wideband
	}
	return 8000
}

// known reports whether c is an audio coding of media links.
func (c coding) known() bool { return c == narrow || c == wide || c == plain }

func (c coding) codec() codec.Codec {
	switch c {
	case narrow:
		return codec.PCMU()
	case wide:
		return codec.G722()
	}
	return codec.Linear()
}

// converter resamples other rates to wideband.
type converter struct {
	from   int
	stream *resample.Resampler
	pcm    [wideband / 50]int16
}

func (c *converter) run(pcm []int16, rate int) []int16 {
	if c.stream == nil || c.from != rate {
		stream, err := resample.New(rate, wideband)
		if err != nil {
			return nil
		}
		c.stream, c.from = stream, rate
	}
	c.stream.Process(c.pcm[:], pcm)
	return c.pcm[:]
}
