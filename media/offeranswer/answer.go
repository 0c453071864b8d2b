package offeranswer

import (
	"cmp"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/media/codec"
)

// Answer answers an offer with our formats. It returns the SDP and the negotiated media, or ErrMalformed or ErrNoCommonMedia.
func Answer(offer []byte, formats []codec.Format, l Local) ([]byte, Media, error) {
	d, err := read(offer)
	if err != nil {
		return nil, Media{}, err
	}
	m, agreed, err := d.choose(formats, l)
	if err != nil {
		return nil, Media{}, err
	}
	return write(l, m.word(2), []codec.Format{agreed.Format}, agreed, agreed.Refused, &agreed.Keys), agreed, nil
}

// choose picks the first stream with a supported codec. A malformed stream is an error only if no other is usable.
func (d *description) choose(formats []codec.Format, l Local) (*section, Media, error) {
	failure := fmt.Errorf("%w: no enabled audio stream over RTP or SRTP", ErrNoCommonMedia)
	for i := range d.streams {
		m := &d.streams[i]
		if !m.usable() {
			continue
		}
		s, err := d.stream(m, l)
		if err != nil {
			failure = err
			continue
		}
		agreed, ok := agree(s, formats)
		if !ok {
			failure = fmt.Errorf("%w: the peer offers %s", ErrNoCommonMedia, names(s.payloads))
			continue
		}
		agreed.Refused = d.otherStreams(i)
		if l.offered && l.Sent != nil {
			agreed.Inbound = inboundOf(l.Sent, s, formats, agreed)
		}
		return m, agreed, nil
	}
	return nil, Media{}, failure
}

// agree settles codec, events, packet time and direction of one stream.
func agree(s stream, formats []codec.Format) (Media, bool) {
	var first choice
	found := false
	for i := 0; i < len(s.payloads) && !found; i++ {
		first, found = choiceOf(s, s.payloads[i], formats)
	}
	agreed := Media{Remote: s.remote, RemoteRTCP: s.remoteRTCP, RemoteSSRC: s.ssrc, Profile: s.profile, Keys: s.keys}.with(first)
	if s.mux && !likeRTCP(uint8(agreed.Format.PayloadType)) && !likeRTCP(agreed.DTMF) && !likeRTCP(agreed.ComfortNoise) {
		agreed.Mux, agreed.RemoteRTCP = true, s.remote
	}
	agreed.XR = s.metrics
	agreed.Direction = s.direction.Mirror()
	agreed.PeerOnHold = !agreed.Direction.Sends() || s.heldByAddress
	return agreed, found
}

// likeRTCP reports whether packets of a payload type could be mistaken for RTCP (RFC 5761 section 4).
func likeRTCP(payloadType uint8) bool { return payloadType >= 64 && payloadType <= 95 }

// event finds the payload type of telephone events. They use the audio's clock (RFC 4733 section 2.1). Some peers offer one type per
// clock, and some only 8000 Hz with wideband audio, which is better than no DTMF. otherClock is the events' clock if it differs from the
// audio's.
func event(s stream, clock int) (number uint8, otherClock int) {
	for _, rate := range []int{clock, 8000} {
		for _, p := range s.payloads {
			if !p.events(rate) {
				continue
			}
			if rate == clock {
				return p.number, 0
			}
			return p.number, rate
		}
	}
	return 0, 0
}

// packetTime returns the packet time to send: the peer's preference in whole codec frames, capped at its maximum, but at least one frame.
func packetTime(s stream, frame time.Duration) time.Duration {
	t := cmp.Or(s.packetTime, defaultPacketTime)
	if s.maxPacketTime > 0 {
		t = min(t, s.maxPacketTime)
	}
	return max(frame, min(t, codec.MaxPacketTime).Truncate(frame))
}
