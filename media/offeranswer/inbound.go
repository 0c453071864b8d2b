package offeranswer

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/media/codec"
)

// A description has the payload types by which its author receives (RFC 3264 section 5.1). So after our offer we send by the
// answer's types, and receive by our own. The answerer may also send any codec that both have listed (section 6.1).

// Inbound has the payload types that may arrive, where they differ from those that are sent. It does not change.
type Inbound struct {
	choices []choice // in the order of the answer
	events  uint8    // of our offer, or 0
}

// choice is one codec of an answer, with the parts of an agreement that depend on it.
type choice struct {
	offered      uint8 // its payload type in our offer
	format       codec.Format
	events       uint8
	eventClock   int
	comfortNoise uint8
	packetTime   time.Duration
}

// choiceOf returns the first of the formats that a payload type of a stream carries, if there is one.
func choiceOf(s stream, p payload, formats []codec.Format) (c choice, found bool) {
	i := slices.IndexFunc(formats, p.matches)
	if i < 0 {
		return c, false
	}
	c.format = formats[i].Agree(p.fmtp)
	c.format.PayloadType = int(p.number)
	c.events, c.eventClock = event(s, c.format.ClockRate)
	if i := slices.IndexFunc(s.payloads, func(p payload) bool { return p.noise(c.format.ClockRate) }); i >= 0 {
		c.comfortNoise = s.payloads[i].number
	}
	c.packetTime = packetTime(s, c.format.Frame())
	return c, true
}

func (m Media) with(c choice) Media {
	m.Format, m.DTMF, m.DTMFClock, m.ComfortNoise, m.PacketTime = c.format, c.events, c.eventClock, c.comfortNoise, c.packetTime
	return m
}

// inboundOf returns nil if only the agreed payload types can arrive.
func inboundOf(offer []byte, answer stream, formats []codec.Format, agreed Media) *Inbound {
	ours, in := audioPayloads(offer), new(Inbound)
	if i := slices.IndexFunc(ours, func(p payload) bool { return p.events(8000) || p.events(agreed.Format.ClockRate) }); i >= 0 {
		in.events = ours[i].number
	}
	differs := in.events != 0 && agreed.DTMF != 0 && in.events != agreed.DTMF
	for _, p := range answer.payloads {
		c, known := choiceOf(answer, p, formats)
		if !known {
			continue
		}
		c.offered, known = offeredType(ours, formats[slices.IndexFunc(formats, p.matches)], p.number)
		if known {
			in.choices = append(in.choices, c)
			differs = differs || int(c.offered) != agreed.Format.PayloadType || c.format != agreed.Format
		}
	}
	if !differs {
		return nil
	}
	return in
}

// offeredType finds a format in our offer. If that has it twice, the type of the answer decides.
func offeredType(ours []payload, f codec.Format, answered uint8) (number uint8, found bool) {
	for _, p := range ours {
		if p.matches(f) && (!found || p.number == answered) {
			number, found = p.number, true
		}
	}
	return number, found
}

// Arrived translates the payload type of a packet from the peer to the one that we send. If the packet has another codec than Format,
// [Media.Following] gives the agreement for it. The answer's types are taken too, because some peers wrongly send by those.
func (m *Media) Arrived(payloadType uint8) (sent uint8, otherCodec bool) {
	if m.Inbound == nil {
		return payloadType, false
	}
	if m.DTMF != 0 && m.Inbound.events != 0 && payloadType == m.Inbound.events {
		return m.DTMF, false
	}
	for _, c := range m.Inbound.choices {
		if c.offered == payloadType {
			return uint8(c.format.PayloadType), c.format.PayloadType != m.Format.PayloadType
		}
	}
	_, listed := m.Following(payloadType)
	return payloadType, listed && int(payloadType) != m.Format.PayloadType
}

// Following returns the agreement with another codec of the answer, which is named by the type that we would send.
func (m Media) Following(sent uint8) (_ Media, listed bool) {
	if m.Inbound != nil {
		for _, c := range m.Inbound.choices {
			if c.format.PayloadType == int(sent) {
				return m.with(c), true
			}
		}
	}
	return m, false
}

// Offered returns the agreement with the payload types by which we receive, for another offer of the same.
func (m Media) Offered() Media {
	if m.Inbound == nil {
		return m
	}
	if i := slices.IndexFunc(m.Inbound.choices, func(c choice) bool { return c.format == m.Format }); i >= 0 {
		m.Format.PayloadType = int(m.Inbound.choices[i].offered)
	}
	if m.DTMF != 0 && m.Inbound.events != 0 {
		m.DTMF = m.Inbound.events
	}
	m.ComfortNoise = 0 // our offers have none, and its type might be taken
	return m
}

// Continuing returns the negotiated media for an offer that repeats the formats of the peer's answer in before. Earlier inbound payload
// types stay valid unless redefined, because many peers ignore the answer to a session refresh.
func (m Media) Continuing(before Media) Media {
	if before.Inbound == nil {
		return m
	}
	in := Inbound{slices.Clone(before.Inbound.choices), before.Inbound.events}
	taken := func(number uint8) bool {
		return number == m.DTMF || slices.ContainsFunc(in.choices, func(c choice) bool { return c.format.PayloadType == int(number) })
	}
	if taken(in.events) {
		in.events = 0
	}
	for i, c := range in.choices {
		if taken(c.offered) {
			in.choices[i].offered = uint8(c.format.PayloadType)
		}
	}
	m.Inbound = &in
	return m
}

// Listed identifies the audio formats of a description, with their order and their payload types.
func Listed(description []byte) string {
	var list []byte
	for _, p := range audioPayloads(description) {
		list = fmt.Append(list, " ", p.number)
		if p.number >= firstDynamic && len(p.mappings) > 0 {
			list = fmt.Append(list, "=", meaning(p.mappings[0].name, p.mappings[0].clockRate))
		}
	}
	return string(list)
}
