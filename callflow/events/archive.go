package events

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// archive has each customer's last events among those that have left a log, so that one customer's flood costs the others nothing.
// The log's lock guards it.
type archive struct {
	origin     uint64    // the number of the log's first event ever
	whole      time.Time // the log has had all events after this
	size       int       // events in all backlogs
	byCustomer map[store.CustomerID]*backlog
}

// backlog has the archived events of one customer, the oldest first.
type backlog struct {
	events  []*Event
	numbers []uint64
	// It has all of the customer's events from this number and after this time. Both are zero until one was dropped.
	from  uint64
	whole time.Time
}

// add takes events that follow one another. Of a log that keeps so many, one customer gets a tenth, and all together half.
func (a *archive) add(first uint64, events []*Event, keep int) {
	if fault.Planted(fault.EventsCrowdedOut) {
		a.origin, a.whole = first+uint64(len(events)), events[len(events)-1].At
		return
	}
	share, total := keep/10, keep/2
	for i, e := range events {
		if e.Customer == "" && e.Type != TypeLost {
			continue
		}
		if e.Customer == "" { // events of anybody may be missing here
			a.origin, a.whole = first+uint64(i)+1, e.At
			continue
		}
		b := a.byCustomer[e.Customer]
		if b == nil {
			b = &backlog{}
			a.byCustomer[e.Customer] = b
		}
		b.events, b.numbers = append(b.events, e), append(b.numbers, first+uint64(i))
		a.size += 1 - b.trim(share)
	}
	if a.size <= total {
		return
	}
	// The largest backlogs give way. Freeing more than is needed makes this walk rare.
	for ; a.size > total*7/8; share = share * 7 / 8 {
		for _, b := range a.byCustomer {
			a.size -= b.trim(share)
		}
	}
}

// trim drops the oldest events beyond a number, and returns how many those were.
func (b *backlog) trim(keep int) int {
	over := len(b.events) - keep
	if over <= 0 {
		return 0
	}
	b.from, b.whole = b.numbers[over-1]+1, b.events[over-1].At
	clear(b.events[:over])
	b.events, b.numbers = b.events[over:], b.numbers[over:]
	return over
}

// read answers a customer's request that reaches back beyond the log. rest is the log's own first page, with its gap.
func (a *archive) read(ask PageRequest, rest Page) Page {
	b := cmp.Or(a.byCustomer[ask.Customer], &backlog{})
	from, whole := a.origin, a.whole
	if b.from > from {
		from, whole = b.from, b.whole
	}
	skip, missing := 0, true
	switch ask.Era {
	case "":
		skip, missing = firstSince(b.events, ask.Since), ask.Since.Before(whole)
	case rest.Era:
		skip, _ = slices.BinarySearch(b.numbers, ask.Next)
		missing = ask.Next < from
	}
	page := rest
	page.Gap = cmp.Or(whole, rest.Gap)
	if !missing {
		page.Gap = time.Time{}
	}
	if end := min(skip+pageSize, len(b.events)); skip < end {
		page.Next, page.Events, page.Numbers = b.numbers[skip], slices.Clone(b.events[skip:end]), slices.Clone(b.numbers[skip:end])
	}
	return page
}
