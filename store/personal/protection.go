package personal

import (
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Holds finds the legal hold that keeps a record. Pruning and erasures both ask it.
type Holds struct {
	customers map[store.CustomerID]store.HoldID
	numbers   map[string]store.HoldID // by each notation
}

// NewHolds returns the index of some holds.
func NewHolds(list []store.Hold) Holds {
	h := Holds{map[store.CustomerID]store.HoldID{}, map[string]store.HoldID{}}
	if fault.Planted(fault.HoldIgnored) {
		return h
	}
	for _, hold := range list {
		if hold.CustomerID != "" {
			h.customers[hold.CustomerID] = hold.ID
		}
		for _, notation := range hold.Notations {
			h.numbers[notation] = hold.ID
		}
	}
	return h
}

// HasNumbers reports whether the parties of a record matter.
func (h Holds) HasNumbers() bool { return len(h.numbers) > 0 }

// On returns a hold on a customer or on a number in a text, or "" if there is none.
func (h Holds) On(customer store.CustomerID, parties string) store.HoldID {
	if id := h.customers[customer]; id != "" || !h.HasNumbers() {
		return id
	}
	for number := range (Dialling{anyCode: true}).numbersIn(parties) {
		if id := h.numbers[number]; id != "" {
			return id
		}
	}
	return ""
}

// Evidence is a usage record or a part of a trace, which the operator may need for a dispute or a traceback.
type Evidence struct {
	Kind         store.Expirable // store.ExpireUsageRecords or store.ExpireTraces
	Customer     store.CustomerID
	Parties      string // a text with its numbers
	Began, Ended time.Time
}

// Protection decides which evidence an erasure must leave for now. The operator's protection period binds customers and resellers.
// A hold binds the operator too.
type Protection struct {
	// Version changes with each period and each hold.
	Version string
	expiry  store.Expiry
	holds   Holds
}

// NewProtection returns that by the periods and holds of a moment.
func NewProtection(e store.Expiry) Protection {
	sum := sha256.New()
	fmt.Fprint(sum, e.Periods) // a map is printed in the order of its keys
	for _, h := range e.Holds {
		fmt.Fprint(sum, h.ID)
	}
	return Protection{Version: fmt.Sprintf("%.8x", sum.Sum(nil)), expiry: e, holds: NewHolds(e.Holds)}
}

// Now is the time of that moment, as in store.Expiry.
func (p Protection) Now() time.Time { return p.expiry.Now }

// HoldsNumbers reports whether the parties of evidence matter.
func (p Protection) HoldsNumbers() bool { return p.holds.HasNumbers() }

// until returns when a record that has ended at a time comes into the reach of a request, or zero if it always is.
func (p Protection) until(s Subject, kind store.Expirable, ended time.Time) time.Time {
	days := p.expiry.Of(s.Customer).Protects(kind)
	if s.ByOperator || days == store.NoProtection || ended.IsZero() || fault.Planted(fault.EvidenceErased) {
		return time.Time{}
	}
	return ended.AddDate(0, 0, int(days))
}

// keeps reports whether a request must leave a record at a time. It names a hold only after the protection period, so that until
// then a hold changes nothing that a customer can see.
func (p Protection) keeps(s Subject, v Evidence, at time.Time) (kept bool, by store.HoldID) {
	if at.Before(p.until(s, v.Kind, v.Ended)) {
		return true, ""
	}
	by = p.holds.On(v.Customer, v.Parties)
	return by != "", by
}
