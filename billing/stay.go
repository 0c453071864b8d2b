package billing

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"

	"github.com/conclave-voice/conclave/internal/fault"
)

// extendTime bounds one attempt to reserve more. Tick takes no longer, and failures back off, so that a hanging store does not block a
// call's DTMF handling.
const extendTime = 2 * time.Second

// Stay is a billed session that has been authorized and is active. One goroutine uses it, and ends it once: see end.go.
type Stay struct {
	Participant store.Participant
	Account     store.Account
	RoomName    string
	service     *Service
	meter       *Meter
	known       money.Amount // confirmed by the store
	refusal     error        // set if the store refused the last extension
	lack        error        // why the last extension was refused; nil: it was not
	siteAnswer  *siteAnswer  // the last one, in an outage
	scores      *scores      // for the record; nil until the stay ends
	copied      *mirrorCopy  // nil until the stay has a copy
	offline     bool         // it has exceeded its reservation in the store
	closed      bool         // settled elsewhere, because this node was declared lost
	half        bool         // it is one of two calls that end together
	unpaid      bool         // the store knows nothing of it: see Service.Unpaid
	newGaps     bool         // see StoreGaps

	// The sessions at an external billing system.
	callStarted bool      // this node has sent the call's Start record
	granted     granted   // for the time in a conference
	callGrant   granted   // for the call
	updated     time.Time // of the last Start or interim record; zero: none is due
}

// MaxDuration returns the duration that the current reservation pays for.
func (s *Stay) MaxDuration() time.Duration { return s.meter.Covered() }

// Began returns the start of the stay by this node's clock.
func (s *Stay) Began() time.Time { return s.meter.start }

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
			s.updateCopy(now)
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
	s.lack = s.extendOffline(ctx, s.Participant, a.Total)
	if s.lack != nil {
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

// Move records that the stay continues in another conference.
func (s *Stay) Move(conf store.Conference, focus store.Place, epoch uint64) {
	conf.Seat(&s.Participant)
	s.Participant.Focus, s.Participant.Epoch = focus, epoch
}
