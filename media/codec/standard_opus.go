package codec

import (
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/media/codec/opus"
)

// Opus returns the libopus codec. It runs at the negotiated 8, 16 or 48 kHz, capped at most Hz, because encoding above the mixing rate
// gains nothing.
func Opus(most int) Codec {
	c := Codec{
		// useinbandfec: we decode FEC. Omitted parameters take their defaults, so mono is preferred (RFC 7587 section 6.1).
		Format:  Format{Name: "opus", ClockRate: 48000, SampleRate: most, Channels: 2, PayloadType: -1, FrameTime: 20 * time.Millisecond, Fmtp: "useinbandfec=1"},
		Backend: "libopus",
		Golden:  voiced(most, 20*time.Millisecond),
	}
	if most < 48000 {
		c.Fmtp += ";maxplaybackrate=" + strconv.Itoa(most)
	}
	library, err := opus.Open()
	if err != nil {
		c.Missing = err
		return c
	}
	c.NewEncoder = func(f Format) (Encoder, error) {
		e, err := library.NewEncoder(opusEncoding(f))
		return &opusEncoder{Encoder: e, pauses: f.UsesDTX()}, err
	}
	c.Economize = library.Economize
	c.NewDecoder = func(f Format) (Decoder, error) { return library.NewDecoder(f.SampleRate) }
	return c
}

// opusEncoding returns the encoder settings that the peer requests (RFC 7587 section 6.1).
func opusEncoding(f Format) opus.EncoderConfig {
	peer := Parameters(f.Peer)
	return opus.EncoderConfig{
		SampleRate: f.SampleRate, MaxBitrate: peer.Int("maxaveragebitrate", 0), MaxPlayback: peer.Int("maxplaybackrate", 0),
		FEC: peer.Int("useinbandfec", 0) == 1, Constant: peer.Int("cbr", 0) == 1,
	}
}

// opusEncoder adapts opus.Encoder to StateCopier. It detects silence itself, because libopus takes as long to detect it as to encode it.
type opusEncoder struct {
	*opus.Encoder
	pauses        bool
	silentPackets int // consecutive
}

// As in libopus, DTX begins after 10 packets, and then every 20th updates the comfort noise.
const pauseAfter, noiseEvery = 10, 20

func (e *opusEncoder) Encode(dst []byte, pcm []int16) (int, error) {
	e.silentPackets++
	if !e.pauses || !IsSilent(pcm) {
		e.silentPackets = 0
	}
	if e.silentPackets > pauseAfter && e.silentPackets%noiseEvery != 0 {
		return 0, nil
	}
	return e.Encoder.Encode(dst, pcm)
}

func (e *opusEncoder) CopyState(from Encoder) bool {
	other, ok := from.(*opusEncoder)
	if ok = ok && e.Encoder.CopyState(other.Encoder); ok {
		e.silentPackets = other.silentPackets
	}
	return ok
}
