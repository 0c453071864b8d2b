package signaling

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
)

// Contact is where a call is redirected or transferred to.
type Contact struct {
	URI  string
	User string
	Host string // the destination of a request
	Port int    // 0: the URI has none
	// Transport is in lower case: "tls" for a SIPS URI, and empty if the URI names none.
	Transport string
	// Replaces is the dialog that this call replaces, or nil.
	Replaces *Replaced
	// Leaves requests the end of a call instead of a new one (Refer-To with method=BYE).
	Leaves bool
	// Refer is set if the contact comes from a REFER.
	Refer *ReferDetails

	asked   *Dialog // of the subscription that a REFER has created; nil if there is none
	eventID string  // the CSeq of that REFER (RFC 3515 section 2.4.6)
}

// Replaced identifies a dialog, as seen by the side that is to replace it (RFC 3891).
type Replaced struct {
	CallID    string `json:"CallID"`
	LocalTag  string `json:"LocalTag"`
	RemoteTag string `json:"RemoteTag"`
}

// Is reports whether r identifies d.
func (r Replaced) Is(d *Dialog) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return r == Replaced{d.state.CallID, d.state.LocalTag, d.state.RemoteTag}
}

// Redirects returns the contacts of a 3xx in order of preference (RFC 3261 section 20.10), and none for other errors. Unreadable ones are
// skipped.
func Redirects(err error) (contacts []Contact) {
	var refused *StatusError
	if !errors.As(err, &refused) || refused.Status < 300 || refused.Status > 399 {
		return nil
	}
	wanted := map[string]float64{}
	for _, value := range refused.Contacts {
		a, err := parseAddress(value)
		if err != nil {
			continue
		}
		q, err := strconv.ParseFloat(a.param("q"), 64)
		if err != nil {
			q = 1
		}
		wanted[a.spec] = q
		contacts = append(contacts, contactOf(a))
	}
	slices.SortStableFunc(contacts, func(a, b Contact) int { return cmp.Compare(wanted[b.URI], wanted[a.URI]) })
	return contacts
}

// ReadContact reads a SIP URI.
func ReadContact(uri string) (Contact, error) {
	a, err := parseAddress("<" + uri + ">")
	if err == nil {
		_, err = hopOf(&a.uri)
	}
	return contactOf(a), err
}

func contactOf(a address) Contact {
	c := Contact{URI: a.spec, User: dialledUser(&a.uri), Host: destination(&a.uri), Port: a.uri.Port}
	for _, p := range a.uri.UriParams {
		if strings.EqualFold(p.K, "transport") {
			c.Transport = strings.ToLower(p.V)
		}
	}
	if a.uri.Scheme == "sips" {
		c.Transport = "tls"
	}
	return c
}
