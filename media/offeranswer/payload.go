package offeranswer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/media/codec"
)

// telephoneEvent is the encoding name of RFC 4733, and comfortNoise that of RFC 3389.
const telephoneEvent, comfortNoise = "telephone-event", "CN"

// payload is one payload type of a stream.
type payload struct {
	number   uint8
	mappings []mapping // none: the static type of RFC 3551; some peers map one type twice
	fmtp     string
}

// mapping is a parsed a=rtpmap value: NAME/CLOCK[/CHANNELS] (RFC 8866 section 6.6).
type mapping struct {
	name      string
	clockRate int
	channels  int // 0: unspecified
}

// payloads returns the distinct payload types of an m= line, with their attributes.
func (d *description) payloads(m *section) ([]payload, error) {
	var list []payload
	var places [128]int // in the list, from 1
	for _, format := range m.formats() {
		n, err := strconv.ParseUint(format, 10, 7)
		if err == nil && places[n] == 0 {
			list = append(list, payload{number: uint8(n)})
			places[n] = len(list)
		}
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("%w: no payload type from 0 to 127 in the m= line", ErrMalformed)
	}
	for _, s := range []*section{m, &d.session} {
		for _, a := range s.attributes {
			number, value, _ := strings.Cut(a.value, " ")
			n, err := strconv.ParseUint(number, 10, 7)
			if err != nil || places[n] == 0 {
				continue
			}
			p := &list[places[n]-1]
			switch value = strings.TrimSpace(value); {
			case a.key == "rtpmap" && value != "":
				p.mappings = append(p.mappings, readMapping(value))
			case a.key == "fmtp" && p.fmtp == "":
				p.fmtp = value
			}
		}
	}
	return list, nil
}

func readMapping(encoding string) mapping {
	m := mapping{clockRate: 8000} // the default if no rate can be parsed
	parts := strings.Split(encoding, "/")
	m.name = strings.TrimSpace(parts[0])
	if len(parts) > 1 {
		if n, err := strconv.Atoi(strings.TrimSpace(parts[1])); err == nil {
			m.clockRate = n
		}
	}
	if len(parts) > 2 {
		m.channels, _ = strconv.Atoi(strings.TrimSpace(parts[2]))
	}
	return m
}

// matches reports whether the payload type carries this format. A static type needs no rtpmap (RFC 3551 section 6).
func (p payload) matches(f codec.Format) bool {
	if len(p.mappings) == 0 {
		return f.PayloadType >= 0 && int(p.number) == f.PayloadType
	}
	for _, m := range p.mappings {
		same := strings.EqualFold(m.name, f.Name) && m.clockRate == f.ClockRate && (m.channels == 0 || m.channels == max(f.Channels, 1))
		// A static type also matches when named G729a, G723.1 or G722/16000.
		static := p.number < firstDynamic && int(p.number) == f.PayloadType && strings.HasPrefix(strings.ToUpper(m.name), strings.ToUpper(f.Name))
		if same || static {
			return true
		}
	}
	return false
}

// events reports whether the payload type carries telephone events at a clock rate.
func (p payload) events(clockRate int) bool { return p.named(telephoneEvent, clockRate) }

// noise reports whether the payload type is comfort noise at a clock rate. The static type needs no a=rtpmap.
func (p payload) noise(clockRate int) bool {
	return len(p.mappings) == 0 && p.number == StaticNoise && clockRate == 8000 || p.named(comfortNoise, clockRate)
}

func (p payload) named(name string, clockRate int) bool {
	return slices.ContainsFunc(p.mappings, func(m mapping) bool { return m.clockRate == clockRate && strings.EqualFold(m.name, name) })
}

// names lists the offered formats for messages, truncating a long list.
func names(list []payload) string {
	const most = 10
	var text []string
	for i, p := range list {
		if i == most {
			return fmt.Sprintf("%s and %d more", strings.Join(text, ", "), len(list)-most)
		}
		if len(p.mappings) == 0 {
			text = append(text, fmt.Sprintf("payload type %d", p.number))
		} else {
			text = append(text, fmt.Sprintf("%.20s/%d", p.mappings[0].name, p.mappings[0].clockRate))
		}
	}
	return strings.Join(text, ", ")
}
