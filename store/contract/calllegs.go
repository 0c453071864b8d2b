package contract

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// leg records a leg that starts n seconds after t0.
func (f *fixture) leg(n int, customer store.CustomerID, root store.CallID, sipCallID string) store.Call {
	c := f.call(t0.Add(time.Duration(n) * time.Second))
	c.CustomerID, c.Root.Call, c.SIPCallID = customer, root, sipCallID
	f.must(f.s.PutCall(f.Context(), c))
	return c
}

func testLegs(f *fixture) {
	ctx, own := f.Context(), f.customer.ID
	var long strings.Builder // more than an entry of PostgreSQL's indexes holds, even compressed
	for i := range 300 {
		long.WriteString(store.DialogKey(strconv.Itoa(i)) + "é")
	}
	first, consultation := f.leg(0, own, "", long.String()), f.leg(2, own, "", "c")
	callee, target := f.leg(1, "", first.ID, "b"), f.leg(3, own, consultation.ID, "d")
	f.leg(4, own, "", long.String()+"unrelated")
	f.must(f.s.AppendCallSteps(ctx, []store.CallStep{
		{CallID: target.ID, Seq: t0.UnixMicro(), At: t0, Step: store.KeyStep, Outcome: store.KeyRoot, Detail: string(first.ID)},
		{CallID: callee.ID, Seq: 1, At: t0, Step: store.KeyStep, Outcome: store.KeyDialog, Detail: store.DialogKey("refused")},
	}))
	byOlderNode := callee
	byOlderNode.Root = store.Root{}
	f.must(f.s.PutCall(ctx, byOlderNode))

	for scope, want := range map[store.Scope][]store.Call{everything: {first, callee, consultation, target}, f.own: {first, consultation, target}} {
		for _, asked := range want {
			legs, _, err := f.s.Legs(ctx, scope, asked.ID)
			var got []store.Call
			for _, l := range legs {
				got = append(got, l.Call)
			}
			f.equal(got, err, want)
		}
	}
	if _, _, err := f.s.Legs(ctx, f.own, callee.ID); !errors.Is(err, store.ErrNotFound) {
		f.Errorf("a leg outside the scope: %v", err)
	}
	for key, want := range map[string][]store.Call{long.String(): {first}, "b": {callee}, "refused": {callee}, string(first.ID): {first, callee}} {
		f.equal(pagesOfSearch(f, everything, store.CallFilter{Key: key}, store.Page{Limit: 1}), nil, want)
	}
}

func testManyLegs(f *fixture) {
	first := f.leg(0, "", "", "first")
	var last store.Call
	for n := range store.MaxLegs {
		last = f.leg(1+n, "", first.ID, "agent")
	}
	last.AnsweredAt = last.StartedAt
	f.must(f.s.PutCall(f.Context(), last))
	legs, cut, err := f.s.Legs(f.Context(), everything, first.ID)
	f.must(err)
	f.equal([]any{len(legs), cut, legs[0].ID, legs[len(legs)-1].ID}, nil, []any{store.MaxLegs, true, first.ID, last.ID})
}
