package verb

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/store"
)

// MaxHeaderBytes bounds the names and values of the custom headers of one SIP message.
const MaxHeaderBytes = 1024

// maxRefused headers of a verb are named in the trace.
const maxRefused = 10

// Headers are custom SIP headers, written as an object of strings and numbers. A header that cannot be sent does not make its verb
// invalid: the call is worth more than the header.
type Headers struct {
	// Allowed are sorted by name.
	Allowed []store.Header
	// Contact is not among them. Only a redirect uses it, after the dial plan has checked it.
	Contact string
	refused []string
}

func (h *Headers) UnmarshalJSON(text []byte) error {
	*h = Headers{}
	var all map[string]json.RawMessage
	if json.Unmarshal(text, &all) != nil {
		h.refused = []string{"headers (write an object)"}
	}
	room := MaxHeaderBytes
	for _, name := range slices.Sorted(maps.Keys(all)) {
		header := store.Header{Name: name, Value: textOf(all[name])}
		switch size := len(name) + len(header.Value); {
		case strings.EqualFold(name, "Contact") && size <= maxURL:
			h.Contact = header.Value
		case !identity.MayAdd(header):
			h.refuse(name, "not allowed")
		case size > room:
			h.refuse(name, fmt.Sprintf("over %d bytes in all", MaxHeaderBytes))
		default:
			h.Allowed, room = append(h.Allowed, header), room-size
		}
	}
	return nil
}

// textOf returns a JSON string or number as text, and "" for any other value.
func textOf(value json.RawMessage) string {
	var text string
	if json.Unmarshal(value, &text) != nil {
		_ = json.Unmarshal(value, (*json.Number)(&text))
	}
	return strings.TrimSpace(text)
}

func (h *Headers) refuse(name, why string) {
	if len(h.refused) < maxRefused {
		h.refused = append(h.refused, fmt.Sprintf("header %.40s (%s)", name, why))
	}
}

// Unsent describes the headers that are left out, for the call's trace.
func (h Headers) Unsent() []string {
	if h.Contact != "" {
		return append([]string{"header Contact (not allowed)"}, h.refused...)
	}
	return h.refused
}

// Custom is part of each verb that has custom headers.
type Custom struct {
	Headers Headers `json:"headers"`
}

func (c Custom) unsent() []string { return c.Headers.Unsent() }
