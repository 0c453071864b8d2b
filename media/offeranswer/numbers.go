package offeranswer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/media/codec"
)

// First dynamic payload types of our offers. Every peer expects 101 for events, though any dynamic type is valid.
const (
	firstDynamic = 96
	lastDynamic  = 127
	offeredEvent = 101
)

// Numbers lists the dynamic payload types that either end of a dialog has used, one per line: "97 ilbc/8000". Our later offers reuse them,
// because they must not change within the dialog (RFC 3264 section 8.3.2).
type Numbers string

// NumbersIn returns the dynamic payload types of an offer or answer. If a type is mapped twice, the first mapping counts.
func NumbersIn(description []byte) (n Numbers) {
	for _, p := range audioPayloads(description) {
		if p.number >= firstDynamic && len(p.mappings) > 0 {
			n += Numbers(fmt.Sprintf("%d %s\n", p.number, meaning(p.mappings[0].name, p.mappings[0].clockRate)))
		}
	}
	return n
}

// audioPayloads returns the readable payload types of a description's usable streams.
func audioPayloads(description []byte) (all []payload) {
	d, err := read(description)
	if err != nil {
		return nil
	}
	for i := range d.streams {
		if d.streams[i].usable() {
			list, _ := d.payloads(&d.streams[i])
			all = append(all, list...)
		}
	}
	return all
}

func meaning(name string, clock int) string {
	return strings.ToLower(name) + "/" + strconv.Itoa(clock)
}

// And adds the payload types of a later description.
func (n Numbers) And(later Numbers) Numbers {
	for line := range strings.Lines(string(later)) {
		if number, _, _ := strings.Cut(line, " "); !n.has(number) {
			n += Numbers(line)
		}
	}
	return n
}

func (n Numbers) has(number string) bool { return strings.Contains("\n"+string(n), "\n"+number+" ") }

// of returns the number already assigned to a format, or 0.
func (n Numbers) of(name string, clock int) (number int) {
	if n == "" {
		return 0
	}
	what := meaning(name, clock)
	for line := range strings.Lines(string(n)) {
		if text, is, _ := strings.Cut(line, " "); strings.TrimSpace(is) == what {
			number, _ = strconv.Atoi(text)
			return number
		}
	}
	return 0
}

// number assigns dynamic payload types to events and to formats without a static one: their earlier type in the dialog, or an unused one.
func (n Numbers) number(formats []codec.Format) (numbered []codec.Format, events uint8) {
	numbered, used := make([]codec.Format, 0, len(formats)), make([]int, 0, lastDynamic-firstDynamic+1)
	next := firstDynamic
	pick := func(name string, clock, wanted int) int {
		number := n.of(name, clock)
		if number == 0 && wanted > 0 && !n.has(strconv.Itoa(wanted)) {
			number = wanted
		}
		for ; number == 0 || slices.Contains(used, number); next++ {
			if next > lastDynamic {
				return 0
			}
			if next != offeredEvent && !n.has(strconv.Itoa(next)) {
				number = next
			}
		}
		used = append(used, number)
		return number
	}
	events = uint8(pick(telephoneEvent, 8000, offeredEvent))
	for _, f := range formats {
		if f.PayloadType < 0 {
			f.PayloadType = pick(f.Name, f.ClockRate, 0)
			if f.PayloadType == 0 {
				continue // all are taken
			}
		}
		numbered = append(numbered, f)
	}
	return numbered, events
}
