package codec

import (
	"cmp"
	"errors"
	"time"
)

// ErrBuffer is returned, possibly wrapped, by an encoder or decoder whose destination is too short.
var ErrBuffer = errors.New("destination too short")

// Format holds the negotiated parameters of a codec. It is comparable.
type Format struct {
	Name        string // encoding name as registered for RTP, compared without case: "PCMU"
	ClockRate   int    // Hz of the RTP timestamp
	SampleRate  int    // Hz of the PCM; G.722 has 16000 here and, by RFC 3551 section 4.5.2, 8000 above
	Channels    int    // of a=rtpmap: 1, or 2 for Opus (RFC 7587 section 4.1), whose audio is mono here all the same
	PayloadType int    // the static type of RFC 3551, or -1 where the type is dynamic
	// FrameTime is the codec's frame duration: a packet holds a whole multiple of it. 0 means DefaultFrameTime.
	FrameTime time.Duration
	Fmtp      string // our a=fmtp parameters, without the payload type; often empty
	Peer      string // the peer's a=fmtp parameters; empty before negotiation
}

// DefaultFrameTime is the FrameTime of sample-based codecs.
const DefaultFrameTime = 10 * time.Millisecond

// Frame returns FrameTime, or its default.
func (f Format) Frame() time.Duration {
	return cmp.Or(f.FrameTime, DefaultFrameTime)
}

// Encoder turns PCM into payloads of one stream.
type Encoder interface {
	// Encode writes the payload for pcm, a whole multiple of the format's FrameTime at its SampleRate, to dst and returns its length in
	// octets. 0 means silence: no packet is to be sent.
	Encode(dst []byte, pcm []int16) (n int, err error)
}

// Decoder turns the payloads of one stream into PCM, in the order they were sent.
type Decoder interface {
	// Decode writes the payload's audio to pcm and returns the number of samples. It returns an error if the payload is invalid for this
	// codec or too long for pcm; the decoder remains usable.
	Decode(pcm []int16, payload []byte) (n int, err error)
}

// Sizer is a Decoder that can derive a payload's sample count from its length.
type Sizer interface {
	Samples(octets int) int
}

// Concealer is a Decoder with its own packet loss concealment.
type Concealer interface {
	// Conceal writes at most len(pcm) samples in place of lost audio, and returns their number, or 0 if it cannot conceal.
	Conceal(pcm []int16) int
}

// Recoverer is a Concealer whose packets may hold a copy of the one before (FEC).
type Recoverer interface {
	Concealer
	// Recover is Conceal for the packet that was lost just before next, which has arrived
	// and is decoded after this. It returns 0 if it cannot.
	Recover(pcm []int16, next []byte) int
}

// LossAdapter is an Encoder that can add protection against packet loss, at a cost.
type LossAdapter interface {
	// SetLoss sets the fraction of our packets that are lost, 0 to 1.
	SetLoss(share float64)
}

// StateCopier is an Encoder that can copy another's state, so that a stream can switch encoders inaudibly.
type StateCopier interface {
	// CopyState reports whether it copied the state, which needs identically configured encoders. Neither may be used during the call;
	// afterwards they are independent.
	CopyState(from Encoder) bool
}

// Closer is an Encoder or Decoder that holds non-Go memory or other resources. Close frees them; it must not be used afterwards.
type Closer interface{ Close() }

// Codec is a format with constructors for its encoder and decoder.
type Codec struct {
	Format
	// NewEncoder and NewDecoder create the state of one stream, for a Format that Agree returned. Either may be nil: a one-way codec is
	// listed, but not offered. The results may implement Closer.
	NewEncoder func(Format) (Encoder, error)
	NewDecoder func(Format) (Decoder, error)
	// Missing is set if there are no constructors because the library is absent. It names the fix.
	Missing error
	// Backend names the implementation: "go", or a library.
	Backend string
	// Stateless means that a payload depends only on its own PCM, so all listeners of the same audio can share one encoding.
	Stateless bool
	// Economize switches reduced complexity on or off in all encoders, trading quality for CPU time. It is nil if unsupported.
	Economize func(on bool)
	// Golden is the vector for the registry's self-test of the codec.
	Golden Golden
}
