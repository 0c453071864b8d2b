package sqlstore

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	// admissionsAtOnce batches are under way together, so that a locked account does not hold up the others.
	admissionsAtOnce = 4
	// mostAdmissions are in one batch.
	mostAdmissions = 256
)

// admissionQueue gathers admissions into batches, as a group commit does. It has no goroutine: one of the waiting callers sends each
// batch. So its length is that of the calls being set up. An account is in one batch at a time. The zero value is ready.
type admissionQueue struct {
	mu       sync.Mutex
	waiting  []*applicant // oldest first, including those in a batch
	busy     map[store.AccountID]bool
	underWay int
	changed  chan struct{} // closed after each answer and batch; nil: nobody waits
}

type applicant struct {
	admission
	sent     bool // the database may have carried it out
	alone    bool // its batch has failed, so it shares the next with no other account
	answered bool
	err      error
}

// decider is Store.admit.
type decider func(ctx context.Context, batch []*admission, answer func(*admission, error)) error

// wait returns the answer to an admission. The error wraps store.ErrNotAsked if ctx is done before it was sent.
func (q *admissionQueue) wait(ctx context.Context, a admission, decide decider) error {
	me := &applicant{admission: a}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting = append(q.waiting, me)
	defer func() { q.waiting = slices.DeleteFunc(q.waiting, func(other *applicant) bool { return other == me }) }()
	for !me.answered && ctx.Err() == nil {
		if batch := q.next(me); len(batch) > 0 {
			q.send(ctx, batch, decide)
		} else {
			q.sleep(ctx)
		}
	}
	switch {
	case me.answered:
		return me.err
	case me.sent:
		return ctx.Err()
	}
	return fmt.Errorf("%w: %w", store.ErrNotAsked, ctx.Err())
}

// next makes the batch that an applicant is to send; it is empty if that must wait. The lock is held.
func (q *admissionQueue) next(sender *applicant) (batch []*applicant) {
	own := sender.stay.AccountID
	if q.underWay == admissionsAtOnce || q.busy[own] {
		return nil
	}
	taken := map[store.AccountID]limitTerms{own: sender.terms}
	for _, a := range q.waiting {
		account := a.stay.AccountID
		if a.answered || q.busy[account] || account != own && (a.alone || sender.alone) {
			continue
		}
		if t, known := taken[account]; known && t != a.terms {
			continue
		}
		taken[account], batch = a.terms, append(batch, a)
		if len(batch) == mostAdmissions {
			break
		}
	}
	return batch
}

// send has a batch decided. The lock is held, but not meanwhile.
func (q *admissionQueue) send(ctx context.Context, batch []*applicant, decide decider) {
	applicants, accounts := map[*admission]*applicant{}, map[store.AccountID]bool{}
	var admissions []*admission
	q.underWay++
	if q.busy == nil {
		q.busy = map[store.AccountID]bool{}
	}
	for _, a := range batch {
		a.sent, applicants[&a.admission], admissions = true, a, append(admissions, &a.admission)
		accounts[a.stay.AccountID], q.busy[a.stay.AccountID] = true, true
	}
	// One of several accounts may be locked for long. The others need time for another attempt.
	if deadline, bounded := ctx.Deadline(); bounded && len(accounts) > 1 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	defer func() {
		for account := range accounts {
			delete(q.busy, account)
		}
		q.underWay--
		q.wake()
	}()
	var err error
	q.unlocked(func() {
		err = decide(ctx, admissions, func(a *admission, err error) {
			q.mu.Lock()
			defer q.mu.Unlock()
			applicants[a].answered, applicants[a].err = true, err
			q.wake()
		})
	})
	for _, a := range batch {
		switch {
		case err == nil || a.answered:
		case len(accounts) > 1:
			a.alone = true
		case ctx.Err() == nil: // otherwise only the sender's time is up
			a.answered, a.err = true, err
		}
	}
}

// sleep waits for a change, or until ctx is done. The lock is held, but not meanwhile.
func (q *admissionQueue) sleep(ctx context.Context) {
	if q.changed == nil {
		q.changed = make(chan struct{})
	}
	changed := q.changed
	q.unlocked(func() {
		select {
		case <-changed:
		case <-ctx.Done():
		}
	})
}

func (q *admissionQueue) wake() {
	if q.changed != nil {
		close(q.changed)
		q.changed = nil
	}
}

func (q *admissionQueue) unlocked(f func()) {
	q.mu.Unlock()
	defer q.mu.Lock()
	f()
}
