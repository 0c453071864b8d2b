package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// records checks that every stay has one record, whose times match the caller's.
func (w *world) records() Verdict {
	v := Verdict{Name: Records, Says: "Every stay has one xDR, with the times that the caller observed",
		Of: "calls that were in a room and have ended"}
	if w.OnlyHeard {
		return v
	}
	var all []callFailure
	for _, c := range w.calls {
		if c.joined.length() <= 0 || c.Ended.IsZero() {
			continue
		}
		v.Checked++
		if kind, what := w.recordOf(c); kind != "" {
			all = append(all, callFailure{c.joined, kind, c, what})
		}
	}
	v.Broken = gather(all)
	return v
}

// recordOf describes the error in a call's charges, if any.
func (w *world) recordOf(c *call) (kind, what string) {
	var times []span
	var lasted time.Duration
	for _, s := range c.stays {
		if s.Record == nil && s.Left.Equal(s.Joined) {
			continue // its node requested it, and got no response in time
		}
		if s.Record == nil {
			return "no record", fmt.Sprintf("hung up at %s and has no record of its stay, which the database calls %s", clock(c.Ended), state(s))
		}
		if (len(s.Seats) == 0 || s.Record.Ended.Equal(s.Record.Began)) && s.Record.Amount == 0 {
			continue // not admitted, or another node already had the call: no charge
		}
		times = append(times, span{s.Record.Began, s.Record.Ended})
		lasted += s.Record.Lasted + w.excluded(*s.Record, c.joined, w.around(c, c.joined.from).and(w.around(c, c.Ended)))
	}
	if len(times) == 0 && !c.met && (c.joined.length() < w.budgets.Enter || w.broken(c.Dialed, c.joined.from.Add(w.budgets.Enter), w.around(c, c.joined.from))) {
		return "", "" // it never joined: the node that took its code may have died meanwhile
	}
	if len(times) == 0 && w.lostAtOnce(c) {
		return "", "" // the stay was never reported after its start, so it is free
	}
	if len(times) == 0 {
		return "no stay", fmt.Sprintf("was in the room from %s to %s, and the database knows of no stay", clock(c.joined.from), clock(c.Ended))
	}
	if w.wrongClocks() { // only the duration can be right
		times = []span{{c.Ended.Add(-lasted), c.Ended}}
	}
	slices.SortFunc(times, func(a, b span) int { return a.from.Compare(b.from) })
	for i := range times[1:] {
		if both := cross(times[i], times[i+1]); both.length() > w.budgets.Record {
			return "charged twice", fmt.Sprintf("has two records for the same %s, from %s on", took(both.length()), clock(both.from))
		}
	}
	if what = w.timeOf(c, span{times[0].from, times[len(times)-1].to}); what != "" {
		return "wrong time", what
	}
	return "", ""
}

// excluded returns the time that a record leaves out of its duration, as far as outages during its call explain that.
// Less than minFreeOutage is explained only if the record begins or ends in an outage, and so has a part of it.
func (w *world) excluded(r history.Record, call span, s scope) time.Duration {
	outages, free := w.outages(s), max(r.Ended.Sub(r.Began)-r.Lasted, 0)
	outage := outages.within(call)
	partial := slices.ContainsFunc([]time.Time{call.from, call.to, r.Began, r.Ended}, outages.has)
	if outage == 0 || free < minFreeOutage-time.Second && !partial { // gaps have whole seconds
		return 0
	}
	return min(free, outage+w.budgets.Heartbeat).Truncate(time.Second)
}

// lostAtOnce reports whether a caller's node died, without a failover, before it first stored the stay's duration.
func (w *world) lostAtOnce(c *call) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		return slices.Contains(silencing, f.Kind) && slices.Contains(f.nodes, c.Node) &&
			f.from.After(c.Answered) && f.from.Before(c.joined.from.Add(w.budgets.Heartbeat)) && c.hearsNobodyAfter(f.from)
	})
}

func (c *call) hearsNobodyAfter(t time.Time) bool {
	for _, times := range c.hears {
		if len(times) > 0 && times[len(times)-1].to.After(t.Add(time.Second)) {
			return false
		}
	}
	return true
}

func state(s history.Stay) string {
	if s.Left.IsZero() {
		return "open"
	}
	return "ended at " + clock(s.Left)
}

// timeOf compares the times of a call's records with the caller's. It joined between the answer and the first voice, and left at its
// hang-up or its last audio.
func (w *world) timeOf(c *call, record span) string {
	early, late := w.budgets.Record, w.budgets.Record
	began, ended := span{c.Answered, c.joined.from}, span{c.Ended, c.Ended}
	if n := len(c.silent); n > 0 && !c.silent[n-1].to.Before(c.Ended.Add(-w.budgets.Record)) {
		ended.from = c.silent[n-1].from
	}
	ended.from = earlier(ended.from, w.outageAtEnd(c))
	if c.End == "released" {
		early += goodbyeTime
	}
	at := w.around(c, c.Ended)
	if w.broken(c.joined.from, c.Ended, scope{nodes: at.nodes}) {
		early += w.budgets.Heartbeat
		late += w.budgets.Heartbeat
	}
	bye := span{c.Ended.Add(-time.Second), c.Ended.Add(time.Second)}
	if c.End != "hung up" || w.broken(bye.from, bye.to, scope{nodes: at.nodes}) || w.cutOff(c.Site, c.Node, bye) {
		late += w.budgets.Unnoticed // its BYE may have reached nobody
	}
	switch {
	case record.from.Before(began.from.Add(-early)):
		return fmt.Sprintf("is charged from %s on, %s before its call was answered", clock(record.from), took(began.from.Sub(record.from)))
	case record.from.After(began.to.Add(late + w.readmissionDelay(c))):
		return fmt.Sprintf("is charged from %s on, %s after it came in", clock(record.from), took(record.from.Sub(began.to)))
	case record.to.Before(ended.from.Add(-early)):
		return fmt.Sprintf("is charged until %s, though it stayed until %s", clock(record.to), clock(c.Ended))
	case record.to.After(ended.to.Add(late)):
		return fmt.Sprintf("is charged until %s, %s longer than it stayed", clock(record.to), took(record.to.Sub(ended.to)))
	}
	return ""
}

// outageAtEnd returns the start of a cut in which a call has ended before it had another seat, or else the call's end. Such a call
// is charged until the cut.
func (w *world) outageAtEnd(c *call) time.Time {
	for _, f := range w.faults {
		if f.Kind == "cut" && f.between(c.site, w.home[c.room]) && f.from.Before(c.Ended) && c.Ended.Before(f.to) &&
			len(c.seats) > 0 && c.seats[len(c.seats)-1].from.Before(f.from) && c.Ended.Sub(f.from) < w.budgets.Partly {
			return f.from
		}
	}
	return c.Ended
}

// readmissionDelay returns how long after first hearing somebody a call's charge may start. The admitting node or the room's home may just
// have become unreachable, and that time is free.
func (w *world) readmissionDelay(c *call) time.Duration {
	if w.broken(c.Dialed, c.joined.from, scope{[]string{c.site, w.home[c.room]}, w.nodes[c.site]}) {
		return w.budgets.Heartbeat
	}
	if w.withoutDatabase(span{c.Dialed, c.joined.from}) {
		return w.budgets.Unsure // a lone caller can only guess when it joined
	}
	return 0
}

// money checks that each record is charged once, and that each ledger sums to its balance.
func (w *world) money() Verdict {
	v := Verdict{Name: Money, Says: "The ledger is the balance, and every record is charged once", Of: "accounts and records", Checked: len(w.Accounts)}
	wrong := func(format string, args ...any) {
		v.Broken = append(v.Broken, Violation{At: w.Ended, Until: w.Ended, What: fmt.Sprintf(format, args...)})
	}
	for _, a := range w.Accounts {
		switch {
		case a.Balance != a.Ledger:
			wrong("Account %s has a balance of %s, but its ledger adds up to %s.", a.Name, formatMoney(a.Balance), formatMoney(a.Ledger))
		case a.Reserved != a.Promised:
			wrong("Account %s has %s reserved, but its open stays and leases have %s.", a.Name, formatMoney(a.Reserved), formatMoney(a.Promised))
		case a.Balance < -a.Credit-w.budgets.Credit:
			wrong("Account %s is at %s, further below 0 than the allowed %s.", a.Name, formatMoney(a.Balance), formatMoney(a.Credit+w.budgets.Credit))
		}
	}
	for _, s := range w.Stays {
		if s.Record == nil {
			continue
		}
		v.Checked++
		if r := s.Record; r.Amount != r.Charged || r.Entries > 1 {
			wrong("The stay of %s in room %s from %s on costs %s; the ledger took %s in %s.",
				cmp.Or(s.From, s.ID), w.room(s.Room), clock(r.Began), formatMoney(r.Amount), formatMoney(r.Charged), entries(r.Entries))
		}
	}
	return v
}

// formatMoney formats an amount in millionths.
func formatMoney(millionths int64) string { return fmt.Sprintf("%.6f", float64(millionths)/1e6) }

func entries(n int) string {
	if n == 1 {
		return "1 entry"
	}
	return fmt.Sprintf("%d entries", n)
}
