package run

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/lab"
)

const storedEvery = 250 * time.Millisecond

// awaitStored polls until each answered call has its usage record, and notes when each was first seen. It continues beyond the budget, so
// that the report can say how late records were.
func (r *runner) awaitStored(ctx context.Context, calls []history.LoadCall) {
	missing := map[string]*history.LoadCall{}
	for i, c := range calls {
		if !c.Answered.IsZero() {
			missing[c.From] = &calls[i]
		}
	}
	budgets, answered, unseated, began := Budgets(r.Scenario), len(missing), 0, time.Now()
	ctx, cancel := context.WithTimeout(ctx, budgets.Stored+max(budgets.Return, budgets.Replay))
	defer cancel()
	for ctx.Err() == nil {
		asked := time.Now()
		b := books{ctx: ctx, db: r.system.Store(), name: r.name}
		b.rows(`SELECT p.caller FROM xdr x JOIN participant p ON p.id = x.id WHERE x.account_id IN (SELECT id FROM account WHERE name = $1)`,
			func(scan func(...any) error) error {
				var from string
				err := scan(&from)
				if c := missing[from]; c != nil {
					c.Stored = asked
					delete(missing, from)
				}
				return err
			})
		b.unseated(func(from string) {
			if c := missing[from]; c != nil {
				c.Unseated = true
				unseated++
				delete(missing, from)
			}
		})
		if b.err != nil && ctx.Err() == nil {
			r.Log.Warn("failed to read the usage records", "error", b.err)
		}
		if !slices.ContainsFunc(slices.Collect(maps.Values(missing)), r.outlivedByItsNode) {
			break
		}
		sleep(ctx, storedEvery)
	}
	r.Say("load: %d calls, %d answered, %d hung up without a seat, %d usage records stored after %v",
		len(calls), answered, unseated, answered-unseated-len(missing), time.Since(began).Round(100*time.Millisecond))
}

// unseated reads the calling numbers of the calls whose stored trace goes from the answer to the caller's BYE without a seat.
func (b *books) unseated(take func(from string)) {
	b.rows(`SELECT c.from_user FROM call c WHERE c.customer_id IN (SELECT id FROM customer WHERE name = $1) AND c.cause = 'hangup'
		AND EXISTS (SELECT 1 FROM `+lab.StepsOfCall+` s WHERE s.step = 'answer')
		AND NOT EXISTS (SELECT 1 FROM `+lab.StepsOfCall+` s WHERE s.step IN ('authorize', 'join', 'forward') AND s.outcome = 'ok')`,
		func(scan func(...any) error) error {
			var from string
			err := scan(&from)
			take(from)
			return err
		})
}

// outlivedByItsNode is false if the call's node was killed during the call, which may then never get a record.
func (r *runner) outlivedByItsNode(c *history.LoadCall) bool {
	return !slices.ContainsFunc(r.seen.Faults, func(f history.Fault) bool {
		return f.Kind == string(scenario.Kill) && f.From.After(c.Dialed) && f.From.Before(c.Ended) &&
			slices.ContainsFunc(f.On, func(on string) bool { return on == c.Node || strings.HasPrefix(c.Node, on+"-") })
	})
}
