package billing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/billing/rating"
	"github.com/conclave-voice/conclave/store"
)

// AuthorizeFree authorizes a call to the SIP user or SIP URI p.Caller. Such a call is free, so it works without the database, but
// it has an xDR and is refused for a blocked account. With p.CalledOut it counts toward the account's limit of concurrent calls.
// The stay must be ended by Unanswered or, after Answered, by Settle.
func (s *Service) AuthorizeFree(ctx context.Context, p store.Participant, roomName string) (*Stay, error) {
	account, err := s.confirmed(ctx, p.AccountID, func(_ context.Context, a store.Account) error {
		if p.CalledOut && a.Calls.AtOnce == 0 { // known without counting
			return store.ErrCallsAtOnce
		}
		return nil
	})
	var stay *Stay
	if err == nil {
		p.Rate = freeRate(account, store.ServiceOutgoing)
		stay = s.newCall(p, account, roomName)
		err = stay.beginCall(ctx, false, s.external.Decide)
	}
	if err != nil {
		s.alarm(ctx, account, p.Caller, err)
		if errors.Is(err, store.ErrCallsAtOnce) {
			err = fmt.Errorf("%w: %d at once, including API calls to SIP users", store.ErrCallsAtOnce, account.Calls.AtOnce)
		}
		return nil, fmt.Errorf("authorize a call: %w", err)
	}
	return stay, nil
}

// MayCallFree returns ErrBlocked if the account may make no calls at all.
func (s *Service) MayCallFree(ctx context.Context, id store.AccountID) error {
	_, err := s.confirmed(ctx, id, func(context.Context, store.Account) error { return nil })
	return err
}

// AnsweredHere takes over a stay of AuthorizeFree whose call was forked to several phones. by.CallID at by.Ingress is the leg that
// answered. The stay must be ended by Settle.
func (s *Service) AnsweredHere(ctx context.Context, st StayState, by store.Participant, at time.Time) *Stay {
	p := st.Participant
	p.CallID, p.Ingress, p.Focus, p.Incarnation = by.CallID, by.Ingress, by.Focus, by.Incarnation
	p.User = cmp.Or(p.User, by.User)
	stay := &Stay{Participant: p, Account: st.Account.account(), RoomName: st.RoomName, service: s, callGrant: st.CallGrant,
		meter: NewMeter(s.policy, p, 0)}
	stay.Answered(ctx, at, nil)
	return stay
}

// referredTime is the duration charged for a referred call, whose real duration is unknown.
const referredTime = time.Minute

// Referred ends the stay of a call that a peer placed on our behalf after a REFER. It charges the first minute, or as much of it as
// is reserved.
func (s *Stay) Referred(at time.Time) store.XDR {
	s.Participant.JoinedAt = at
	covered, _, _ := tabOf(s.Participant).covered(s.meter.Reserved()) // 0 after an error
	if most := s.callGrant.Most; most > 0 {
		covered = min(covered, most)
	}
	s.reportCallStart()
	x := blank(s.Participant, s.RoomName, at, store.CauseReferred)
	var err error
	if x.Billed, x.Amount, err = rating.Charge(x.Rate.Price, at, min(referredTime, covered).Truncate(time.Second)); err != nil {
		s.service.logger.Error("rating failed; referred call recorded without a charge", "participant", x.ID, "error", err)
	}
	return s.post(x)
}
