package sqlstore

import (
	"cmp"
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
//
// A CockroachDB member goes to the primary region for each statement, so their number matters as much as that of the round trips.

// admissionStatements is how many an admission has if it also records its conference. The conference's later admissions have four.
const admissionStatements = 7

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
			found, err := s.tryAdmission(ctx, r, batch)
			if !errors.Is(err, errGuard) {
				return err
			}
			if decided, fitting = found.sort(batch); len(fitting) < len(batch) {
				return errSmallerBatch
			}
			return err // another transaction came between the reading and the lock
		})
		if err == nil {
			s.recorded.add(batch)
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

// tryAdmission admits the whole batch, or returns errGuard and the state that it has found. The first attempt assumes that the
// conferences of earlier admissions are still open.
func (s *Store) tryAdmission(ctx context.Context, r runner, batch []*admission) (admissionState, error) {
	run := func(p *pipeline) (admissionState, error) {
		d := demandOf(batch)
		found := readAdmissionState(p, d)
		reserveFirstShares(p, d)
		return found, r.run(ctx, p)
	}
	p := s.newPipeline()
	recordConferences(p, slices.DeleteFunc(slices.Clone(batch), s.recorded.has))
	found, err := run(p)
	if !errors.Is(err, errGuard) || !slices.ContainsFunc(batch, found.lostConferenceOf) {
		return found, err
	}
	p = s.newPipeline()
	recordConferences(p, batch)
	reopenConferences(p, batch)
	return run(p)
}

// demand is a batch with the sums of its accounts.
type demand struct {
	batch    []*admission
	accounts []store.AccountID // sorted
	first    map[store.AccountID]*admission
	stays    map[store.AccountID]int
	total    map[store.AccountID]money.Amount
}

func demandOf(batch []*admission) demand {
	d := demand{batch: batch,
		first: map[store.AccountID]*admission{}, stays: map[store.AccountID]int{}, total: map[store.AccountID]money.Amount{}}
	for _, a := range batch {
		id := a.stay.AccountID
		d.first[id] = cmp.Or(d.first[id], a)
		d.stays[id]++
		d.total[id] += a.amount
	}
	d.accounts = slices.Sorted(maps.Keys(d.first))
	return d
}

// termsColumns are the part of a row of v that the limits need, besides account_id, ingress_node and incarnation. Only the row of an
// account's first stay has the account's total and stays, so that its limits are computed once.
const termsColumns = "total, stays, places, extra, outbound, at_once, a_day, in_conference"

func (d demand) terms(a *admission) []any {
	id, t := a.stay.AccountID, a.terms
	total, stays := money.Amount(0), 0
	if d.first[id] == a {
		total, stays = d.total[id], d.stays[id]
	}
	return []any{total, stays, t.places, t.extra, flag(t.calledOut), t.atOnce, t.aDay, flag(a.inConference)}
}

// applicantColumns are termsColumns with the keys of a stay.
const applicantColumns = "id, conference_id, account_id, customer_id, currency, ingress_node, incarnation, " + termsColumns

func (d demand) applicant(a *admission) []any {
	p := &a.stay
	return append([]any{p.ID, p.ConferenceID, p.AccountID, p.CustomerID, p.Currency, p.Ingress.Node, p.Incarnation}, d.terms(a)...)
}

// isAccountOfStay does the work of the foreign key that CockroachDB lacks (accountkeys.go).
const isAccountOfStay = "account.id = v.account_id AND account.customer_id = v.customer_id AND account.currency = v.currency"

// remainders are SQL expressions for what the row "account" has left under the terms of the row v.
type remainders struct{ funds, seats, calls, spend string }

func newRemainders() remainders {
	unlimited, used := fmt.Sprint(math.MaxInt64), usageFor("v.ingress_node", "v.incarnation")
	return remainders{
		funds: "CASE WHEN v.extra = '' THEN " + fundsLeft + " ELSE " + fundsLeft + " - " + headroom() + " END",
		seats: "CASE WHEN v.places = 0 THEN " + unlimited + " WHEN v.extra = '' THEN v.places - " + used.seats("TRUE") +
			" ELSE v.places - " + used.extras("v.extra") + " END",
		calls: "CASE WHEN v.outbound = 0 THEN " + unlimited + " ELSE v.at_once - " + used.calls("TRUE") + " END",
		spend: "CASE WHEN v.outbound = 0 THEN " + unlimited + " ELSE v.a_day - " + used.spend("TRUE") + " END",
	}
}

// cover is the condition that the funds of v are left, and so many stays and so much of the daily limit.
func (r remainders) cover(stays, spend string) string {
	return fmt.Sprintf("(v.total = 0 OR %s >= v.total AND %s >= %s) AND %s >= %[5]s AND %s >= %[5]s",
		r.funds, r.spend, spend, r.seats, stays, r.calls)
}

// reserveFirstShares inserts the stays and reserves their money, or ends the pipeline with errGuard.
func reserveFirstShares(p *pipeline, d demand) {
	left := newRemainders()
	var stays, accounts [][]any
	for _, a := range d.batch {
		stays = append(stays, append(participantRow(a.stay, a.amount), d.terms(a)...))
	}
	for _, id := range d.accounts {
		accounts = append(accounts, d.applicant(d.first[id]))
	}
	// The limits are checked before any lock too, so that the refused callers of a full account delay nobody.
	p.expect(stayColumns+", "+termsColumns, stays, "INSERT INTO participant ("+stayColumns+") SELECT "+stayColumns+` FROM v
		WHERE (v.in_conference = 0 OR EXISTS (SELECT 1 FROM conference WHERE conference.id = v.conference_id AND ended_at = 0))
		AND EXISTS (SELECT 1 FROM account WHERE `+isAccountOfStay+" AND (v.stays = 0 OR "+left.cover("v.stays", "v.total")+`))
		ON CONFLICT (id) DO NOTHING`)
	lockRows(p, "account", "id", d.accounts)
	// By now the stays count toward the limits.
	p.expect(applicantColumns, accounts, `UPDATE account SET reserved = account.reserved + v.total
		FROM v WHERE account.id = v.account_id AND account.id IN (SELECT account_id FROM v) AND `+left.cover("0", "0"))
}
