package rest

import (
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Refused requests are free to send, so they must not fill the audit trail.
const (
	RefusalTime          = time.Hour
	MaxRefusals          = 60  // entries of a token in that time
	maxAnonymousRefusals = 10  // entries of a network without a token
	maxAuthors           = 500 // tokens and networks that are remembered
)

// refusals counts the audit entries of refused requests.
type refusals struct {
	mu sync.Mutex
	of map[string]*refusedRequests
}

type refusedRequests struct {
	since            time.Time
	entries, omitted int
}

// may reports whether a refused request is audited, and how many of the same author were omitted since the last entry.
func (r *refusals) may(by store.Author, now time.Time) (omitted int, ok bool) {
	key, most := by.Name+" "+string(by.TokenID), MaxRefusals
	if by.Name == "" {
		key, most = network(by.Address), maxAnonymousRefusals
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	one := r.of[key]
	switch {
	case one == nil:
		if len(r.of) >= maxAuthors {
			maps.DeleteFunc(r.of, func(_ string, old *refusedRequests) bool { return now.Sub(old.since) >= RefusalTime })
		}
		if len(r.of) >= maxAuthors {
			return 0, false
		}
		one = &refusedRequests{since: now}
		if r.of == nil {
			r.of = map[string]*refusedRequests{}
		}
		r.of[key] = one
	case now.Sub(one.since) >= RefusalTime:
		one.since, one.entries = now, 0
	}
	if one.entries == most {
		one.omitted++
		return 0, false
	}
	one.entries++
	omitted, one.omitted = one.omitted, 0
	return omitted, true
}

// network returns an address's network, because an IPv6 client has 2^64 addresses.
func network(address string) string {
	a, err := netip.ParseAddr(address)
	if err != nil || a.Is4() {
		return address
	}
	p, _ := a.Prefix(64) // it has more bits
	return p.String()
}
