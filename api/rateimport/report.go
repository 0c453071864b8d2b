package rateimport

import (
	"crypto/sha256"
	"fmt"

	"github.com/conclave-voice/conclave/api/v1"
)

// shown is how many changes of each kind, and how many refused rows, a report has.
const shown = 100

// Report summarizes the plan.
func (p *Plan) Report() v1.RateImport {
	changed := append(p.Largest(), p.Matching(func(c Change) bool { return c.State == "" && c.HadPrice() && c.Was == c.PerMinute })...)
	r := v1.RateImport{
		Digest:    p.digest(),
		New:       p.sample(func(c Change) bool { return c.State == "" && !c.HadPrice() }),
		Changed:   v1.RateChanges{Count: len(changed), Items: p.views(changed[:min(len(changed), shown)])},
		Blocked:   p.sample(Change.Blocks),
		Removed:   p.sample(Change.Removes),
		Unblocked: p.sample(Change.Unblocks),
		Free:      p.sample(Change.IsFree),
		Unchanged: p.Unchanged, Rounded: p.Rounded, Warnings: p.Warnings,
		Refused: v1.RefusedRows{Count: len(p.Unread), Items: []v1.RefusedRow{}},
		Columns: map[string]string{},
	}
	for _, row := range p.Unread[:min(len(p.Unread), shown)] {
		r.Refused.Items = append(r.Refused.Items, v1.RefusedRow(row))
	}
	for field, column := range p.Columns {
		r.Columns[string(field)] = column
	}
	return r
}

// sample takes changes from all over the list, because a misread column may show only in some countries.
func (p *Plan) sample(has func(Change) bool) v1.RateChanges {
	all := p.Matching(has)
	some := make([]*Change, min(len(all), shown))
	for i := range some {
		some[i] = all[i*len(all)/len(some)]
	}
	return v1.RateChanges{Count: len(all), Items: p.views(some)}
}

func (p *Plan) views(changes []*Change) []v1.RateChange {
	views := make([]v1.RateChange, len(changes))
	for i, c := range changes {
		views[i] = v1.RateChange{Row: c.Row, New: p.Rate(*c)}
		views[i].New.Prefix = c.Prefix
		if c.old.State != v1.RateRemoved {
			old := *c.old
			old.Prefix = c.Prefix
			views[i].Old = &old
		}
	}
	return views
}

// digest covers the new rates and the prices that they replace. It does not cover the time of those that begin at once.
func (p *Plan) digest() string {
	sum := sha256.New()
	for _, c := range p.Changes {
		r := p.Rate(c)
		fmt.Fprintln(sum, r.Service, r.Prefix, r.From.Unix(), r.State, r.PerMinute, r.Connect, r.FirstSeconds, r.NextSeconds, c.old.State, c.Was)
	}
	return fmt.Sprintf("%x", sum.Sum(nil)[:16])
}
