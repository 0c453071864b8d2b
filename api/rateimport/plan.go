package rateimport

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing/pricelist"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Plan is what the import of a price list changes.
type Plan struct {
	New       int                        `json:"new"`
	Dearer    int                        `json:"dearer"`
	Cheaper   int                        `json:"cheaper"`
	Other     int                        `json:"other"` // the same price of a minute, and other terms
	Blocked   int                        `json:"blocked"`
	Removed   int                        `json:"removed"`
	Unchanged int                        `json:"unchanged"`
	Rounded   int                        `json:"rounded"` // prices of more than six decimals
	Columns   map[pricelist.Field]string `json:"columns"`
	Changes   []Change                   `json:"changes"`
	Unread    []Unread                   `json:"unread"`
	Warnings  []string                   `json:"warnings"`
	DryRun    bool                       `json:"dryRun"`

	service string
	now     time.Time
}

// Change is a rate that is set.
type Change struct {
	Row          int          `json:"row"` // 0: the list leaves the prefix out
	Prefix       string       `json:"prefix"`
	Destination  string       `json:"destination,omitempty"`
	From         time.Time    `json:"from"`
	State        string       `json:"state,omitempty"`
	Was          money.Amount `json:"was,omitempty"`
	WasState     string       `json:"wasState,omitempty"`
	PerMinute    money.Amount `json:"perMinute"`
	Connect      money.Amount `json:"connect,omitempty"`
	FirstSeconds int          `json:"firstSeconds"`
	NextSeconds  int          `json:"nextSeconds"`

	old *v1.Rate // that would apply otherwise; without one, its state is removed
}

// HadPrice reports whether the change replaces a price.
func (c Change) HadPrice() bool { return c.old.State == "" }

// Blocks reports whether the change blocks its prefix.
func (c Change) Blocks() bool { return c.State == v1.RateBlocked }

// Removes reports whether the change removes its prefix.
func (c Change) Removes() bool { return c.State == v1.RateRemoved }

// Unblocks reports whether the change gives a blocked prefix a price.
func (c Change) Unblocks() bool { return c.State == "" && c.WasState == v1.RateBlocked }

// IsFree reports whether the change makes calls free of charge.
func (c Change) IsFree() bool { return c.State == "" && c.PerMinute == 0 && c.Connect == 0 }

// Rate returns a change as the API takes it.
func (p *Plan) Rate(c Change) v1.Rate {
	r := v1.Rate{RateKey: v1.RateKey{Service: p.service}, Name: cmp.Or(rateName(c.Destination), c.old.Name), State: c.State,
		PerMinute: c.PerMinute, Connect: c.Connect, FirstSeconds: c.FirstSeconds, NextSeconds: c.NextSeconds}
	if c.Prefix != "" {
		r.Prefix = "+" + c.Prefix // or a node would take 86 for a national number, where those begin with 8
	}
	if c.From.After(p.now) { // else the node's clock says when it begins
		r.From = c.From
	}
	return r
}

// Validate returns an error if the store would refuse a change. It is for a dry run that sends no rates to a node.
func (p *Plan) Validate() error {
	r := store.Rate{TariffID: store.NewTariffID(), Service: cmp.Or(store.Service(p.service), store.ServiceConferencing)}
	for _, c := range p.Changes {
		r.Prefix, r.From, r.State, r.PerMinute, r.Connect = c.Prefix, c.From, store.RateState(c.State), c.PerMinute, c.Connect
		r.First, r.Next = time.Duration(c.FirstSeconds)*time.Second, time.Duration(c.NextSeconds)*time.Second
		if err := r.Validate(); err != nil {
			return fmt.Errorf("prefix %s: %w", c.Prefix, err)
		}
	}
	return nil
}

// maxName is the size of a rate's name in bytes.
const maxName = 255

// rateName makes one line of a cell.
func rateName(cell string) string {
	name := strings.Join(strings.FieldsFunc(cell, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " ")
	return strings.ToValidUTF8(name[:min(len(name), maxName)], "")
}

// Unread is a row that cannot be read.
type Unread struct {
	Row   int    `json:"row"`
	Value string `json:"value"`
	Why   string `json:"why"`
}

// Compare finds what a list changes of a tariff's rates, which are in the order of the API.
func (o Options) Compare(list *pricelist.List, rates []v1.Rate, now time.Time) (*Plan, error) {
	p := &Plan{Rounded: list.Rounded, Columns: list.Columns, Changes: []Change{}, Unread: []Unread{},
		Warnings: append([]string{}, list.Warnings...), service: o.Service, now: now}
	if len(list.Prices)+len(list.Problems) == 0 {
		p.Warnings = append(p.Warnings, "the list has no prices")
	}
	for _, problem := range list.Problems {
		p.Unread = append(p.Unread, Unread(problem))
	}
	had := map[string][]v1.Rate{}
	for _, r := range rates {
		if r.Service == o.Service {
			had[r.Prefix] = append(had[r.Prefix], r)
		}
	}
	var first time.Time // when the list begins
	for prices := list.Prices; len(prices) > 0; {
		prefix, n := prices[0].Prefix, 1
		for n < len(prices) && prices[n].Prefix == prefix {
			n++
		}
		wanted, err := o.timeline(prices[:n], now)
		if err != nil {
			return nil, err
		}
		if wanted[0].State == "" && (first.IsZero() || wanted[0].From.Before(first)) {
			first = wanted[0].From
		}
		p.addPrefix(wanted, had[prefix], o.Replace)
		delete(had, prefix)
		prices = prices[n:]
	}
	if o.Replace && first.IsZero() && len(p.Unread) == 0 {
		return nil, errors.New("the list has no prices, so --replace would remove all rates; the tariff is unchanged")
	}
	if o.Replace && len(p.Unread) == 0 {
		p.removeAll(had, first)
	} else if o.Replace {
		p.Warnings = append(p.Warnings, "the removals of --replace are known only when all rows can be read")
	}
	return p, nil
}

// timeline returns the rates that the prices of one prefix ask for. Of those that have begun, or all begin at o.From, the latest counts.
func (o Options) timeline(prices []pricelist.Price, now time.Time) (wanted []Change, err error) {
	for _, price := range prices {
		c := Change{Row: price.Row, Prefix: price.Prefix, Destination: price.Name, From: cmp.Or(o.From, price.From),
			State: string(price.State), PerMinute: price.PerMinute, Connect: price.Connect,
			FirstSeconds: cmp.Or(o.First, int(price.First/time.Second)), NextSeconds: cmp.Or(o.Next, int(price.Next/time.Second))}
		switch {
		case c.State == v1.RateBlocked && o.Service != "outgoing":
			return nil, fmt.Errorf("row %d blocks a prefix, and only outgoing calls can be blocked; remove the row", c.Row)
		case c.State != "":
			c.FirstSeconds, c.NextSeconds = 1, 1
		case c.FirstSeconds == 0 || c.NextSeconds == 0:
			return nil, fmt.Errorf("row %d has no billing intervals: give them with --first and --next, such as --first 60 --next 1", c.Row)
		}
		if c.State == v1.RateRemoved && len(wanted) > 0 && price.From.After(c.From) {
			c.From = price.From // --from moves the beginning of a price, and not its end
		}
		if !c.From.After(now) {
			c.From = now.UTC().Truncate(time.Second)
		}
		for len(wanted) > 0 && !wanted[len(wanted)-1].From.Before(c.From) {
			wanted = wanted[:len(wanted)-1]
		}
		wanted = append(wanted, c)
	}
	return wanted, nil
}

// removeAll removes the prefixes that a list leaves out. Blocks stay: an operator may have set them against fraud.
func (p *Plan) removeAll(had map[string][]v1.Rate, from time.Time) {
	blocks := 0
	for _, prefix := range slices.Sorted(maps.Keys(had)) {
		c, rates := Change{Prefix: prefix, From: from, State: v1.RateRemoved, FirstSeconds: 1, NextSeconds: 1}, had[prefix]
		for i, r := range rates {
			if over := i+1 < len(rates) && !rates[i+1].From.After(p.now); r.State == v1.RateBlocked && !over {
				c.State = v1.RateBlocked
			}
		}
		if c.State == v1.RateBlocked {
			blocks++
		}
		p.addPrefix([]Change{c}, rates, true)
	}
	if blocks > 0 {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%d blocked prefixes that the list leaves out stay blocked", blocks))
	}
}

// addPrefix plans the wanted rates of one prefix. Both they and the rates that it has are sorted by time. With overrule, rates that
// were set for later give way to the wanted ones.
func (p *Plan) addPrefix(wanted []Change, had []v1.Rate, overrule bool) {
	holds := &v1.Rate{State: v1.RateRemoved}
	for i, c := range wanted {
		for len(had) > 0 && (!had[0].From.After(c.From) || !had[0].From.After(p.now)) {
			holds, had = &had[0], had[1:]
		}
		if !p.add(c, holds) && c.Row != 0 {
			p.Unchanged++
		}
		c.old = holds
		holds = new(p.Rate(c))
		for overrule && len(had) > 0 && (i+1 == len(wanted) || had[0].From.Before(wanted[i+1].From)) {
			c.From = had[0].From
			p.add(c, &had[0])
			had = had[1:]
		}
	}
}

// add plans a rate, unless it is the same as the one that holds by then.
func (p *Plan) add(c Change, holds *v1.Rate) bool {
	c.Was, c.old = holds.PerMinute, holds
	if holds.State == v1.RateBlocked {
		c.WasState = holds.State
	}
	switch {
	case c.State == holds.State && (c.State != "" || samePrice(*holds, p.Rate(c))):
		return false
	case c.State == v1.RateBlocked:
		p.Blocked++
	case c.State == v1.RateRemoved:
		p.Removed++
	case !c.HadPrice():
		p.New++
	case c.PerMinute > holds.PerMinute:
		p.Dearer++
	case c.PerMinute < holds.PerMinute:
		p.Cheaper++
	default:
		p.Other++
	}
	p.Changes = append(p.Changes, c)
	return true
}

func samePrice(a, b v1.Rate) bool {
	return a.PerMinute == b.PerMinute && a.FirstSeconds == b.FirstSeconds && a.NextSeconds == b.NextSeconds && a.Connect == b.Connect &&
		a.FreeSeconds == 0 && a.GraceSeconds == 0 && a.Least == 0 && a.Most == 0 && len(a.Periods) == 0
}

// Matching returns the changes for which has is true.
func (p *Plan) Matching(has func(Change) bool) (changes []*Change) {
	for i, c := range p.Changes {
		if has(c) {
			changes = append(changes, &p.Changes[i])
		}
	}
	return changes
}

// Largest returns the changed prices, the largest change first.
func (p *Plan) Largest() []*Change {
	changed := p.Matching(func(c Change) bool { return c.HadPrice() && c.State == "" && c.Was != c.PerMinute })
	slices.SortFunc(changed, func(a, b *Change) int {
		return cmp.Or(cmp.Compare(abs(b.PerMinute-b.Was), abs(a.PerMinute-a.Was)),
			cmp.Compare(a.Row, b.Row), cmp.Compare(a.Prefix, b.Prefix))
	})
	return changed
}

func abs(a money.Amount) money.Amount { return max(a, -a) }
