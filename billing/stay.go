package billing

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"

	"github.com/conclave-voice/conclave/internal/fault"
)

// extendTime bounds one attempt to reserve more. Tick takes no longer, and failures back off, so that a hanging store does not block a
// call's DTMF handling.
const extendTime = 2 * time.Second

// Stay is a billed session that has been authorized and is active. One goroutine uses it, and ends it once, by Settle, Void or Withdraw.
type Stay struct {
	Participant store.Participant
	Account     store.Account
	RoomName    string
	service     *Service
	meter       *Meter
	known       money.Amount // confirmed by the store
	refusal     error        // set if the store refused the last extension
	siteAnswer  *siteAnswer  // the last one, in an outage
	scores      *scores      // for the record; nil until the stay ends
	offline     bool         // it has exceeded its reservation in the store
	closed      bool         // settled elsewhere, because this node was declared lost
	lack        error        // why the last extension was refused; nil: it was not
	half        bool         // it is one of two calls that end together
	unpaid      bool         // the store knows nothing of it: see Service.Unpaid
	copied      standbyCopy

	// The sessions at an external billing system.
	callStarted bool      // this node has sent the call's Start record
	granted     granted   // for the time in a conference
	callGrant   granted   // for the call
	updated     time.Time // of the last Start or interim record; zero: none is due
	provisional bool      // see MarkProvisional
}

// MaxDuration returns the duration that the current reservation pays for.
func (s *Stay) MaxDuration() time.Duration { return s.meter.Covered() }

// Unpaid reports whether the stay is one of Service.Unpaid.
func (s *Stay) Unpaid() bool { return s.unpaid }

// Reserved returns the stay's current reservation.
func (s *Stay) Reserved() money.Amount { return s.meter.Reserved() }

// Deadline returns the time at which Tick may have work to do.
func (s *Stay) Deadline() time.Time {
	at := s.meter.Deadline()
	if at.IsZero() || s.updated.IsZero() {
		return at
	}
	if update := s.nextUpdate(); update.Before(at) {
		return update
	}
	return at
}

// Tick keeps the stay within its funds, and returns the action for the call: Warn, End or Nothing. It queries the database when a
// share must be renewed, with a timeout of 2 s for each query.
func (s *Stay) Tick(ctx context.Context, now time.Time) Action {
	s.update(now)
	var err error
	for {
		a := s.meter.Next(now)
		if a.Kind != Extend {
			s.copied.update(s, now)
			s.countOffline(now)
			if a.Kind == End && errors.Is(s.lack, store.ErrCallsADay) {
				s.service.alarm(ctx, s.Account, calledNumber(s.Participant), store.ErrCallsADay)
			}
			return a
		}
		if !beyond(err, a.Total) {
			err = s.extend(ctx, s.Participant, a.Total)
		}
		if errors.Is(err, store.ErrClosed) {
			err = s.extendClosed(ctx, a)
		}
		switch {
		case err == nil:
			s.extended(a.Total)
		case errors.Is(err, ErrBlocked):
			s.lack = err
			s.meter.Refused(now)
		case noMoney(err):
			s.refusal, s.lack = err, err
			s.meter.Refused(now)
		default:
			s.service.logger.Warn("failed to extend a reservation", "participant", s.Participant.ID, "error", err)
			s.failed(ctx, a, now)
		}
	}
}

// Thawed tells the stay that its node was stalled. If its reservation has run out meanwhile, it requests more before it ends.
func (s *Stay) Thawed(now time.Time) {
	if m := s.meter; !m.endInSight() && !now.Before(m.Limit()) {
		m.Resumed(m.start, now)
	}
}

// Lack returns why Tick warns or ends the stay, unless it is for lack of funds: store.ErrCallsADay, ErrBlocked or ErrOutage.
func (s *Stay) Lack() error {
	if errors.Is(s.lack, store.ErrInsufficientFunds) {
		return nil
	}
	return s.lack
}

// extendClosed continues a stay that was settled because its node seemed lost. Its provisional record is corrected when it ends. Nothing
// can be reserved until then, so the account's funds are checked each time.
func (s *Stay) extendClosed(ctx context.Context, a Action) error {
	ctx, cancel := context.WithTimeout(ctx, extendTime)
	defer cancel()
	account, err := s.service.store.Account(ctx, store.Scope{}, s.Account.ID)
	if err != nil {
		return err
	}
	if !s.closed {
		s.closed = true
		s.service.logger.Warn("stay is still active although it was settled on this node's behalf; its xDR will be corrected",
			"participant", s.Participant.ID, "account", account.ID)
	}
	charged, spent, err := s.charged(ctx)
	switch {
	case err != nil:
		return err
	case account.Funds() < a.Total-charged:
		return store.ErrInsufficientFunds
	case !s.Participant.CalledOut:
		return nil
	}
	left, err := s.service.dailyLeft(ctx, account)
	if err == nil && left < spendOf(s.Participant, a.Total)-spent {
		return store.ErrCallsADay
	}
	return err
}

// charged returns the settled amount of the stay and its voice call. spent is the part for an outbound call.
func (s *Stay) charged(ctx context.Context) (sum, spent money.Amount, err error) {
	for _, id := range []store.ParticipantID{s.Participant.ID, s.Participant.Leg.ID} {
		if id == "" {
			continue
		}
		x, err := s.service.store.XDR(ctx, store.Scope{}, id)
		if errors.Is(err, store.ErrNotFound) {
			continue // it was settled before it had a voice call
		}
		if err != nil {
			return 0, 0, err
		}
		sum += x.Amount
		if x.Service == store.ServiceOutgoing {
			spent += x.Amount
		}
	}
	return sum, spent, nil
}

// extended: the store has reserved total, or has closed the stay, and the money is there.
func (s *Stay) extended(total money.Amount) {
	s.meter.Extended(total)
	s.known, s.refusal, s.lack = total, nil, nil
	if s.service.credit != nil {
		s.service.credit.reserved(s.Participant.ID)
	}
}

// failed handles an unavailable store: the offline credit decides, if there is one.
func (s *Stay) failed(ctx context.Context, a Action, now time.Time) {
	if s.service.journal == nil {
		s.lack = ErrOutage
		s.meter.Failed(now)
		return
	}
	if s.lack = s.extendOffline(ctx, s.Participant, a.Total); s.lack != nil {
		s.meter.Refused(now)
	}
}

// extend reserves total for the stay to continue as p, from a lease or at the store.
func (s *Stay) extend(ctx context.Context, p store.Participant, total money.Amount) (err error) {
	r := reservation{stay: s.holding(p, total), total: total, known: s.known, account: s.currentAccount(ctx)}
	if r.account.Blocked && total > s.known && !fault.Planted(fault.BlockRenewed) {
		return ErrBlocked
	}
	r.spend = max(spendOf(p, total)-spendOf(s.Participant, s.known), 0)
	if !s.fromLease(ctx, r) {
		err = s.service.atStore(ctx, s.Account.ID, func() error {
			ctx, cancel := context.WithTimeout(ctx, extendTime)
			defer cancel()
			if conferencing := r.stay.ReservedConferencing; conferencing > 0 {
				return s.service.store.ExtendCalledStay(ctx, p.ID, total, conferencing)
			}
			return s.service.store.ExtendReservation(ctx, p.ID, total)
		})
	}
	if err == nil {
		s.service.noteSpend(p, r.spend)
	}
	return err
}

// holding returns the stay's current record, with a reservation of total for continuing as p.
func (s *Stay) holding(p store.Participant, total money.Amount) store.Participant {
	now := s.Participant
	now.ReservedConferencing = reserving(p, total).ReservedConferencing
	return now
}

// fromLease extends the stay from a lease, and reports whether it could. It cannot see whether the store has closed the stay, but a lease
// is used only while the account could pay for the whole stay again.
func (s *Stay) fromLease(ctx context.Context, r reservation) bool {
	if s.service.leases == nil || s.closed || s.unpaid || !s.service.leases.Wanted() {
		return false
	}
	return r.account.ID != "" && s.service.fromLease(ctx, r)
}

// currentAccount returns the zero value if the account cannot be read.
func (s *Stay) currentAccount(ctx context.Context) store.Account {
	ctx, cancel := context.WithTimeout(ctx, extendTime)
	defer cancel()
	account, err := s.service.store.Account(ctx, store.Scope{}, s.Account.ID)
	if err != nil {
		return store.Account{}
	}
	return account
}

// countOffline counts, once, a stay that uses the offline allowance.
func (s *Stay) countOffline(now time.Time) {
	if now.Sub(s.meter.start) > s.meter.Covered() && now.Before(s.meter.Limit()) {
		s.goneOffline()
	}
}

// Settle ends the stay and charges it. It never waits for the database: only for the journal's disk or, without a journal, for room
// in the queue (see [Settler]). Time beyond the end that Tick announced, caused by a slow release, is not charged.
func (s *Stay) Settle(at time.Time, cause store.ReleaseCause, quality json.RawMessage) store.XDR {
	if limit := s.meter.Limit(); at.After(limit) {
		at = limit
	}
	x := record(s.Participant, s.RoomName, s.recorded(at), cause, s.service.logger)
	if over := store.TotalOf(x) - s.meter.Reserved(); over > 0 {
		s.service.logger.Warn("stay cost more than was reserved: the database was unavailable",
			"participant", x.ID, "account", x.AccountID, "over", over)
	}
	x.Quality = quality
	if s.scores != nil {
		x.Inbound, x.Outbound = s.scores.inbound, s.scores.outbound
	}
	return s.end(x)
}

// recorded converts local time to the record's time, which follows the clock of the node where the stay began.
func (s *Stay) recorded(at time.Time) time.Time {
	return s.Participant.JoinedAt.Add(at.Sub(s.meter.start))
}

// Rated sets the media quality of both directions for the xDR. Call it before Settle.
func (s *Stay) Rated(inbound, outbound store.Score) { s.scores = &scores{inbound, outbound} }

type scores struct{ inbound, outbound store.Score }

// Move records that the stay continues in another conference.
func (s *Stay) Move(conf store.Conference, focus store.Place, epoch uint64) {
	conf.Seat(&s.Participant)
	s.Participant.Focus, s.Participant.Epoch = focus, epoch
}

// Void cancels a stay that never took place, such as one that the conference did not admit. It writes an xDR without a charge, and
// releases the reservation.
func (s *Stay) Void(at time.Time, cause store.ReleaseCause) store.XDR {
	return s.end(blank(s.Participant, s.RoomName, s.recorded(at), cause))
}

// Began returns when the stay began, by this node's clock.
func (s *Stay) Began() time.Time { return s.meter.start }

// Missed ends a stay whose caller had gone before it began. Only the voice call that led to it is charged, until then.
func (s *Stay) Missed(at time.Time, cause store.ReleaseCause) store.XDR {
	p := s.Participant
	if p.JoinedAt = s.recorded(at); p.JoinedAt.Before(p.Leg.Since) {
		p.JoinedAt = p.Leg.Since
	}
	x := blank(p, s.RoomName, p.JoinedAt, cause)
	if !p.Leg.IsZero() {
		x.Leg = legRecord(p, x, s.service.logger)
	}
	return s.end(x)
}

// Withdraw is Void for a caller who will try again at once. It writes no xDR, so that the call has only one.
func (s *Stay) Withdraw(at time.Time, cause store.ReleaseCause) {
	s.report(Elsewhere.Stop, blank(s.Participant, s.RoomName, s.recorded(at), cause))
	if s.unpaid {
		return
	}
	if credit := s.service.credit; credit != nil {
		credit.ended(s.Participant.ID, 0)
	}
	s.copied.forget(s)
	s.service.refuse(s.Participant)
}

func (s *Stay) end(x store.XDR) store.XDR {
	x.RecordedAt, x.Provisional = micros(s.service.clock.Now()), x.Provisional || s.provisional
	s.report(Elsewhere.Stop, x)
	s.service.calls.remove(s)
	if !s.unpaid {
		s.releaseSpend(x)
		s.service.settle(x)
	}
	return x
}
