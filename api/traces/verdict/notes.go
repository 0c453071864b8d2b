package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// Notes returns the events that a call's verdict leaves out, and then its charges. accounts has the payers' names by their ids.
func Notes(legs []v1.CallLeg, accounts map[string]string) (notes []string) {
	told := strings.ToLower(outcome(legs))
	for _, l := range only(legs, isExternal) {
		for _, note := range slices.Concat(attempts(l), events(l)) {
			if !strings.Contains(told, strings.ToLower(note)) && !slices.Contains(notes, sentence("%s", note)) {
				notes = append(notes, sentence("%s", note))
			}
		}
	}
	for _, l := range legs {
		for _, x := range l.Charges {
			if x.Amount != 0 || x.Correction.Amount != 0 {
				notes = append(notes, charge(x, cmp.Or(accounts[x.AccountID], x.AccountID)))
			}
		}
	}
	return notes
}

// attempts describes the refused INVITEs of an outbound leg.
func attempts(l v1.CallLeg) (notes []string) {
	for _, d := range l.Dialogs[:max(0, len(l.Dialogs)-1)] {
		notes = append(notes, response(l, d))
	}
	if isOutbound(l) && !isOpen(l) && !isAnswered(l) && !endedBy(l, store.CauseCancelled) {
		notes = append(notes, refusal(l))
	}
	return notes
}

func events(l v1.CallLeg) (notes []string) {
	for _, s := range l.Steps {
		at := "at " + s.At.UTC().Format(time.TimeOnly) + " UTC"
		switch s.Step + " " + s.Outcome {
		case "take-over ok":
			if isHandover(s) {
				notes = append(notes, fmt.Sprintf("%s, the leg of %s was moved %s", at, l.Party, s.Detail))
			} else if isAnswered(l) {
				notes = append(notes, fmt.Sprintf("%s, the leg of %s failed over %s", at, l.Party, s.Detail))
			}
		case "transfer ok":
			if s.Detail == "" { // the consultation of an attended transfer has one
				notes = append(notes, fmt.Sprintf("%s, %s transferred the call", at, l.Party))
			}
		case "transfer failed", "transfer refused":
			notes = append(notes, fmt.Sprintf("%s, a transfer by %s failed (%s)", at, l.Party, s.Detail))
		case "outage ok":
			notes = append(notes, fmt.Sprintf("an outage interrupted %s; %s", l.Party, s.Detail))
		}
	}
	return notes
}

// isHandover reports whether the step of a leg's move gives a reason after the node's name. The step of a failover gives none.
func isHandover(s v1.CallStep) bool { return strings.Contains(s.Detail, ", ") }

// charge explains the amount of a usage record by its rate.
func charge(x v1.XDR, account string) string {
	r := x.Rate
	if c := x.Correction; !c.At.IsZero() {
		x.Amount, x.DurationSeconds, x.BilledSeconds = c.Amount, c.DurationSeconds, c.BilledSeconds
	}
	price := fmt.Sprintf("%s a minute", r.PerMinute)
	if r.Prefix != "" {
		price += " for the prefix " + r.Prefix
	}
	terms := []string{price, fmt.Sprintf("intervals of %d/%d s", r.FirstSeconds, r.NextSeconds)}
	for _, term := range []struct {
		applies bool
		text    string
	}{
		{r.Connect != 0, "a connect fee of " + r.Connect.String()},
		{r.Least != 0, "a minimum of " + r.Least.String()},
		{r.Most != 0, "a maximum of " + r.Most.String()},
		{r.FreeSeconds != 0, seconds(r.FreeSeconds) + " free"},
		{len(r.Periods) > 0, "other prices at some times of the week"},
		{x.WaitedSeconds != 0, seconds(x.WaitedSeconds) + " of free waiting"},
	} {
		if term.applies {
			terms = append(terms, term.text)
		}
	}
	if x.Service == string(store.ServiceOutgoing) {
		x.Caller = cmp.Or(x.User, x.Caller)
	}
	text := sentence("account %s was charged %s %s (%s, %s to %s): %s were billed as %s, at %s", account, x.Amount, x.Currency, x.Service,
		cmp.Or(x.Caller, store.Anonymous), x.Called, seconds(x.DurationSeconds), seconds(x.BilledSeconds), strings.Join(terms, ", "))
	if x.Provisional && x.Correction.At.IsZero() {
		text += " The charge is provisional, because the call's node was lost."
	}
	return text
}
