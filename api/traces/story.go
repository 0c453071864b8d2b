package traces

import (
	"cmp"
	"context"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/traces/verdict"
	"github.com/conclave-voice/conclave/api/usage"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// story returns a call's legs as the request's caller may see them, with a verdict.
func (h callResource) story(ctx context.Context, legs []store.TracedLeg, cut bool) (v1.CallStory, error) {
	caller := auth.CallerOf(ctx)
	records, err := h.usageOf(ctx, legs)
	if err != nil {
		return v1.CallStory{}, err
	}
	s := v1.CallStory{MoreLegs: cut}
	var payers []string
	for _, leg := range legs {
		view := legView(caller.Scope, leg)
		for _, x := range records[leg.ID] {
			view.Charges, payers = append(view.Charges, usage.XDRFor(caller)(x)), append(payers, string(x.AccountID))
		}
		s.Legs = append(s.Legs, view)
	}
	var accounts map[string]string
	if len(payers) > 0 {
		if accounts, err = h.store.Names(ctx, payers); err != nil {
			return s, err
		}
	}
	s.Ladder = callLadder(caller.Scope, legs, s.Legs)
	s.Verdict, s.Notes = verdict.Of(s.Legs), verdict.Notes(s.Legs, accounts)
	return s, nil
}

// clockSlack allows for the clocks of two nodes, one of which has written the leg and the other its usage record.
const clockSlack = time.Minute

// usageOf returns the usage records of each leg. They have no index by call, so it searches each customer's records of that time.
func (h callResource) usageOf(ctx context.Context, legs []store.TracedLeg) (map[store.CallID][]store.XDR, error) {
	filters := map[store.CustomerID]store.XDRFilter{}
	for _, leg := range legs {
		if leg.CustomerID == "" || leg.AnsweredAt.IsZero() {
			continue
		}
		f := filters[leg.CustomerID]
		f.Calls, f.From = append(f.Calls, leg.ID), cmp.Or(f.From, leg.StartedAt.Add(-clockSlack))
		if end := cmp.Or(leg.EndedAt, leg.StartedAt.AddDate(0, 0, 1)).Add(clockSlack); end.After(f.To) {
			f.To = end
		}
		filters[leg.CustomerID] = f
	}
	byLeg := map[store.CallID][]store.XDR{}
	for customer, f := range filters {
		records, err := h.store.ListXDRs(ctx, store.Scope{CustomerID: customer}, f, store.Page{Limit: store.MaxLegs})
		if err != nil {
			return nil, err
		}
		for _, x := range records {
			byLeg[x.CallID] = append(byLeg[x.CallID], x)
		}
	}
	return byLeg, nil
}
