package session

import (
	"github.com/conclave-voice/conclave/media/noise"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/playout"
)

// loudestNoise caps the level of a peer's comfort noise, in dBFS.
const loudestNoise = -35

// comfort generates comfort noise during the peer's pauses (RFC 3389).
type comfort struct {
	source *noise.Generator // nil until the first comfort noise packet
	rate   int              // of source
	on     bool             // the peer is pausing
	ending bool             // audio has resumed, but is not played yet
}

// isNoise reports whether a payload type is comfort noise: the negotiated type, or the static one of RFC 3551, which some peers send
// unnegotiated.
func isNoise(m *offeranswer.Media, payloadType uint8) bool {
	if int(payloadType) == m.Format.PayloadType {
		return false
	}
	static := payloadType == offeranswer.StaticNoise && m.Format.ClockRate == 8000
	return static || m.ComfortNoise != 0 && payloadType == m.ComfortNoise
}

// newest holds the fields of the last packet that show whether it starts a pause.
type newest struct {
	payloadType uint8
	length      uint16
}

// pauses reports whether the peer may stop sending after this packet: it is comfort noise, or the equivalent in G.729 annex B or G.723.1
// annex A (RFC 3551 sections 4.5.6 and 4.5.3).
func (n newest) pauses(m *offeranswer.Media) bool {
	switch {
	case isNoise(m, n.payloadType):
		return true
	case m.Format.Name == "G729":
		return n.length%10 == 2
	case m.Format.Name == "G723":
		return n.length == 4
	}
	return false
}

// noiseType is the payload type of comfort noise that is sent.
func noiseType(m offeranswer.Media) uint8 {
	if m.ComfortNoise != 0 {
		return m.ComfortNoise
	}
	return offeranswer.StaticNoise
}

// take reads the noise level, in -dBov, from the first octet. Spectral information is ignored (RFC 3389 section 3).
func (c *comfort) take(payload []byte, rate int) {
	if len(payload) == 0 {
		return
	}
	level := min(-float64(payload[0]&0x7f), loudestNoise)
	if c.source == nil || c.rate != rate {
		c.source, c.rate = noise.New(rate, level), rate
	}
	c.source.SetLevel(level)
	c.on, c.ending = true, false
}

// audio notes that a packet of audio has come.
func (c *comfort) audio() { c.ending = true }

// fill puts the noise where nothing is played.
func (c *comfort) fill(pcm []int16, status playout.Status) {
	switch {
	case !c.on:
	case status == playout.Silence:
		c.source.AddTo(pcm)
	case c.ending:
		c.on = false
	}
}
