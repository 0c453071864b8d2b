package billing

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

// ShortCall is an outbound call to a short number. That has no country code, so it has rates of its own, and the account's list of
// allowed destinations does not apply.
type ShortCall struct {
	Billing *Service
	Number  string
}

// Authorize is as Service.AuthorizeCall.
func (c ShortCall) Authorize(ctx context.Context, p store.Participant, roomName string, half bool) (*Stay, error) {
	p.Caller = c.Number
	return c.Billing.authorizeOutgoing(ctx, p, roomName, half, c.price)
}

// Check is as Service.MayCall.
func (c ShortCall) Check(ctx context.Context, account store.Account) error {
	return c.Billing.checkOutgoing(ctx, account, c.Number, c.price)
}

func (c ShortCall) price(ctx context.Context, account store.Account, number string) (store.Rate, error) {
	s := c.Billing
	rate, err := s.store.RateFor(ctx, account, store.ServiceShort, number, s.clock.Now())
	switch {
	case errors.Is(err, store.ErrBlockedPrefix):
		return rate, fmt.Errorf("%w: its tariff blocks calls to %s", ErrNotCallable, number)
	case err != nil && !errors.Is(err, store.ErrNotFound):
		return rate, fmt.Errorf("authorize a call: rate: %w", err)
	case s.external.Decide:
		return freeRate(account, store.ServiceOutgoing), nil
	case err != nil:
		return rate, fmt.Errorf("%w: its tariff has no price for %s; set one with conclave tariffs set-rate --service short",
			ErrNotCallable, number)
	}
	rate.Service = store.ServiceOutgoing
	return rate, s.checkPrice(account, rate.Price)
}
