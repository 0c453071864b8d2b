package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Stays that begin together are admitted by one pipeline, whatever their accounts. It assumes that all of them fit: it inserts
// them, and only then locks the accounts, for one statement that reserves the money and checks the limits. It also reads what each
// account has left, so if a check fails, the stays that do not fit are known without a further round trip.

// limitTerms are the inputs of an account's limits. Its stays in one batch share them.
type limitTerms struct {
	places    int
	extra     store.Service // empty unless it is an extra service
	calledOut bool
	atOnce    int
	aDay      money.Amount
}

// admission is a stay that is to begin.
type admission struct {
	stay         store.Participant
	amount       money.Amount
	terms        limitTerms
	inConference bool
}

func (s *Store) BeginStay(ctx context.Context, p store.Participant, amount money.Amount) error {
	return s.begins(ctx, "begin the stay", admission{stay: p, amount: amount, inConference: true})
}

func (s *Store) BeginCall(ctx context.Context, p store.Participant, amount money.Amount, limits store.CallLimits) error {
	a := admission{stay: p, amount: amount}
	if p.CalledOut {
		a.terms = limitTerms{calledOut: true, atOnce: limits.AtOnce, aDay: limits.ADay}
	}
	return s.begins(ctx, "begin the call", a)
}

func (s *Store) begins(ctx context.Context, what string, a admission) error {
	err := errors.Join(store.ValidateStay(a.stay), store.ValidateReservation(a.amount))
	if err == nil {
		a.stay.LeftAt, a.stay.Cause, a.terms.places = time.Time{}, "", a.stay.Places
		if service := a.stay.Rate.Service; service.Extra() {
			a.terms.extra = service
		}
		err = s.admissions.wait(ctx, a, s.admit)
	}
	return failed(err, "%s of participant %s", what, a.stay.ID)
}

// admit decides the admissions of a batch, and answers each. It may leave some without an answer, for a later batch. After an error,
// those without one may have begun.
func (s *Store) admit(ctx context.Context, batch []*admission, answer func(*admission, error)) error {
	for len(batch) > 0 {
		var decided map[*admission]error
		var fitting []*admission
		err := s.pipelined(ctx, "admission", func(r runner) error {
			p := s.newPipeline()
			openConferencesOf(p, batch)
			found := readAdmissionState(p, batch)
			reserveFirstShares(p, batch)
			err := r.run(ctx, p)
			if !errors.Is(err, errGuard) {
				return err
			}
			if decided, fitting = found.sort(batch); len(fitting) < len(batch) {
				return errSmallerBatch
			}
			return err // another transaction came between the reading and the lock
		})
		if err == nil {
			for _, a := range batch {
				answer(a, nil)
			}
		}
		if !errors.Is(err, errSmallerBatch) {
			return err
		}
		for a, err := range decided {
			answer(a, err)
		}
		batch = fitting
	}
	return nil
}

// errSmallerBatch rolls back a batch in which not all stays fit.
var errSmallerBatch = errors.New("not all stays fit")

// openConferencesOf records the conferences of the stays, which may still be in a journal.
func openConferencesOf(p *pipeline, batch []*admission) {
	opened := map[store.ConferenceID]store.Conference{}
	for _, a := range batch {
		if c := a.stay.Opened; a.inConference && c != nil {
			opened[c.ID] = *c
		}
	}
	sorted := slices.SortedFunc(maps.Values(opened), byRoomAndEpoch)
	raiseEpochs(p, sorted, nil)
	supersede(p, sorted)
	insertConferences(p, inSuccession(sorted, nil))
	// Reopen a conference that was closed because its node seemed lost: only that node admits participants.
	p.each("id", conferencesOf(batch), `UPDATE conference SET ended_at = 0, end_reason = ''
		WHERE id IN (SELECT id FROM v) AND ended_at <> 0 AND end_reason = 'node-failure'
		AND (kind <> 'main' OR epoch >= (SELECT epoch FROM room_epoch WHERE room_epoch.room_id = conference.room_id))`)
}

func conferencesOf(batch []*admission) (rows [][]any) {
	seen := map[store.ConferenceID]bool{}
	for _, a := range batch {
		if id := a.stay.ConferenceID; a.inConference && !seen[id] {
			seen[id], rows = true, append(rows, []any{id})
		}
	}
	return rows
}

const demandColumns = "account_id, amount, stays, places, extra, called_out, at_once, a_day, node, incarnation"

// demandOf sums a batch up by account, in the order of the ids.
func demandOf(batch []*admission) (accounts []store.AccountID, rows [][]any) {
	of := map[store.AccountID][]*admission{}
	for _, a := range batch {
		of[a.stay.AccountID] = append(of[a.stay.AccountID], a)
	}
	accounts = slices.Sorted(maps.Keys(of))
	for _, id := range accounts {
		t, first, sum := of[id][0].terms, &of[id][0].stay, money.Amount(0)
		for _, a := range of[id] {
			sum += a.amount
		}
		rows = append(rows, []any{id, sum, len(of[id]), t.places, t.extra, flag(t.calledOut), t.atOnce, t.aDay,
			first.Ingress.Node, first.Incarnation})
	}
	return accounts, rows
}

// remainders are SQL expressions for what the row "account" has left under the terms of the row v.
type remainders struct{ funds, seats, calls, spend string }

func newRemainders() remainders {
	unlimited, used := fmt.Sprint(math.MaxInt64), usageFor("v.node", "v.incarnation")
	return remainders{
		funds: "CASE WHEN v.extra = '' THEN " + fundsLeft + " ELSE " + fundsLeft + " - " + headroom() + " END",
		seats: "CASE WHEN v.places = 0 THEN " + unlimited + " WHEN v.extra = '' THEN v.places - " + used.seats("TRUE") +
			" ELSE v.places - " + used.extras("v.extra") + " END",
		calls: "CASE WHEN v.called_out = 0 THEN " + unlimited + " ELSE v.at_once - " + used.calls("TRUE") + " END",
		spend: "CASE WHEN v.called_out = 0 THEN " + unlimited + " ELSE v.a_day - " + used.spend("TRUE") + " END",
	}
}

// cover is the condition that the funds of v are left, and so many stays and so much of the daily limit.
func (r remainders) cover(stays, spend string) string {
	return fmt.Sprintf("(v.amount = 0 OR %s >= v.amount AND %s >= %s) AND %s >= %[5]s AND %s >= %[5]s",
		r.funds, r.spend, spend, r.seats, stays, r.calls)
}

// reserveFirstShares inserts the stays and reserves their money, or ends the pipeline with errGuard.
func reserveFirstShares(p *pipeline, batch []*admission) {
	accounts, demand := demandOf(batch)
	left := newRemainders()
	p.requireEach("id", conferencesOf(batch), "EXISTS (SELECT 1 FROM conference WHERE id = v.id AND ended_at = 0)")
	// Before any lock, so that the refused callers of a full account delay nobody.
	p.requireEach(demandColumns, demand, "EXISTS (SELECT 1 FROM account WHERE account.id = v.account_id AND "+left.cover("v.stays", "v.amount")+")")
	var stays [][]any
	for _, a := range batch {
		stays = append(stays, participantRow(a.stay, a.amount))
	}
	insertStays(p, stays)
	lockRows(p, "account", "id", accounts)
	// By now the stays count toward the limits.
	p.expect(demandColumns, demand, `UPDATE account SET reserved = account.reserved + v.amount
		FROM v WHERE account.id = v.account_id AND account.id IN (SELECT account_id FROM v) AND `+left.cover("0", "0"))
}

// admissionState is the database's state for the stays of a batch.
type admissionState struct {
	begun   map[store.ParticipantID]bool
	closed  map[store.ConferenceID]error // nil for an open conference
	left    map[store.AccountID]store.Allowance
	holders map[store.AccountID][]store.LeaseHolder
}

func readAdmissionState(p *pipeline, batch []*admission) admissionState {
	s := admissionState{map[store.ParticipantID]bool{}, map[store.ConferenceID]error{}, map[store.AccountID]store.Allowance{},
		map[store.AccountID][]store.LeaseHolder{}}
	var stays []store.ParticipantID
	for _, a := range batch {
		stays = append(stays, a.stay.ID)
	}
	queryAmong(p, func(r scanner) error {
		id, err := scanValue[store.ParticipantID](r)
		s.begun[id] = true
		return err
	}, "SELECT id FROM participant WHERE id", stays)
	p.queryEach(func(r scanner) error {
		var id store.ConferenceID
		var ended int64
		var reason string
		err := r.Scan(&id, &ended, &reason)
		s.closed[id] = closedBy(ended != 0, reason)
		return err
	}, "id", conferencesOf(batch), "SELECT id, ended_at, end_reason FROM conference WHERE id IN (SELECT id FROM v)")
	accounts, demand := demandOf(batch)
	left := newRemainders()
	p.queryEach(func(r scanner) error {
		var id store.AccountID
		var a store.Allowance
		err := r.Scan(&id, &a.Money, &a.Seats, &a.Calls, &a.Spend)
		s.left[id] = a
		return err
	}, demandColumns, demand,
		fmt.Sprintf("SELECT account.id, %s, %s, %s, %s FROM v JOIN account ON account.id = v.account_id",
			left.funds, left.seats, left.calls, left.spend))
	readHolders(p, accounts, s.holders)
	return s
}

// closedBy returns why a conference takes no stays, or nil.
func closedBy(ended bool, reason string) error {
	switch {
	case !ended:
		return nil
	case slices.Contains([]string{"superseded", "drain", "moved", "node-failure"}, reason): // its focus may not know yet
		return store.ErrStaleEpoch
	}
	return store.ErrClosed
}

// sort returns the answers to the admissions that need no write, and those that fit together. One that fits only by itself is in
// neither: its refusal would rest on stays that may never begin.
func (s admissionState) sort(batch []*admission) (decided map[*admission]error, fitting []*admission) {
	decided, rest := map[*admission]error{}, maps.Clone(s.left)
	for _, a := range batch {
		account := a.stay.AccountID
		switch left, refusal := rest[account], s.refusal(a); {
		case s.begun[a.stay.ID]:
			decided[a] = nil
		case refusal != nil:
			decided[a] = refusal
		case a.shortage(left) == nil:
			rest[account] = left.Plus(store.Allowance{Money: -a.amount, Seats: -1, Calls: -1, Spend: -a.amount})
			fitting = append(fitting, a)
		}
	}
	return decided, fitting
}

func (s admissionState) refusal(a *admission) error {
	left, exists := s.left[a.stay.AccountID]
	closed, known := s.closed[a.stay.ConferenceID]
	switch {
	case !exists:
		return store.ErrNotFound
	case a.inConference && !known:
		return fmt.Errorf("conference %s: %w", a.stay.ConferenceID, store.ErrNotFound)
	case a.inConference && closed != nil:
		return fmt.Errorf("conference %s: %w", a.stay.ConferenceID, closed)
	}
	short := a.shortage(left)
	switch {
	case short == nil:
		return nil
	case a.terms.extra != "" && short.Reason == store.ErrAccountFull: // no Shortage, because recalling leases would not help
		return fmt.Errorf("%w for %s", store.ErrAccountFull, a.terms.extra)
	}
	short.Holders = s.holders[a.stay.AccountID]
	return short
}

// shortage returns nil if the stay fits into what is left.
func (a *admission) shortage(left store.Allowance) *store.Shortage {
	switch {
	case a.amount > 0 && left.Money < a.amount:
		return &store.Shortage{Reason: store.ErrInsufficientFunds, Available: left.Money}
	case left.Calls < 1:
		return &store.Shortage{Reason: store.ErrCallsAtOnce}
	case a.amount > 0 && left.Spend < a.amount:
		return &store.Shortage{Reason: store.ErrCallsADay, Available: left.Spend}
	case left.Seats < 1:
		return &store.Shortage{Reason: store.ErrAccountFull}
	}
	return nil
}
