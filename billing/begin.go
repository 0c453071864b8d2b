package billing

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// begin makes the stay's first reservation: a share, or less if the funds do not cover one. It comes from a lease, from the database
// through the method by, or from the offline credit. twoParty marks one of two calls that end together.
func (s *Stay) begin(ctx context.Context, by beginning, twoParty bool) error {
	service, p := s.service, s.Participant
	funds := s.Account.Funds()
	if p.CalledOut {
		funds = min(funds, s.Account.Calls.ADay)
	}
	s.half = twoParty && s.scarce(funds)
	shares, err := s.firstShares()
	if err != nil {
		return err
	}
	shares, err = service.reserveFirst(ctx, p, s.Account, shares, by)
	if err == nil {
		s.known, s.meter = shares[0], service.newMeter(p, shares[0], s.half)
		service.noteSpend(p, spendOf(p, shares[0]))
		return nil
	}
	mayHaveBegun := !answered(err) && !errors.Is(err, store.ErrNotAsked)
	if service.journal != nil && !answered(err) && ctx.Err() == nil {
		s.half = s.half || twoParty && s.scarce(service.credit.available(s.Account))
		err = s.beginOffline(ctx, shares[0], err)
	}
	if err != nil && mayHaveBegun {
		service.refuse(p)
	}
	return err
}

// firstShares returns the amounts to try for the first reservation, the largest first.
func (s *Stay) firstShares() ([]money.Amount, error) {
	policy := s.service.policy
	if s.half {
		policy = narrow(policy)
	}
	return talking(s.Participant).shares(0, policy.Share)
}

// scarceShares is the number of first shares below which funds are scarce.
const scarceShares = 10

// scarce reports whether a full share for this call could leave too little for the other call of a pair.
func (s *Stay) scarce(funds money.Amount) bool {
	first, err := tabOf(s.Participant).cost(s.service.policy.Share)
	return err == nil && first > 0 && funds < scarceShares*first
}

// narrow is the policy for one of two calls that end together, when funds are scarce. With full shares, each call would hold money
// that the other needs, and both would end early.
func narrow(p Policy) Policy {
	p.Share, p.Margin, p.Warnings = min(p.Share, 20*time.Second), min(p.Margin, 15*time.Second), []time.Duration{10 * time.Second}
	return p
}

// newMeter returns a stay's meter. half selects the narrow policy.
func (s *Service) newMeter(p store.Participant, reserved money.Amount, half bool) *Meter {
	if half {
		return NewMeter(narrow(s.policy), p, reserved)
	}
	return NewMeter(s.policy, p, reserved)
}
