package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// maxConnections bounds the chain of connected calls that is followed. Each link costs two round trips.
const maxConnections = 8

// These conditions repeat those of the partial indexes, without which SQLite would not use them.
const (
	byRoot = "SELECT id FROM call WHERE root_id <> '' AND root_id"
	byKey  = "SELECT call_id FROM call_step WHERE step = '" + store.KeyStep + "' AND detail"
)

// unindexedCustomer keeps SQLite from scanning all calls of a customer by their index, where a key finds a few.
const unindexedCustomer = "customer_id || ''"

// keyPaths are the access paths of store.CallFilter.Key. Only the beginning of a Call-ID is indexed, because PostgreSQL refuses a row
// whose index entry is too long. A plain comparison of the whole column would make SQLite ignore that index.
func keyPaths(key string) []test {
	return []test{
		{"id = ?", []any{key}},
		{"id IN (" + byRoot + " = ?)", []any{key}},
		{"id IN (SELECT id FROM call WHERE substr(sip_call_id, 1, 100) = ? AND sip_call_id || '' = ?)",
			[]any{fmt.Sprintf("%.100s", key), key}},
		{"id IN (" + byKey + " = ?)", []any{store.DialogKey(key)}},
	}
}

// oneOf returns the test that a column has one of the ids, of which there must be some.
func oneOf[ID ~string](column string, ids []ID) test {
	t := test{text: column + " IN (?" + strings.Repeat(", ?", len(ids)-1) + ")"}
	for _, id := range ids {
		t.args = append(t.args, id)
	}
	return t
}

func (s *Store) Legs(ctx context.Context, sc store.Scope, id store.CallID) (legs []store.TracedLeg, cut bool, err error) {
	c, steps, err := s.Call(ctx, sc, id)
	if err != nil {
		return nil, false, err
	}
	legs = []store.TracedLeg{{Call: c, Steps: steps}}
	followed := map[store.CallID]bool{}
	for round := 0; !cut; round++ {
		roots := newRoots(legs, followed)
		if len(roots) == 0 {
			break
		}
		if cut = round == maxConnections; cut {
			break
		}
		more, err := s.legsOf(ctx, sc, roots, legs)
		if err != nil {
			return nil, false, err
		}
		legs = append(legs, more...)
		cut = len(legs) > store.MaxLegs
	}
	legs = legs[:min(len(legs), store.MaxLegs)]
	slices.SortFunc(legs, func(a, b store.TracedLeg) int {
		return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
	})
	return legs, cut, nil
}

// newRoots returns the root ids that the legs name, except those that were followed, and adds them to these.
func newRoots(legs []store.TracedLeg, followed map[store.CallID]bool) (roots []store.CallID) {
	follow := func(root store.CallID) {
		if root != "" && !followed[root] && len(roots) < store.MaxLegs {
			followed[root], roots = true, append(roots, root)
		}
	}
	for _, leg := range legs {
		follow(leg.RootID())
		for _, step := range leg.Steps {
			if step.Step == store.KeyStep && step.Outcome == store.KeyRoot {
				follow(store.CallID(step.Detail))
			}
		}
	}
	return roots
}

// legsOf returns the legs that have one of the roots or are connected to one, besides the known legs.
func (s *Store) legsOf(ctx context.Context, sc store.Scope, roots []store.CallID, known []store.TracedLeg) ([]store.TracedLeg, error) {
	first, later, connected := oneOf("SELECT id FROM call WHERE id", roots), oneOf(byRoot, roots), oneOf(byKey, roots)
	var w where
	w.meet(test{"id IN (" + first.text + " UNION " + later.text + " UNION " + connected.text + ")",
		slices.Concat(first.args, later.args, connected.args)})
	w.meet(oneOf("id NOT", idsOfLegs(known)))
	w.scope(sc, unindexedCustomer)
	order := fmt.Sprint(" ORDER BY CASE WHEN answered_at = 0 THEN 1 ELSE 0 END, started_at, id LIMIT ", store.MaxLegs+1-len(known))
	legs, err := all(ctx, s, "legs of a call", func(r scanner) (leg store.TracedLeg, err error) {
		var packed string
		err = r.Scan(append(callFields(&leg.Call), &packed)...)
		leg.Steps = unpack(leg.ID, packed)
		return leg, err
	}, "SELECT "+callColumns+", trace FROM call"+w.text()+order, w.args...)
	if err != nil || len(legs) == 0 {
		return nil, err
	}
	return legs, s.addStepRows(ctx, legs)
}

func (s *Store) addStepRows(ctx context.Context, legs []store.TracedLeg) error {
	var w where
	w.meet(oneOf("call_id", idsOfLegs(legs)))
	rows, err := all(ctx, s, "steps of a call's legs", scanStep, "SELECT "+stepColumns+" FROM call_step"+w.text(), w.args...)
	byLeg := map[store.CallID][]store.CallStep{}
	for _, step := range rows {
		byLeg[step.CallID] = append(byLeg[step.CallID], step)
	}
	for i, leg := range legs {
		legs[i].Steps = inSequence(append(byLeg[leg.ID], leg.Steps...))
	}
	return err
}

func idsOfLegs(legs []store.TracedLeg) (ids []store.CallID) {
	for _, leg := range legs {
		ids = append(ids, leg.ID)
	}
	return ids
}
