package signaling

import (
	"slices"
	"strings"
)

// Farewell is added to the BYE or the final response that Dialog.Hangup sends.
type Farewell struct {
	Phrase  string // of a response; empty: the usual one
	Headers []Header
}

// SetFarewell sets that of a later Hangup.
func (d *Dialog) SetFarewell(f Farewell) { d.farewell.Store(&f) }

// after returns our own headers and then those of the farewell, which replace any of the same name.
func (f Farewell) after(own []Header) []Header {
	own = slices.DeleteFunc(own, func(h Header) bool {
		return slices.ContainsFunc(f.Headers, func(custom Header) bool { return strings.EqualFold(custom.Name, h.Name) })
	})
	return append(own, f.Headers...)
}
