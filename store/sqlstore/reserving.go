package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// A reservation is one pipeline: it locks the account, decides, and writes. So it takes one round trip, also when it is
// refused, and a hundred callers of one account who come at once wait for one another for milliseconds.

// verdict is a decision in SQL about the row "account": the first of its checks that applies refuses.
type verdict struct {
	account string // the condition that selects the row
	args    []any  // of all expressions
	checks  []check
}

// check refuses if its condition holds.
type check struct {
	condition string
	refusal   error  // nil: there is nothing to do, as for a repetition
	available string // for a store.Shortage; empty: the refusal is none
}

// arg returns a value's parameter.
func (v *verdict) arg(value any) string {
	v.args = append(v.args, value)
	return fmt.Sprint("$", len(v.args))
}

func (v *verdict) refuse(condition string, refusal error) {
	v.checks = append(v.checks, check{condition: condition, refusal: refusal})
}

func (v *verdict) lack(condition string, refusal error, available string) {
	v.checks = append(v.checks, check{condition, refusal, available})
}

// decide adds the verdict to a pipeline, which ends there unless no check applies. explain turns the pipeline's error
// into the refusal.
func (v *verdict) decide(p *pipeline) (explain func(error) error) {
	first, available := "CASE", "CASE"
	for i, c := range v.checks {
		first += fmt.Sprintf(" WHEN %s THEN %d", c.condition, i+1)
		if c.available != "" {
			available += " WHEN " + c.condition + " THEN " + c.available
		}
	}
	first, available = first+" ELSE 0 END", available+" ELSE 0 END"
	applies, short := -1, &store.Shortage{}
	p.query(func(r scanner) error { return r.Scan(&applies, &short.Available) },
		"SELECT "+first+", "+available+" FROM account WHERE "+v.account, v.args...)
	p.query(func(r scanner) error {
		var h store.LeaseHolder
		err := r.Scan(&h.Site, &h.Node, &h.Incarnation)
		short.Holders = append(short.Holders, h)
		return err
	}, "SELECT site, node, incarnation FROM lease JOIN account ON account.id = lease.account_id WHERE "+leaseHeld+" AND "+v.account, v.args[0])
	p.require("(SELECT "+first+" FROM account WHERE "+v.account+") = 0", v.args...)
	return func(err error) error {
		switch {
		case !errors.Is(err, errGuard) || applies == 0:
			return err
		case applies < 0:
			return store.ErrNotFound
		}
		c := v.checks[applies-1]
		if c.available == "" {
			return c.refusal
		}
		short.Reason = c.refusal
		return short
	}
}

func (s *Store) BeginStay(ctx context.Context, p store.Participant, amount money.Amount) error {
	return s.admit(ctx, "begin the stay of participant "+string(p.ID), p, amount, func(w *pipeline, v *verdict) {
		if p.Opened != nil {
			opened := []store.Conference{*p.Opened}
			raiseEpochs(w, opened, nil)
			supersede(w, opened)
			insertConferences(w, opened)
		}
		// One that was closed because its node seemed lost goes on, for only that node lets somebody in.
		w.exec(`UPDATE conference SET ended_at = 0, end_reason = '' WHERE id = $1 AND ended_at <> 0 AND end_reason = 'node-failure'
			AND (kind <> 'main' OR epoch >= (SELECT epoch FROM room_epoch WHERE room_epoch.room_id = conference.room_id))`, p.ConferenceID)
		is := "EXISTS (SELECT 1 FROM conference WHERE id = " + v.arg(p.ConferenceID)
		about := func(err error) error { return fmt.Errorf("conference %s: %w", p.ConferenceID, err) }
		v.refuse("NOT "+is+")", about(store.ErrNotFound))
		// One that was replaced takes no stays, though its focus may not know yet.
		v.refuse(is+" AND ended_at <> 0 AND end_reason IN ('superseded', 'drain', 'moved', 'node-failure'))", about(store.ErrStaleEpoch))
		v.refuse(is+" AND ended_at <> 0)", about(store.ErrClosed))
		v.lack(fmt.Sprintf("%d > 0 AND %s < %[1]d", int64(amount), fundsLeft), store.ErrInsufficientFunds, fundsLeft)
	})
}

func (s *Store) BeginCall(ctx context.Context, p store.Participant, amount money.Amount, limits store.CallLimits) error {
	return s.admit(ctx, "begin the call of participant "+string(p.ID), p, amount, func(_ *pipeline, v *verdict) {
		funds := fundsLeft
		if p.Rate.Service.Extra() {
			funds += " - " + headroom()
		}
		v.lack(fmt.Sprintf("%d > 0 AND %s < %[1]d", int64(amount), funds), store.ErrInsufficientFunds, funds)
		if p.CalledOut {
			v.lack(callsTaken("TRUE")+" >= "+v.arg(limits.AtOnce), store.ErrCallsAtOnce, "0")
			left := fmt.Sprintf("%d - %s", int64(limits.ADay), spendTaken("TRUE"))
			v.lack(fmt.Sprintf("%d > 0 AND %s < %[1]d", int64(amount), left), store.ErrCallsADay, left)
		}
	})
}

// admit adds a stay and reserves its money. prepare adds the checks of its kind, and what they need before.
func (s *Store) admit(ctx context.Context, what string, p store.Participant, amount money.Amount, prepare func(*pipeline, *verdict)) error {
	if err := errors.Join(p.Validate(), store.ValidateReservation(amount)); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	p.LeftAt, p.Cause = time.Time{}, ""
	return s.pipelined(ctx, what, func(r runner) error {
		w := s.newPipeline()
		var v verdict
		v.account = "account.id = " + v.arg(p.AccountID)
		v.refuse("EXISTS (SELECT 1 FROM participant WHERE id = "+v.arg(p.ID)+")", nil)
		prepare(w, &v)
		switch service := p.Rate.Service; {
		case p.Places > 0 && service.Extra(): // no Shortage, because recalling leases would not help
			v.refuse(extrasTaken(v.arg(service))+" >= "+v.arg(p.Places), fmt.Errorf("%w for %s", store.ErrAccountFull, service))
		case p.Places > 0:
			v.lack(seatsTaken("TRUE")+" >= "+v.arg(p.Places), store.ErrAccountFull, "0")
		}
		lockRows(w, "account", "id", []store.AccountID{p.AccountID})
		explain := v.decide(w)
		const columns = participantColumns + ", reserved"
		w.expect(columns, [][]any{participantRow(p, amount)},
			"INSERT INTO participant ("+columns+") SELECT * FROM v WHERE TRUE ON CONFLICT (id) DO NOTHING")
		w.exec("UPDATE account SET reserved = reserved + $1 WHERE id = $2", amount, p.AccountID)
		return explain(r.run(ctx, w))
	})
}

func (s *Store) ExtendReservation(ctx context.Context, id store.ParticipantID, total money.Amount) error {
	return s.extend(ctx, id, total, heldConferencing)
}

func (s *Store) ExtendCalledStay(ctx context.Context, id store.ParticipantID, total, conferencing money.Amount) error {
	if conferencing < 0 || conferencing > total {
		return fmt.Errorf("extend a reservation: %w share for conferencing: %s is not part of %s", store.ErrInvalid, conferencing, total)
	}
	return s.extend(ctx, id, total, fmt.Sprint(int64(conferencing)))
}

// What the stay $1 has reserved: in all, and for conferencing.
const (
	held             = "(SELECT stay.reserved FROM participant AS stay WHERE stay.id = $1)"
	heldConferencing = "(SELECT stay.reserved_conferencing FROM participant AS stay WHERE stay.id = $1)"
)

// extend raises a reservation. conferencing is an SQL expression for the part of total that the daily limit leaves out.
func (s *Store) extend(ctx context.Context, id store.ParticipantID, total money.Amount, conferencing string) error {
	if err := store.ValidateReservation(total); err != nil {
		return fmt.Errorf("extend a reservation: %w", err)
	}
	return s.pipelined(ctx, "extend the reservation of participant "+string(id), func(r runner) error {
		w := s.newPipeline()
		v := verdict{account: "account.id = (SELECT participant.account_id FROM participant WHERE participant.id = $1)", args: []any{id, total}}
		v.refuse("EXISTS (SELECT 1 FROM participant WHERE id = $1 AND left_at <> 0)", store.ErrClosed)
		v.refuse(held+" >= $2", nil)
		const extra = "EXISTS (SELECT 1 FROM participant WHERE id = $1 AND " + isExtra + ")"
		funds := fundsLeft + " + " + held + " - CASE WHEN " + extra + " THEN " + headroom() + " ELSE 0 END"
		v.lack(funds+" < $2", store.ErrInsufficientFunds, funds)
		if !fault.Planted(fault.DailyLimitUnchecked) {
			const called = "EXISTS (SELECT 1 FROM participant WHERE id = $1 AND called_out = 1)"
			most := "account.calls_a_day - " + spendTaken("TRUE") + " + " + held + " - " + heldConferencing + " + " + conferencing
			v.lack(called+" AND "+most+" < $2", store.ErrCallsADay, most)
		}
		lockRows(w, "participant", "id", []store.ParticipantID{id})
		w.lock("SELECT 1 FROM account WHERE "+v.account, id)
		explain := v.decide(w)
		w.exec("UPDATE account SET reserved = reserved - "+held+" + $2 WHERE "+v.account, id, total)
		w.exec("UPDATE participant SET reserved = $2, reserved_conferencing = "+conferencing+" WHERE id = $1", id, total)
		return explain(r.run(ctx, w))
	})
}

func (s *Store) CallSpending(ctx context.Context, id store.AccountID) (money.Amount, error) {
	return find(ctx, s, "call spending of account "+string(id), func(r scanner) (spent money.Amount, err error) {
		err = r.Scan(&spent)
		return spent, err
	}, "SELECT "+spendTaken("TRUE")+" FROM account WHERE id = $1", id)
}
