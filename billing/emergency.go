package billing

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// emergencyWait bounds how long an emergency call waits for its stay to be recorded.
const emergencyWait = time.Second

// EmergencyCall is an emergency call or its callback. It has a usage record without a charge. It reserves nothing, counts toward no
// limit, and is unknown to an external billing system, so nothing in this package can refuse or end it.
type EmergencyCall struct {
	Billing *Service
	Account store.Account
	Service store.Service // outgoing or incoming
}

// Begin returns a stay that must be ended by Unanswered or, after Answered, by Settle.
func (c EmergencyCall) Begin(ctx context.Context, p store.Participant, roomName string) *Stay {
	s := c.Billing
	c.Account.MaxCallTime, p.Rate = 0, freeRate(c.Account, c.Service)
	stay := s.newCall(p, c.Account, roomName)
	stay.meter = s.newMeter(stay.Participant, 0, false)
	ctx, cancel := context.WithTimeout(ctx, emergencyWait)
	defer cancel()
	if err := s.store.TakeStay(ctx, stay.Participant, 0); err != nil {
		s.logger.Error("recording the stay of an emergency call failed; the call goes on", "participant", p.ID, "error", err)
	}
	return stay
}
