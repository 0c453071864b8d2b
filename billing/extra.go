package billing

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// An extra service, such as video, goes on and off during a call. Each period of use is a stay of its own, so reservation, failover
// and recovery need nothing new. It never gets the last of an account's money: the database keeps some for the calls
// (store.Usage.BeginCall), and so does the offline credit (Credit.spare).

// ErrExtraOff refuses an extra service.
var ErrExtraOff = errors.New("the operator has turned the service off for the account")

// MayUseExtra returns ErrExtraOff if the operator has turned an extra service off for the account.
func (s *Service) MayUseExtra(ctx context.Context, id store.AccountID, service store.Service) error {
	account, err := s.store.Account(ctx, store.Scope{}, id)
	if err != nil {
		return fmt.Errorf("check %s of account %s: %w", service, id, err)
	}
	if _, off := account.ExtraLimit(service); off {
		return ErrExtraOff
	}
	return nil
}

// AuthorizeExtra begins a period of an extra service at p.JoinedAt. p must name no conference, or it would be listed as one more
// participant. accessNumber selects the rate, and may be empty. The refusals are ErrExtraOff and those of AuthorizeStay.
func (s *Service) AuthorizeExtra(
	ctx context.Context, service store.Service, p store.Participant, accessNumber, roomName string,
) (*Stay, error) {
	account, err := s.confirmed(ctx, p.AccountID, func(ctx context.Context, account store.Account) (err error) {
		var off bool
		p.Places, off = account.ExtraLimit(service)
		if off {
			return ErrExtraOff
		}
		p.Rate, err = s.extraRate(ctx, account, service, accessNumber)
		return err
	})
	stay := s.newCall(p, account, roomName)
	if err == nil && s.external.Decide && hasOwnSession(p.Rate) {
		stay.granted, err = s.ask(ctx, p, account)
	}
	if err == nil {
		// Small shares of scarce funds, so that the first participant does not take all of them.
		err = stay.begin(ctx, func(ctx context.Context, p store.Participant, amount money.Amount) error {
			return s.store.BeginCall(ctx, p, amount, account.Calls)
		}, true)
	}
	if err != nil {
		if stay.granted.given() { // the server may have locked funds
			stay.report(Elsewhere.Stop, blank(p, roomName, p.JoinedAt, store.CauseRefused))
		}
		return nil, fmt.Errorf("authorize %s: %w", service, err)
	}
	stay.applyGrants()
	stay.reportConference(Elsewhere.Start, "")
	return stay, nil
}

// extraRate returns the account's rate for an extra service. If it has none, the result is free and names no tariff.
func (s *Service) extraRate(ctx context.Context, account store.Account, service store.Service, accessNumber string) (store.Rate, error) {
	rate, err := s.store.RateFor(ctx, account, service, accessNumber, s.clock.Now())
	switch {
	case errors.Is(err, store.ErrNotFound):
		return store.Rate{Service: service, Price: free()}, nil
	case s.external.Decide:
		rate.Price = free()
	}
	rate.FreeWaiting = false // a stay's record has only the price
	return rate, err
}

// hasOwnSession reports whether a rate is that of an extra service which the external billing system is to know of. The operator
// opts in by setting a rate, because an unprepared server would charge the session as a second call.
func hasOwnSession(r store.Rate) bool { return r.Service.Extra() && r.TariffID != "" }
