package billing

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// Inside is how the calling side of a call inside the cluster is priced.
type Inside uint8

const (
	// AsOutgoing takes the outgoing rate for the number, if the tariff has one.
	AsOutgoing Inside = iota
	// AsOnNet takes the on-net rate, if the tariff has one. It is for a phone's call to another customer.
	AsOnNet
	// AsFree is for a phone's transfer to a target that it could dial for nothing.
	AsFree
)

// AuthorizeInside is AuthorizeCall for the calling side of a call that stays inside the cluster. p.Caller is one of our own numbers,
// or "room NAME". Without a rate the call is free. The account's list of allowed destinations does not apply, because no carrier
// charges for the call. Pass no carrier to Stay.Answered.
func (s *Service) AuthorizeInside(ctx context.Context, p store.Participant, roomName string, half bool, as Inside) (*Stay, error) {
	return s.authorizeOutgoing(ctx, p, roomName, half, s.pricingOf(as))
}

// MayCallInside is MayCall for a target of AuthorizeInside.
func (s *Service) MayCallInside(ctx context.Context, account store.Account, number string, as Inside) error {
	return s.checkOutgoing(ctx, account, number, s.pricingOf(as))
}

func (s *Service) pricingOf(as Inside) pricing {
	switch as {
	case AsOnNet:
		return s.priceOnNet
	case AsFree:
		return func(_ context.Context, account store.Account, _ string) (store.Rate, error) {
			return freeRate(account, store.ServiceOutgoing), nil
		}
	}
	return s.priceInside
}

// priceOnNet applies the blocked prefixes of outgoing calls too.
func (s *Service) priceOnNet(ctx context.Context, account store.Account, number string) (store.Rate, error) {
	if rate, err := s.unblockedRate(ctx, account, number); err != nil && !errors.Is(err, store.ErrNotFound) {
		return rate, err
	}
	rate, err := s.store.RateFor(ctx, account, store.ServiceOnNet, number, s.clock.Now())
	switch {
	case s.external.Decide || errors.Is(err, store.ErrNotFound):
		return freeRate(account, store.ServiceOutgoing), nil
	case err != nil:
		return rate, fmt.Errorf("authorize a call: rate: %w", err)
	}
	rate.Service = store.ServiceOutgoing
	return rate, s.checkPrice(account, rate.Price)
}

func (s *Service) priceInside(ctx context.Context, account store.Account, target string) (store.Rate, error) {
	if isNumber(target) {
		if rate, err := s.outgoingRate(ctx, account, target); !errors.Is(err, store.ErrNotFound) {
			return rate, err
		}
	}
	return freeRate(account, store.ServiceOutgoing), nil
}

// isNumber reports whether target is a phone number rather than a room.
func isNumber(target string) bool { return target != "" && strings.Trim(target, "0123456789") == "" }

// withPlus formats a target for messages.
func withPlus(target string) string {
	if isNumber(target) {
		return "+" + target
	}
	return target
}

// freeRate is the rate of a stay that has a usage record but no charge.
func freeRate(account store.Account, service store.Service) store.Rate {
	return store.Rate{TariffID: account.TariffID, Service: service, Price: free()}
}
