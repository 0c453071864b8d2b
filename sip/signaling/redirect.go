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
	Host string // that a request would go to
	Port int    // 0: the URI has none
	// Transport is in lower case: "tls" for a SIPS URI, and empty if the URI names none.
	Transport string
	// Replaces is the call whose place this one is to take; nil: none.
	Replaces *Replaced
	// Leaves: it is no call that is wanted, but the end of one (Refer-To with method=BYE).
	Leaves bool
	// Refer is set if the contact comes from a REFER.
	Refer *ReferDetails

	asked   *Dialog // of the subscription that a REFER has created; nil if there is none
	eventID string  // the CSeq of that REFER (RFC 3515 section 2.4.6)
}

// Replaced names a dialog, as the side has it that is to give it up (RFC 3891).
type Replaced struct {
	CallID    string `json:"CallID"`
	LocalTag  string `json:"LocalTag"`
	RemoteTag string `json:"RemoteTag"`
}

// Is says whether this is a dialog of ours.
func (r Replaced) Is(d *Dialog) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return r == Replaced{d.state.CallID, d.state.LocalTag, d.state.RemoteTag}
}

// Redirects are the contacts of a 3xx, the most wanted first (RFC 3261 section 20.10). There are none if err is
// something else. What cannot be read is left out.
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
	c := Contact{URI: a.spec, User: uriUser(&a.uri), Host: destination(&a.uri), Port: a.uri.Port}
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
