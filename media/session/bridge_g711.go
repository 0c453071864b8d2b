package session

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/codec/g711"
)

var muLaw, aLaw = sync.OnceValue(g711.MuLaw), sync.OnceValue(g711.ALaw)

// lawOf returns nil unless a format is G.711.
func lawOf(f codec.Format) *g711.Law {
	switch f.Name {
	case "PCMU":
		return muLaw()
	case "PCMA":
		return aLaw()
	}
	return nil
}

// g711Adapter gives a listener of G.711 its own law and packet time. It needs no jitter buffer, so no sample is dropped or repeated.
type g711Adapter struct {
	from, to *g711.Law
	size     int // of the listener's payloads

	// Once it cuts packets, it numbers them itself.
	cutting   bool
	number    uint16
	pending   []byte
	timestamp uint32 // of pending
	ssrc      uint32 // of the audio
}

// lateSamples is how far behind the stream a packet counts as late, and not as a jump of its clock.
const lateSamples = 8000

// relay sends a packet of audio, or a telephone event.
func (a *g711Adapter) relay(to *Session, h relayed, payload []byte, now time.Duration, by *Traffic) {
	if !h.event && a.from != a.to {
		var samples [maxPayload]int16
		n, _ := a.from.Decode(samples[:], payload) // a relayed payload has at most maxPayload octets
		_, _ = a.to.Encode(payload, samples[:n])
	}
	if !h.event {
		a.ssrc = h.SSRC
	}
	if !h.event && !a.cutting && len(payload) != a.size {
		a.cutting, a.number, a.timestamp = true, h.SequenceNumber, h.Timestamp
	}
	if !a.cutting || h.event {
		a.send(to, h, payload, now, by)
		return
	}
	switch gap := int32(h.Timestamp - a.timestamp - uint32(len(a.pending))); {
	case gap < 0 && gap > -lateSamples:
		return
	case gap != 0:
		a.pending, a.timestamp = a.pending[:0], h.Timestamp
	}
	a.pending = append(a.pending, payload...)
	for ; len(a.pending) >= a.size; a.timestamp += uint32(a.size) {
		h.Timestamp = a.timestamp
		a.send(to, h, a.pending[:a.size], now, by)
		a.pending, h.Marker = append(a.pending[:0], a.pending[a.size:]...), false
	}
}

func (a *g711Adapter) send(to *Session, h relayed, payload []byte, now time.Duration, by *Traffic) {
	if a.cutting && h.SSRC == a.ssrc { // events in a stream of their own take no number of the audio
		h.SequenceNumber = a.number
		a.number++
	}
	to.relay(h, payload, now, by)
}
