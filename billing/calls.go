package billing

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/billing/rating"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// An outbound call is a stay too: first of the call alone, then of the called party in a conference, with the call as its voice call. So
// one reservation pays for both, and they last as long as the balance covers both charges.

// Refusals of outbound calls. Others are ErrBlocked, store.ErrInsufficientFunds, store.ErrCallsAtOnce, store.ErrCallsADay and
// store.ErrAccountFull.
var (
	ErrNotCallable  = refusal.Mark(errors.New("the account may not call this number"), "", "not-callable")
	ErrTooExpensive = refusal.Mark(errors.New("the price per minute to this number exceeds the account's limit"), "", "not-callable")
)

// AuthorizeCall authorizes an outbound call to the number p.Caller with the caller ID p.Called, and reserves the first share.
// p.JoinedAt is the latest time at which the call can be answered. half marks one of two legs that end together. The returned stay
// must be ended by Unanswered or, after Answered, by Settle.
func (s *Service) AuthorizeCall(ctx context.Context, p store.Participant, roomName string, half bool) (*Stay, error) {
	return s.authorizeOutgoing(ctx, p, roomName, half, s.priceCall)
}

// pricing returns the rate of an account's calls to a number, or why it may not call it.
type pricing func(ctx context.Context, account store.Account, number string) (store.Rate, error)

func (s *Service) authorizeOutgoing(ctx context.Context, p store.Participant, roomName string, half bool, price pricing) (*Stay, error) {
	account, err := s.confirmed(ctx, p.AccountID, func(ctx context.Context, account store.Account) (err error) {
		p.Rate, err = price(ctx, account, p.Caller)
		return err
	})
	var stay *Stay
	if err == nil {
		p.CalledOut = true
		if !half { // two parties are in none of the account's conferences
			p.Places = account.MaxParticipants
		}
		stay = s.newCall(p, account, roomName)
		if err = stay.beginCall(ctx, half, s.external.Decide); err != nil {
			err = fmt.Errorf("authorize a call: %w", err)
		}
	}
	if err != nil {
		s.alarm(ctx, account, calledNumber(p), err)
		return nil, err
	}
	return stay, nil
}

// calledNumber is the number of an outbound call as its customer may read it.
func calledNumber(p store.Participant) string {
	return store.Scope{CustomerID: p.CustomerID}.ShownNumber(withPlus(p.Caller), p.Concealed)
}

// newCall returns the stay of a call that has not begun yet.
func (s *Service) newCall(p store.Participant, account store.Account, roomName string) *Stay {
	p.Currency, p.Steady = account.Currency, store.Steady(p.JoinedAt)
	return &Stay{Participant: p, Account: account, RoomName: roomName, service: s}
}

// beginCall is begin for a call. The account's limits apply if Participant.CalledOut is set. With external, the external billing
// system must authorize the call first.
func (s *Stay) beginCall(ctx context.Context, twoParty, external bool) (err error) {
	service := s.service
	if external {
		if s.callGrant, err = service.ask(ctx, s.Participant, s.Account); err != nil {
			return err
		}
	}
	err = s.begin(ctx, func(ctx context.Context, p store.Participant, amount money.Amount) error {
		return service.store.BeginCall(ctx, p, amount, s.Account.Calls)
	}, twoParty)
	if err != nil {
		p := s.Participant
		p.JoinedAt = service.clock.Now()
		s.report(Elsewhere.Stop, blank(p, s.RoomName, p.JoinedAt, store.CauseRefused)) // the server may have locked funds
		return err
	}
	s.applyGrants()
	s.count()
	return nil
}

// MayCall returns an error if the account may not call the number, as far as that is known before dialling.
func (s *Service) MayCall(ctx context.Context, account store.Account, number string) error {
	return s.checkOutgoing(ctx, account, number, s.priceCall)
}

// CheckFunds returns store.ErrInsufficientFunds unless an account can pay for the shortest call to a number. It is for a call that is
// made later, so it ignores what running calls have reserved.
func (s *Service) CheckFunds(ctx context.Context, id store.AccountID, number string) error {
	_, err := s.confirmed(ctx, id, func(ctx context.Context, account store.Account) error {
		rate, err := s.priceInside(ctx, account, number) // a carrier's call has the same rate, if it is allowed
		if err != nil {
			return err
		}
		_, least, err := rating.Charge(rate.Price, s.clock.Now(), rate.Price.Grace+time.Second)
		if err == nil && least > max(account.Balance+account.CreditLimit, 0) {
			return store.ErrInsufficientFunds
		}
		return err
	})
	return err
}

func (s *Service) checkOutgoing(ctx context.Context, account store.Account, number string, price pricing) error {
	if account.Blocked {
		return ErrBlocked
	}
	rate, err := price(ctx, account, number)
	if err != nil || !s.external.Decide {
		return err
	}
	_, err = s.ask(ctx, store.Participant{Caller: number, Called: account.Calls.From, Rate: rate}, account)
	return err
}

// priceCall is the pricing of calls through a carrier.
func (s *Service) priceCall(ctx context.Context, account store.Account, number string) (store.Rate, error) {
	if err := s.mayCall(account, number); err != nil {
		return store.Rate{}, err
	}
	rate, err := s.outgoingRate(ctx, account, number)
	if errors.Is(err, store.ErrNotFound) {
		err = fmt.Errorf("%w: its tariff has no price for outgoing calls to +%s; set one with conclave tariffs set-rate",
			ErrNotCallable, number)
	}
	return rate, err
}

// outgoingRate checks a number against the tariff's blocked prefixes and the account's price limit. It returns store.ErrNotFound if the
// tariff has no price. With external authorization the call is free here, so only the blocked prefixes apply.
func (s *Service) outgoingRate(ctx context.Context, account store.Account, number string) (store.Rate, error) {
	rate, err := s.unblockedRate(ctx, account, number)
	if err != nil {
		return rate, err
	}
	return rate, s.checkPrice(account, rate.Price)
}

// unblockedRate is outgoingRate without the price limit.
func (s *Service) unblockedRate(ctx context.Context, account store.Account, number string) (store.Rate, error) {
	rate, err := s.store.RateFor(ctx, account, store.ServiceOutgoing, number, s.clock.Now())
	switch {
	case errors.Is(err, store.ErrBlockedPrefix):
		return rate, fmt.Errorf("%w: its tariff blocks calls to +%s", ErrNotCallable, number)
	case s.external.Decide && (err == nil || errors.Is(err, store.ErrNotFound)):
		return freeRate(account, store.ServiceOutgoing), nil
	case err != nil:
		return rate, fmt.Errorf("authorize a call: rate: %w", err)
	}
	return rate, nil
}

// checkPrice compares the account's limit with the most expensive minute, and with the first one and its fees.
func (s *Service) checkPrice(account store.Account, p store.Price) error {
	p.PerMinute, p.Periods, p.Grace = maxPerMinute(p), nil, 0
	_, first, err := rating.Charge(p, s.clock.Now(), time.Minute)
	switch limit := account.Calls.Price; {
	case p.PerMinute > limit:
		return fmt.Errorf("%w: %s, and the limit is %s", ErrTooExpensive, p.PerMinute, limit)
	case err != nil:
		return fmt.Errorf("authorize a call: rate: %w", err)
	case first > limit && !fault.Planted(fault.ConnectFeeIgnored):
		return fmt.Errorf("%w: the first minute costs %s with its fees, and the limit is %s", ErrTooExpensive, first, limit)
	}
	return nil
}

// maxPerMinute returns the highest per-minute amount of a price.
func maxPerMinute(p store.Price) money.Amount {
	most := p.PerMinute
	for _, period := range p.Periods {
		most = max(most, period.PerMinute)
	}
	return most
}

// Answered starts charging for the call at the given time. by is the carrier that carries it.
func (s *Stay) Answered(ctx context.Context, at time.Time, by *store.Carriage) {
	p := s.Participant
	p.JoinedAt, p.Steady, p.Carriage = at, store.Steady(at), by
	s.become(ctx, p)
	s.count()
	s.reportCallStart()
}

// become continues the stay as p, on the same reservation.
func (s *Stay) become(ctx context.Context, p store.Participant) {
	p.IngressTerm++
	reserved := s.meter.Reserved()
	s.Participant, s.meter = p, s.service.newMeter(p, reserved, s.half)
	s.applyGrants()
	if s.unpaid {
		return
	}
	if err := s.service.store.TakeStay(ctx, reserving(p, reserved), reserved); err != nil {
		s.service.logger.Warn("failed to record the outcome of an outbound call", "participant", p.ID, "error", err)
	}
}

// Enter starts charging for the called party's conference stay p, in addition to the call. It returns the errors of AuthorizeStay;
// after an error the call continues unchanged.
func (s *Stay) Enter(ctx context.Context, p store.Participant) error {
	call := s.Participant
	p.ID, p.CalledOut, p.Currency, p.Carriage, p.IngressTerm, p.Leg = call.ID, true, call.Currency, call.Carriage, call.IngressTerm, store.Leg{}
	p.Steady, p.Concealed, p.User, p.Gaps = store.Steady(p.JoinedAt), call.Concealed, call.User, call.Gaps
	var g granted
	var err error
	leg := store.Leg{ID: store.NewParticipantID(), Since: call.JoinedAt, Rate: new(call.Rate)}
	if s.service.external.Decide {
		p.Rate, p.Waited = freeRate(s.Account, store.ServiceConferencing), 0
		session := p
		session.ID = leg.ID // see Service.sessions
		g, err = s.service.ask(ctx, session, s.Account)
	} else {
		err = s.service.price(ctx, &p, s.Account, Dialled{})
	}
	if err != nil {
		return err
	}
	p.Leg = leg
	if err := s.secure(ctx, p, 0); err != nil {
		return fmt.Errorf("authorize a stay: %w", err)
	}
	s.granted = g
	s.become(ctx, p)
	s.reportConference(Elsewhere.Start, "")
	return nil
}

// secure reserves a share for the stay to continue as p after the given duration, or less if funds are short.
func (s *Stay) secure(ctx context.Context, p store.Participant, lasted time.Duration) error {
	shares, err := talking(p).shares(lasted, s.service.policy.Share)
	if err != nil {
		return err
	}
	for _, total := range shares {
		if total <= s.meter.Reserved() {
			return nil
		}
		if beyond(err, total) {
			continue
		}
		if err = s.extend(ctx, p, total); err == nil {
			s.extended(total)
			return nil
		}
		if !answered(err) && s.service.journal != nil {
			if err = s.extendOffline(ctx, p, total); err == nil {
				return nil
			}
		}
		if !noMoney(err) {
			return err
		}
	}
	return err
}

// Exit undoes Enter, for a called party who did not get into the conference.
func (s *Stay) Exit(ctx context.Context) {
	s.reportConference(Elsewhere.Stop, store.CauseRefused)
	s.granted = granted{}
	p := s.Participant
	p.ConferenceID, p.Opened, p.JoinedAt, p.Rate, p.Leg, p.Waited = "", nil, p.Leg.Since, *p.Leg.Rate, store.Leg{}, 0
	p.Steady = store.Steady(p.JoinedAt)
	s.become(ctx, p)
}

// carried adds the carrier's cost to the record of an outbound call. A carrier charges for our outages too.
func carried(x *store.XDR, by *store.Carriage, began time.Time) {
	if by == nil {
		return
	}
	x.Carrier = by.Carrier
	if by.Currency == "" {
		return
	}
	if _, cost, err := rating.Charge(by.Rate.Price, began, x.EndedAt.Sub(x.StartedAt)); err == nil {
		x.Cost, x.CostCurrency = cost, by.Currency
	}
}

// alarms records when customers were last notified of a limit, by account and limit.
type alarms struct {
	mu   sync.Mutex
	told map[[2]string]time.Time
}

// alarmPause is the minimum time between equal alarms, so that trying many numbers causes only one.
const alarmPause = time.Hour

// due reports whether an alarm is due.
func (a *alarms) due(about [2]string, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.told, func(_ [2]string, at time.Time) bool { return now.Sub(at) >= alarmPause })
	if _, told := a.told[about]; told {
		return false
	}
	if a.told == nil {
		a.told = map[[2]string]time.Time{}
	}
	a.told[about] = now
	return true
}

// alarm notifies the customer and logs that a limit has refused a call: a password or a code may be stolen.
func (s *Service) alarm(ctx context.Context, a store.Account, number string, refusal error) {
	for _, limit := range []error{ErrNotCallable, ErrTooExpensive, store.ErrCallsAtOnce, store.ErrCallsADay} {
		if !errors.Is(refusal, limit) || !s.alarms.due([2]string{string(a.ID), limit.Error()}, s.clock.Now()) {
			continue
		}
		s.logger.Warn("outbound call refused by an account limit", "account", a.Name, "number", number, "reason", refusal)
		event := store.CallLimit{AccountID: a.ID, AccountName: a.Name, Number: number, Reason: limit.Error()}
		if err := s.store.NotifyCallLimit(ctx, a.CustomerID, event, s.clock.Now()); err != nil {
			s.logger.Warn("failed to notify the customer that a limit refused a call", "account", a.Name, "error", err)
		}
	}
}

// AuthorizeForwarded authorizes forwarding a call to one of the account's numbers, and reserves the first share. p.JoinedAt is the
// latest time at which the call can be answered. An account whose tariff has no price for incoming calls pays nothing. The stay
// must be ended by Unanswered or, after Answered, by Settle.
func (s *Service) AuthorizeForwarded(ctx context.Context, p store.Participant, roomName string) (*Stay, error) {
	account, err := s.store.Account(ctx, store.Scope{}, p.AccountID)
	if err != nil {
		return nil, fmt.Errorf("authorize a forwarded call: account %s: %w", p.AccountID, err)
	}
	if account.Blocked {
		return nil, ErrBlocked
	}
	p.Rate = freeRate(account, store.ServiceIncoming)
	if !s.external.Decide {
		switch rate, err := s.store.RateFor(ctx, account, store.ServiceIncoming, p.Called, s.clock.Now()); {
		case err == nil:
			p.Rate = rate
		case !errors.Is(err, store.ErrNotFound):
			return nil, fmt.Errorf("authorize a forwarded call: rate: %w", err)
		}
	}
	stay := s.newCall(p, account, roomName)
	if err := stay.beginCall(ctx, false, s.external.Decide); err != nil {
		return nil, fmt.Errorf("authorize a forwarded call: %w", err)
	}
	if !p.JoinedAt.After(s.clock.Now()) { // it is answered already
		stay.reportCallStart()
	}
	return stay, nil
}

// Unpaid returns a stay that has no charge and no xDR. It is for the target leg of a forwarded call, which the caller's xDR covers,
// and for a phone that is still ringing.
func (s *Service) Unpaid(p store.Participant) *Stay {
	p.Rate, p.User = store.Rate{Service: store.ServiceOutgoing, Price: free()}, store.RecordUser{}
	return &Stay{Participant: p, service: s, unpaid: true, meter: NewMeter(s.policy, p, 0)}
}
