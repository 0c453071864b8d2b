package sqlstore

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Extending a reservation is one pipeline, so it takes one round trip, also when it is refused. As in an admission, the account is
// locked last, and the statement that reserves repeats the checks.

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

func (v *verdict) refuse(condition string, refusal error) {
	v.checks = append(v.checks, check{condition: condition, refusal: refusal})
}

func (v *verdict) lack(condition string, refusal error, available string) {
	v.checks = append(v.checks, check{condition, refusal, available})
}

// decide adds the verdict to a pipeline, which ends there unless no check applies. holds is the condition that none applies. explain
// turns the pipeline's error into the refusal.
func (v *verdict) decide(p *pipeline) (holds string, explain func(error) error) {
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
	return first + " = 0", func(err error) error {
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

func (s *Store) ExtendReservation(ctx context.Context, id store.ParticipantID, total money.Amount) error {
	return s.extend(ctx, id, total, heldConferencing)
}

func (s *Store) ExtendCalledStay(ctx context.Context, id store.ParticipantID, total, conferencing money.Amount) error {
	if conferencing < 0 || conferencing > total {
		return fmt.Errorf("extend a reservation: %w share for conferencing: %s is not part of %s", store.ErrInvalid, conferencing, total)
	}
	return s.extend(ctx, id, total, fmt.Sprint(int64(conferencing)))
}

// The reservation of the stay $1: in total, and for conferencing.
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
			used := usageFor("(SELECT stay.ingress_node FROM participant AS stay WHERE stay.id = $1)",
				"(SELECT stay.incarnation FROM participant AS stay WHERE stay.id = $1)")
			most := "account.calls_a_day - " + used.spend("TRUE") + " + " + held + " - " + heldConferencing + " + " + conferencing
			v.lack(called+" AND "+most+" < $2", store.ErrCallsADay, most)
		}
		lockRows(w, "participant", "id", []store.ParticipantID{id})
		holds, explain := v.decide(w)
		w.lock("SELECT 1 FROM account WHERE "+v.account, id)
		w.add(statement{text: "UPDATE account SET reserved = reserved - " + held + " + $2 WHERE " + v.account + " AND " + holds,
			args: []any{id, total}, rows: 1})
		w.exec("UPDATE participant SET reserved = $2, reserved_conferencing = "+conferencing+" WHERE id = $1", id, total)
		return explain(r.run(ctx, w))
	})
}

func (s *Store) CallSpending(ctx context.Context, id store.AccountID) (money.Amount, error) {
	return find(ctx, s, "call spending of account "+string(id), scanValue[money.Amount],
		"SELECT "+totalUsage.spend("TRUE")+" FROM account WHERE id = $1", id)
}
