package billing

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing/lease"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Refusals of stays. Others are store.ErrInsufficientFunds and store.ErrAccountFull.
var (
	ErrUnknownNumber = errors.New("unknown number")
	ErrNotAllowed    = errors.New("the account may not use this access number")
	ErrBlocked       = refusal.Mark(errors.New("the account is blocked"), "", "account-blocked")
)

// Store is the part of the database that billing reads and writes.
type Store interface {
	AccessNumberByNumber(ctx context.Context, number string) (store.AccessNumber, error)
	Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error)
	RateFor(ctx context.Context, a store.Account, s store.Service, number string, at time.Time) (store.Rate, error)
	BeginStay(ctx context.Context, p store.Participant, amount money.Amount) error
	BeginCall(ctx context.Context, p store.Participant, amount money.Amount, limits store.CallLimits) error
	NotifyCallLimit(ctx context.Context, customer store.CustomerID, l store.CallLimit, at time.Time) error
	RefuseStay(ctx context.Context, p store.Participant) error
	ExtendReservation(ctx context.Context, id store.ParticipantID, total money.Amount) error
	ExtendCalledStay(ctx context.Context, id store.ParticipantID, total, conferencing money.Amount) error
	CallSpending(ctx context.Context, id store.AccountID) (money.Amount, error)
	TakeStay(ctx context.Context, p store.Participant, total money.Amount) error
	SettleStay(ctx context.Context, x store.XDR) (settled bool, err error)
	XDR(ctx context.Context, s store.Scope, id store.ParticipantID) (store.XDR, error)
}

// maxUnsettled bounds the queued settlements, of about 1 kB each. Settler describes the overflow.
const maxUnsettled = 16384

// Service authorizes and settles stays. It is safe for concurrent use.
type Service struct {
	store   Store
	policy  Policy
	settler *Settler
	clock   clockwork.Clock
	logger  hclog.Logger
	offline atomic.Uint64
	journal Journal       // may be nil
	credit  *Credit       // set with journal
	leases  *lease.Keeper // nil: the store decides each reservation
	site    SiteUsage     // nil: the node is alone
	calls   activeCalls
	alarms  alarms

	country      telephone.Region // whose domestic numbers may be called by default; empty: none
	destinations telephone.Classifier

	external External
	observer func(store.XDR) // may be nil
	mirror   Mirror          // nil: the node is alone
}

// WithObserver calls tell with the xDR of each stay that this node charges. tell must not block.
func WithObserver(tell func(store.XDR)) Option { return func(s *Service) { s.observer = tell } }

// NewService returns a Service, whose Run must be called. p must be valid (Policy.Validate).
func NewService(s Store, p Policy, clock clockwork.Clock, logger hclog.Logger, options ...Option) *Service {
	service := &Service{store: s, policy: p, settler: NewSettler(s, maxUnsettled, clock, logger), clock: clock, logger: logger}
	for _, set := range options {
		set(service)
	}
	return service
}

// Run settles stays until ctx is done, and then spends at most 5 s on the remaining ones. Stop it after the calls have ended.
func (s *Service) Run(ctx context.Context) error { return s.settler.Run(ctx) }

// Unsettled returns the number of settlements that are queued in memory. The journal counts its own records.
func (s *Service) Unsettled() int { return s.settler.Stats().Waiting }

// Stats returns the current counters.
func (s *Service) Stats() Stats {
	stats := s.settler.Stats()
	stats.Offline = s.offline.Load()
	return stats
}

// AuthorizeNumber returns the access number that was called, or ErrUnknownNumber. An entry in the dialled form takes precedence
// over the same number in another form.
func (s *Service) AuthorizeNumber(ctx context.Context, called telephone.Number) (store.AccessNumber, error) {
	for form := range called.Forms() {
		n, err := s.store.AccessNumberByNumber(ctx, form)
		if err == nil {
			return n, nil
		}
		if !errors.Is(err, store.ErrNotFound) {
			return n, fmt.Errorf("authorize the number %q: %w", called, err)
		}
	}
	return store.AccessNumber{}, fmt.Errorf("%w: %q", ErrUnknownNumber, called)
}

// DecidesExternally reports whether a RADIUS server authorizes stays, and not the tariffs.
func (s *Service) DecidesExternally() bool { return s.external.Decide }

// Dialled is the number by which a caller has reached a room.
type Dialled struct {
	Number     string
	CustomerID store.CustomerID // if it is reserved for one
}

// AuthorizeStay checks that the room's account may use the access number and has the funds. It reserves the first share, and
// records the participant with its rate and currency filled in.
//
// If the account also pays for the voice call, that is charged from p.Leg.Since on. p.Waited is store.StillWaits if the participant
// will wait for the moderator; conferencing is then charged from the call of Opens on, unless the tariff charges for waiting.
//
// It returns one of the refusals, or a database error. The returned stay must be ended by Settle or Void.
func (s *Service) AuthorizeStay(ctx context.Context, p store.Participant, n Dialled, roomName string) (*Stay, error) {
	account, err := s.confirmed(ctx, p.AccountID, func(ctx context.Context, account store.Account) error {
		if n.CustomerID != "" && n.CustomerID != account.CustomerID {
			return ErrNotAllowed
		}
		if s.external.Decide {
			return nil
		}
		return s.price(ctx, &p, account, n)
	})
	var g granted
	if err == nil && s.external.Decide {
		p.Rate = freeRate(account, store.ServiceConferencing)
		p.Leg, p.Waited = store.Leg{}, 0
		g, err = s.ask(ctx, p, account)
	}
	if err != nil {
		return nil, err
	}
	return s.beginConferencing(ctx, &Stay{Participant: p, Account: account, RoomName: roomName, service: s, granted: g}, false)
}

// beginConferencing reserves the first share of a priced stay in a conference. twoParty is as for begin.
func (s *Service) beginConferencing(ctx context.Context, stay *Stay, twoParty bool) (*Stay, error) {
	p, account := &stay.Participant, stay.Account
	p.Currency, p.Steady, p.Places = account.Currency, store.Steady(p.JoinedAt), account.MaxParticipants
	if err := stay.begin(ctx, s.store.BeginStay, twoParty); err != nil {
		return nil, fmt.Errorf("authorize a stay: %w", err)
	}
	stay.applyGrants()
	stay.reportConference(Elsewhere.Start, "")
	s.logger.Debug("stay authorized", "participant", p.ID, "account", account.ID, "reserved", stay.Reserved(), "offline", stay.offline)
	return stay, nil
}

// confirmed reads an account that is not blocked and passes a check. A refusal by the replica needs confirmation.
func (s *Service) confirmed(ctx context.Context, id store.AccountID, check func(context.Context, store.Account) error) (a store.Account, err error) {
	store.Confirm(ctx, func(ctx context.Context) bool {
		if a, err = s.store.Account(ctx, store.Scope{}, id); err != nil {
			err = fmt.Errorf("authorize a stay: account %s: %w", id, err)
			return false
		}
		err = ErrBlocked
		if !a.Blocked {
			err = check(ctx, a)
		}
		return err != nil
	})
	return a, err
}

// price fills in the account's rates. Inbound calls are free if it has no rate for them.
func (s *Service) price(ctx context.Context, p *store.Participant, account store.Account, n Dialled) (err error) {
	p.Rate, err = s.rateFor(ctx, account, store.ServiceConferencing, n.Number, p.Called, p.JoinedAt)
	if errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("%w: its tariff has no rate for conferencing by %s", ErrNotAllowed, n.Number)
	}
	if !p.Rate.FreeWaiting && p.Waited == store.StillWaits {
		p.Waited = 0
	}
	p.Rate.FreeWaiting = false // only the rate's price is stored
	if err == nil && !p.Leg.Since.IsZero() {
		// Measured now, so that the duration survives a clock step, wherever the stay ends.
		p.Leg.Since = p.JoinedAt.Add(-lasted(p.Leg.Since, p.JoinedAt))
		p.Leg.ID, p.Leg.Rate = store.NewParticipantID(), new(store.Rate)
		*p.Leg.Rate, err = s.rateFor(ctx, account, store.ServiceIncoming, n.Number, p.Called, p.Leg.Since)
		if errors.Is(err, store.ErrNotFound) {
			p.Leg, err = store.Leg{}, nil
		}
	}
	if err != nil {
		return fmt.Errorf("authorize a stay: rate: %w", err)
	}
	return nil
}

// rateFor finds the rate for the listed or the dialled form of the access number. The longer prefix wins.
func (s *Service) rateFor(ctx context.Context, a store.Account, service store.Service, listed, called string, at time.Time) (store.Rate, error) {
	rate, err := s.store.RateFor(ctx, a, service, listed, at)
	if called == listed || err != nil && !errors.Is(err, store.ErrNotFound) {
		return rate, err
	}
	other, otherErr := s.store.RateFor(ctx, a, service, called, at)
	if errors.Is(otherErr, store.ErrNotFound) || otherErr == nil && err == nil && len(other.Prefix) <= len(rate.Prefix) {
		return rate, err
	}
	return other, otherErr
}
