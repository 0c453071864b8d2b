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

func testWholeCalls(f *fixture) {
	ctx, own := f.Context(), f.customer.ID
	leg := func(n int, customer store.CustomerID, root store.CallID, direction, user string) store.CallID {
		c := f.call(t0.Add(time.Duration(n) * time.Second))
		c.CustomerID, c.Root.Call, c.Direction, c.User, c.From = customer, root, direction, user, "+49301"+strconv.Itoa(n)
		f.must(f.s.PutCall(ctx, c))
		return c.ID
	}
	first := leg(0, own, "", "in", store.NoUser)
	agent := leg(1, own, first, "out", "ann")
	leg(2, own, first, "out", "ann")
	leg(3, "", first, "in", store.NoUser)
	pickup, foreign := leg(4, own, "", "in", "bob"), leg(5, "", "", "in", "eve")
	received, callee := leg(6, own, foreign, "in", store.NoUser), leg(7, own, foreign, "out", "ann")
	toGroup := leg(8, own, "", "in", store.NoUser)
	member := leg(9, own, toGroup, "out", "cid")
	f.must(f.s.AppendCallSteps(ctx, []store.CallStep{
		{CallID: pickup, Seq: t0.UnixMicro(), At: t0, Step: store.KeyStep, Outcome: store.KeyRoot, Detail: string(first)},
		{CallID: toGroup, Seq: t0.UnixMicro(), At: t0, Step: store.CourseStep, Outcome: string(store.CourseGroup), Detail: "sales"},
	}))
	read := func(filter store.WholeCallFilter) (got [][]store.CallID) {
		filter.Customer = own
		for page := (store.Page{Limit: 1}); ; {
			calls, next, err := f.s.WholeCalls(ctx, filter, page)
			f.must(err)
			for _, c := range calls {
				f.equal(len(c.First.Steps) == 1, nil, c.First.ID == toGroup)
				ids := []store.CallID{c.First.ID}
				for _, l := range c.Later {
					ids = append(ids, l.ID)
				}
				got = append(got, ids)
			}
			if page.After = next; next == "" {
				return got
			}
		}
	}
	all := [][]store.CallID{{toGroup, member}, {received, callee}, {pickup}, {first, agent, pickup}}
	f.equal(read(store.WholeCallFilter{}), nil, all)
	f.equal(read(store.WholeCallFilter{From: t0.Add(4 * time.Second), To: t0.Add(8 * time.Second)}), nil, all[1:3])
	f.equal(read(store.WholeCallFilter{Texts: []string{"493018"}}), nil, all[:2])
	f.equal(read(store.WholeCallFilter{Keys: []string{"bob"}}), nil, all[1:])
	for _, key := range []string{"sales", "cid"} {
		f.equal(read(store.WholeCallFilter{Keys: []string{key}, From: t0.Add(time.Second)}), nil, all[:2])
	}
}
