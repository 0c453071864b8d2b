package billing

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Exclude takes gaps, which are by this node's clock, out of the stay and its voice call. It reports whether any was new.
func (s *Stay) Exclude(gaps store.Gaps) (changed bool) {
	p := &s.Participant
	known, began := p.Gaps, p.JoinedAt
	if !p.Leg.IsZero() {
		began = p.Leg.Since
	}
	for _, g := range gaps {
		g = store.Gap{From: s.secondOf(g.From), Until: s.secondOf(g.Until)}
		if g.Until.After(began) && !g.Until.Before(known.End()) { // an earlier one is known, and With may have moved it
			p.Gaps = p.Gaps.With(g)
		}
	}
	if p.Gaps.Total() == known.Total() {
		return false
	}
	s.meter.Pays(*p)
	s.applyGrants()
	s.newGaps = true
	return true
}

// Unserved takes the beginning of an outage while it lasts, and otherwise zero. That time may become a gap, so it causes no warning,
// does not end the stay, and is in no interim update. It is still reserved, because a short outage is charged.
func (s *Stay) Unserved(since time.Time) { s.meter.unserved = since }

// StoreGaps tells the store of new gaps, in case another node must make the record. It reports whether there were any.
func (s *Stay) StoreGaps() bool {
	p, changed := &s.Participant, s.newGaps
	s.newGaps = false
	if !changed || s.unpaid {
		return changed
	}
	ctx, cancel := context.WithTimeout(context.Background(), extendTime)
	defer cancel()
	if err := s.service.store.TakeStay(ctx, reserving(*p, s.Reserved()), s.Reserved()); err != nil {
		s.service.logger.Warn("failed to record an outage of a stay", "participant", p.ID, "error", err)
	}
	return true
}

// secondOf is recorded in whole seconds of the stay, so that its record adds up.
func (s *Stay) secondOf(at time.Time) time.Time {
	return s.Participant.JoinedAt.Add(at.Sub(s.meter.start).Truncate(time.Second)).UTC()
}
