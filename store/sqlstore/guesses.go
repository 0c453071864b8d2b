package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// guess is a customer's choice of a code that another customer has.
type guess struct {
	scope store.Scope
	room  store.Room
	code  string
	at    time.Time
}

// ChooseCodes counts guesses in a separate transaction that commits even on refusal, because a failed write of the room is rolled back.
func (s *Store) ChooseCodes(ctx context.Context, sc store.Scope, r store.Room, at time.Time) error {
	if sc.CustomerID == "" {
		return nil
	}
	var refused error
	var guesses []guess
	err := s.transact(ctx, fmt.Sprintf("choose codes for room %q", r.Name), func(q tx) (err error) {
		d := newDraft(s.within(q))
		refused, err = d.evaluate(ctx, func(d *draft) error { return d.ChooseCodes(ctx, sc, r, at) })
		guesses = d.guesses
		if err != nil || len(guesses) == 0 {
			return err
		}
		return q.run(ctx, guesses[0].count(s.newPipeline()))
	})
	if err == nil && len(guesses) > 0 && s.origin != nil { // a guess counts whether or not its stage is committed
		err = s.origin.transact(ctx, "count a guess", func(q tx) error { return q.run(ctx, guesses[0].count(s.origin.newPipeline())) })
	}
	return cmp.Or(err, refused)
}

// count adds the statements that record a guess to a pipeline.
func (g guess) count(p *pipeline) *pipeline {
	customer := guesser(g.scope, g.room)
	p.exec("DELETE FROM code_guess WHERE customer_id = $1 AND at <= $2", customer, micros(g.at.Add(-store.GuessTime)))
	// To ask for the same code again teaches nothing, and does not count.
	p.insert("code_guess", "customer_id, code_space, code, at", "ON CONFLICT (customer_id, code_space, code) DO NOTHING",
		[][]any{{customer, g.room.CodeSpace, g.code, micros(g.at)}})
	return p
}

// guesser is the customer whose guesses a choice of codes counts to. For a reseller it is the room's.
func guesser(sc store.Scope, r store.Room) store.CustomerID {
	return cmp.Or(sc.Customer(), r.CustomerID)
}

// countGuesses counts the guesses of the last pass. After an error the customer must not be told what the draft found.
func (d *draft) countGuesses(ctx context.Context) error {
	for _, g := range d.guesses {
		if err := d.store.ChooseCodes(ctx, g.scope, g.room, g.at); err != nil && !errors.Is(err, store.ErrConflict) {
			return err
		}
	}
	return nil
}

func (d *draft) ChooseCodes(_ context.Context, sc store.Scope, r store.Room, at time.Time) error {
	if sc.CustomerID == "" {
		return nil
	}
	code, err := d.codes.choose(d.memo, guesser(sc, r), r, at)
	if code != "" {
		d.guesses = append(d.guesses, guess{sc, r, code, at})
	}
	return failed(err, "choose codes for room %q", r.Name)
}

// choose returns an error if the customer may not have the codes, and the code that counts as a guess. It checks all codes before
// reporting another customer's, so that timing reveals nothing.
func (c *codeDraft) choose(m *memo, customer store.CustomerID, r store.Room, at time.Time) (guessed string, refused error) {
	strange := false
	for _, code := range namedCodes(r) {
		holder, taken := c.rows.get(key{r.CodeSpace, code.code})
		switch {
		case holder.room == r.ID:
			continue
		case holder.customer == customer:
			return "", codeTaken(code.name, r.CodeSpace)
		}
		strange = true
		if taken && guessed == "" {
			guessed, refused = code.code, codeTaken(code.name, r.CodeSpace)
		}
	}
	if !strange {
		return "", nil
	}
	if until := guessedUntil(m, customer, r.CodeSpace, at); !until.IsZero() {
		return "", fmt.Errorf("%w until %s: within a day, %d codes that you chose belonged to other customers; leave the code out, "+
			"or write random",
			store.ErrRandomOnly, until.Format(time.RFC3339), store.MaxGuesses)
	}
	return guessed, refused
}

// guessedUntil returns when the customer may choose codes again in a code space; zero: now. A private code space is never restricted.
func guessedUntil(m *memo, c store.CustomerID, space string, at time.Time) time.Time {
	// The time is no argument: each pass has another, and would miss the memo.
	times := recall(m, scanValue[int64], "SELECT at FROM code_guess WHERE customer_id = $1 ORDER BY at", c)
	for len(times) > 0 && times[0] <= micros(at.Add(-store.GuessTime)) {
		times = times[1:]
	}
	if len(times) < store.MaxGuesses {
		return time.Time{}
	}
	shared := recall(m, scanValue[int64], `SELECT 1 FROM access_number WHERE code_space = $2
		AND (customer_id IS NULL OR customer_id <> $1) AND (room_id IS NULL OR NOT (`+entersOwn+`)) LIMIT 1`, c, space)
	if len(shared) == 0 {
		return time.Time{}
	}
	return time.UnixMicro(times[0]).UTC().Add(store.GuessTime + time.Second).Truncate(time.Second)
}
