package billing

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// A guest who waits for the moderator pays for conferencing from when the room opens. It then stays open, even if its conference moves.
// The voice call is charged throughout. The first minutes are reserved at the start, so that opening a room with many guests needs no
// query.

// Waits reports whether the participant is waiting for the moderator, free of charge.
func (s *Stay) Waits() bool { return s.Participant.Waited == store.StillWaits }

// waited returns p.Waited without the gaps.
func waited(p store.Participant) time.Duration {
	return p.Gaps.Served(p.JoinedAt, p.Waited).Round(time.Second)
}

// Promise describes how long the participant can stay, for the call trace.
func (s *Stay) Promise() string {
	if s.Waits() {
		return "free until the moderator is in"
	}
	return "at least " + s.MaxDuration().String()
}

// Opens starts charging a participant who has been waiting, because the room has opened. If the funds do not suffice, it returns
// store.ErrInsufficientFunds or store.ErrCallsADay; the participant must then leave, and is recorded as having only waited.
func (s *Stay) Opens(ctx context.Context, now time.Time) error {
	if !s.Waits() {
		return nil
	}
	p := s.Participant
	// Whole seconds, so that the record adds up; the last one is free.
	p.Waited = max((now.Sub(s.meter.start) + time.Second - 1).Truncate(time.Second), time.Second)
	if err := s.secure(ctx, p, p.Waited); err != nil {
		return fmt.Errorf("pay for a stay after waiting: %w", err)
	}
	s.Participant = p
	s.meter.Pays(p)
	if s.unpaid {
		return nil
	}
	if err := s.service.store.TakeStay(ctx, reserving(p, s.meter.Reserved()), s.meter.Reserved()); err != nil {
		s.service.logger.Warn("failed to record the end of a participant's free waiting time", "participant", p.ID, "error", err)
	}
	return nil
}
