package billing

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// A participant of an ad-hoc conference has two stays. That of its call began before the conference and may outlast it. That of its
// time in the conference is paid by the conference's owner, who may be another account.

// ErrAdHocOff refuses an ad-hoc conference, or a further participant in one.
var ErrAdHocOff = errors.New("the operator has turned ad-hoc conferences off for the account")

// MayConference returns an error if an account may not own an ad-hoc conference, or cannot pay for so many more participants. It
// reserves nothing. Ask it before a two-party call is given up for a conference that would refuse its parties.
func (s *Service) MayConference(ctx context.Context, owner store.AccountID, participants int) error {
	_, err := s.confirmed(ctx, owner, func(ctx context.Context, account store.Account) error {
		rate, err := s.adHocRate(ctx, account)
		if err != nil {
			return err
		}
		if limit := account.MaxParticipants; limit > 0 && limit < participants {
			return store.ErrAccountFull
		}
		share, err := tabOf(store.Participant{Rate: rate, JoinedAt: s.clock.Now()}).cost(narrow(s.policy).Share)
		if need := share * money.Amount(participants); err == nil && need > 0 && need > account.Funds() {
			return store.ErrInsufficientFunds
		}
		return err
	})
	return err
}

// AuthorizeAdHoc is AuthorizeStay for a participant's time in an ad-hoc conference. The stay does not include the call.
func (s *Service) AuthorizeAdHoc(ctx context.Context, p store.Participant, roomName string) (*Stay, error) {
	p.Leg, p.Waited = store.Leg{}, 0
	account, err := s.confirmed(ctx, p.AccountID, func(ctx context.Context, account store.Account) (err error) {
		p.Rate, err = s.adHocRate(ctx, account)
		return err
	})
	var g granted
	if err == nil && s.external.Decide {
		g, err = s.ask(ctx, p, account)
	}
	if err != nil {
		return nil, err
	}
	// With scarce funds a full share for the first participant would leave nothing for the second, or for their calls.
	return s.beginConferencing(ctx, &Stay{Participant: p, Account: account, RoomName: roomName, service: s, granted: g}, true)
}

// adHocRate returns the account's conferencing rate for all numbers, because such a conference has no access number. Without one
// it is free.
func (s *Service) adHocRate(ctx context.Context, account store.Account) (store.Rate, error) {
	if account.AdHocOff {
		return store.Rate{}, ErrAdHocOff
	}
	if s.external.Decide {
		return freeRate(account, store.ServiceConferencing), nil
	}
	rate, err := s.store.RateFor(ctx, account, store.ServiceConferencing, "", s.clock.Now())
	switch {
	case errors.Is(err, store.ErrNotFound):
		return freeRate(account, store.ServiceConferencing), nil
	case err != nil:
		return rate, fmt.Errorf("authorize an ad-hoc conference: rate: %w", err)
	}
	rate.FreeWaiting = false // nobody waits, and a stay's record has only the price
	return rate, nil
}
