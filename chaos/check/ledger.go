package check

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// ledger compares the ledger with the logs of callers and payers. The verdict records does so for the times of the callers who talk.
func (w *world) ledger() Verdict {
	v := Verdict{Name: Ledger, Says: "The ledger has each stay and each acknowledged payment once, as callers and payers logged them",
		Of: "calls, payments and prices", Checked: len(w.Payments)}
	var found findings
	w.auditPayments(&found)
	byCaller := map[string][]history.Record{}
	for _, s := range w.Stays {
		if s.Record == nil || s.Record.Amount == 0 {
			continue
		}
		byCaller[s.From] = append(byCaller[s.From], *s.Record)
		if w.grace[w.room(s.Room)] > 0 {
			continue // waiting for the moderator is free
		}
		v.Checked++
		if r := s.Record; r.Amount < w.price(r.Lasted-time.Second) || r.Amount > w.price(r.Lasted+time.Second) {
			found.add("price", r.Began, "The stay of %s lasted %s and costs %s; the tariff says %s.",
				s.From, took(r.Lasted), formatMoney(r.Amount), formatMoney(w.price(r.Lasted)))
		}
	}
	if w.Load != nil {
		v.Checked += len(w.Load.Calls)
		for _, c := range w.Load.Calls {
			w.auditLoadCall(&found, c, byCaller[c.From])
		}
	}
	v.Broken = found.violations()
	return v
}

func (w *world) price(d time.Duration) int64 {
	return w.Tariff.PerMinute * int64(max(d, w.Tariff.Minimum)/time.Second) / 60
}

const paymentRefused = "payment refused"

// auditPayments allows a payment that was not acknowledged to be booked once or not at all.
func (w *world) auditPayments(found *findings) {
	booked := map[string][]history.Entry{}
	for _, e := range w.Entries {
		booked[e.Reason] = append(booked[e.Reason], e)
	}
	for _, p := range w.Payments {
		what := fmt.Sprintf("The %s %q of %s at %s", p.Kind, p.Reason, formatMoney(p.Amount), p.Node)
		switch all := booked[p.Reason]; {
		case len(all) == 0 && p.Failure == "":
			found.add("payment lost", p.Sent, "%s was acknowledged, and the ledger lacks it.", what)
		case len(all) > 1:
			found.add("payment repeated", p.Sent, "%s is booked %d times.", what, len(all))
		case len(all) == 1 && all[0].Amount != p.Amount:
			found.add("payment changed", p.Sent, "%s is booked as %s.", what, formatMoney(all[0].Amount))
		case p.Failure != "" && !w.paymentMayFail(p):
			found.add(paymentRefused, p.Sent, "%s failed although nothing was broken: %s", what, p.Failure)
		}
		delete(booked, p.Reason)
	}
	for _, e := range w.Entries {
		if booked[e.Reason] != nil {
			found.add("stray entry", w.Ended, "The ledger has an entry of %s (%q) that nobody asked for.", formatMoney(e.Amount), e.Reason)
		}
	}
}

// paymentMayFail is false soon after a failover, so a node that stays on a dead or read-only server is found.
func (w *world) paymentMayFail(p history.Payment) bool {
	s := span{p.Sent, p.Sent.Add(w.budgets.Unsure)}
	return w.withoutDatabase(s) || w.broken(s.from, s.to, scope{nodes: []string{p.Node}}) ||
		slices.ContainsFunc(w.faults, func(f fault) bool {
			return slices.Contains(f.nodes, p.Node) && cross(span{f.from, f.to.Add(settling)}, s).length() > 0
		})
}

// auditLoadCall compares a call with its charged records. If its node was lost, its BYE may have reached nobody, and its end
// is known to a heartbeat at best. A stay that began within a heartbeat of that loss may be free.
func (w *world) auditLoadCall(found *findings, c history.LoadCall, records []history.Record) {
	lost := w.lostNode(c)
	stayed := c.Ended.Sub(c.Answered)
	shortest, longest := stayed-w.budgets.Record-time.Second, stayed+w.budgets.Record // records have whole seconds
	if lost || w.broken(c.Dialed, c.Ended, scope{nodes: []string{c.Node}}) {
		longest += w.budgets.Unnoticed + w.budgets.Heartbeat
	}
	shortest -= w.entryDelay(c)
	if w.withoutDatabase(span{c.Dialed, c.Answered}) {
		shortest -= w.budgets.Unsure
	}
	if len(records) == 1 { // its focus may be anywhere
		cluster := scope{slices.Collect(maps.Keys(w.nodes)), slices.Collect(maps.Keys(w.siteOf))}
		shortest -= w.excluded(records[0], span{c.Answered, c.Ended}, cluster)
	}
	if lost {
		shortest = 0
	}
	what := fmt.Sprintf("The call of %s at %s", c.From, c.Node)
	switch {
	case len(records) > 1:
		found.add("stay repeated", c.Dialed, "%s is charged %d times.", what, len(records))
	case c.Answered.IsZero():
		if len(records) > 0 && !lost {
			found.add("stay invented", c.Dialed, "%s was never answered, and is charged.", what)
		}
	case len(records) == 0:
		lostAtOnce := lost && w.unavailable[c.Node].within(span{c.Dialed, c.Answered.Add(w.budgets.Heartbeat)}) > 0
		if !lostAtOnce && !c.Unseated && !w.mayNotHaveEntered(c) {
			found.add("stay lost", c.Dialed, "%s stayed for %s, and is not charged.", what, took(stayed))
		}
	case records[0].Lasted < shortest || records[0].Lasted > longest:
		found.add("stay changed", c.Dialed, "%s stayed for %s, and is charged for %s.", what, took(stayed), took(records[0].Lasted))
	}
}

// entryDelay is how long after its answer a load call may still lack a seat, because a fault had just begun or ended
// and its room's node may have been out of reach.
func (w *world) entryDelay(c history.LoadCall) (delay time.Duration) {
	for _, f := range w.faults {
		for _, event := range []time.Time{f.from, f.to} {
			if w.noticed(f) && event.Before(c.Answered.Add(w.budgets.Record)) {
				delay = max(delay, event.Add(f.budget).Sub(c.Answered))
			}
		}
	}
	return delay
}

// mayNotHaveEntered reports whether a load call may have hung up before it had a seat, and so have no stay.
func (w *world) mayNotHaveEntered(c history.LoadCall) bool {
	delay := w.entryDelay(c)
	return delay > 0 && delay+w.budgets.Record >= c.Ended.Sub(c.Answered)
}

// findings makes one violation of each kind, so that one loss does not fill a page.
type findings []finding

type finding struct {
	Violation
	kind string
	more int
}

func (all *findings) add(kind string, at time.Time, format string, args ...any) {
	if i := slices.IndexFunc(*all, func(f finding) bool { return f.kind == kind }); i >= 0 {
		f := &(*all)[i]
		f.At, f.Until, f.more = earlier(f.At, at), later(f.Until, at), f.more+1
		return
	}
	*all = append(*all, finding{Violation: Violation{At: at, Until: at, What: fmt.Sprintf(format, args...)}, kind: kind})
}

func (all findings) violations() (broken []Violation) {
	for _, f := range all {
		f.unavailable = f.kind == paymentRefused
		if f.more > 0 {
			f.What += fmt.Sprintf(" The same happened to %s until %s.", several(f.more, "other"), clock(f.Until))
		}
		broken = append(broken, f.Violation)
	}
	return broken
}
