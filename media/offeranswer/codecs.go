package offeranswer

import (
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/media/codec"
)

// Codecs lists audio codecs in order of preference, such as "G722 opus/48000 PCMU". A clock rate of 8000 Hz is left out.
type Codecs string

// CodecOf returns the list with one format.
func CodecOf(f codec.Format) Codecs {
	if f.ClockRate == 8000 || f.Name == "" {
		return Codecs(f.Name)
	}
	return Codecs(f.Name + "/" + strconv.Itoa(f.ClockRate))
}

// CodecsIn returns those of the formats that an offer or answer has, in its order.
func CodecsIn(description []byte, formats []codec.Format) (list Codecs) {
	for _, p := range audioPayloads(description) {
		if i := slices.IndexFunc(formats, p.matches); i >= 0 {
			list = list.And(CodecOf(formats[i]))
		}
	}
	return list
}

// All yields each codec as a list of one.
func (c Codecs) All(yield func(Codecs) bool) {
	for name := range strings.FieldsSeq(string(c)) {
		if !yield(Codecs(name)) {
			return
		}
	}
}

// First returns the first codec, or "".
func (c Codecs) First() Codecs {
	first, _, _ := strings.Cut(string(c), " ")
	return Codecs(first)
}

// Has reports whether a codec is listed.
func (c Codecs) Has(one Codecs) bool {
	for name := range c.All {
		if name == one {
			return true
		}
	}
	return false
}

// And appends the codecs that are not listed yet.
func (c Codecs) And(more Codecs) Codecs {
	if c == "" {
		return more
	}
	for name := range more.All {
		if !c.Has(name) {
			c += " " + name
		}
	}
	return c
}

// G711 has both laws.
const G711 Codecs = "PCMU PCMA"

// OnlyG711 reports whether the list has G.711 and nothing else.
func (c Codecs) OnlyG711() bool { return c != "" && G711.And(c) == G711 }

// Split returns the formats that are listed, in the order of the list, and the others.
func (c Codecs) Split(formats []codec.Format) (listed, others []codec.Format) {
	others = slices.Clone(formats)
	for name := range c.All {
		i := slices.IndexFunc(others, func(f codec.Format) bool { return f.Name == string(name) || CodecOf(f) == name })
		if i >= 0 {
			listed = append(listed, others[i])
			others = slices.Delete(others, i, i+1)
		}
	}
	return listed, others
}
