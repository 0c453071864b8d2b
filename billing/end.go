package billing

import (
	"encoding/json"
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
)

// End adds the stay's own evidence, and writes the record of the verdict. It never waits for the database: only for the journal's disk
// or, without a journal, for room in the queue (see [Settler]).
func (s *Stay) End(e ending.Evidence, quality json.RawMessage) (store.XDR, ending.Rule) {
	e.Stay.Began, e.Stay.PaidUntil = s.meter.start, s.meter.Limit()
	v := ending.Decide(e)
	x := s.recordOf(v)
	x.Continued = e.Stay.Secondary && v.Charge == ending.Rated && s.meter.outlasted(v.End)
	if over := store.TotalOf(x) - s.meter.Reserved(); over > 0 {
		s.service.logger.Warn("stay cost more than was reserved: the database was unavailable",
			"participant", x.ID, "account", x.AccountID, "over", over)
	}
	if v.Charge == ending.Rated {
		x.Quality = quality
		if s.scores != nil {
			x.Inbound, x.Outbound = s.scores.inbound, s.scores.outbound
		}
	}
	return s.post(x), v.Rule
}

// Settle is End without further evidence.
func (s *Stay) Settle(at time.Time, cause store.ReleaseCause, quality json.RawMessage) store.XDR {
	x, _ := s.End(ending.Evidence{At: at, Cause: cause}, quality)
	return x
}

// Unanswered is End for a call that was never answered.
func (s *Stay) Unanswered(at time.Time, cause store.ReleaseCause) store.XDR {
	x, _ := s.End(ending.Evidence{At: at, Cause: cause, Unanswered: true}, nil)
	return x
}

// Void is End for a stay that never took place, such as one that the conference did not admit.
func (s *Stay) Void(at time.Time, cause store.ReleaseCause) store.XDR {
	x, _ := s.End(ending.Evidence{At: at, Cause: cause, Stay: ending.Stay{Unused: true}}, nil)
	return x
}

// Withdraw is Void for a caller who will try again at once. It writes no xDR, so that the call has only one.
func (s *Stay) Withdraw(at time.Time, cause store.ReleaseCause) {
	s.report(Elsewhere.Stop, blank(s.Participant, s.RoomName, s.recorded(at), cause))
	if s.unpaid {
		return
	}
	if credit := s.service.credit; credit != nil {
		credit.ended(s.Participant.ID, 0)
	}
	s.forgetCopy()
	s.service.refuse(s.Participant)
}

// recorded converts local time to the record's time, which follows the clock of the node where the stay began.
func (s *Stay) recorded(at time.Time) time.Time {
	return s.Participant.JoinedAt.Add(at.Sub(s.meter.start))
}

// Rated sets the media quality of both directions for the xDR. Call it before End.
func (s *Stay) Rated(inbound, outbound store.Score) { s.scores = &scores{inbound, outbound} }

type scores struct{ inbound, outbound store.Score }

// recordOf takes a verdict by this node's clock.
func (s *Stay) recordOf(v ending.Verdict) store.XDR {
	if v.Charge != ending.NeverBegun {
		v.End = s.recorded(v.End)
	}
	return recordOf(s.Participant, s.RoomName, v, s.service.logger)
}

// post sends the record to the database and to an external billing system.
func (s *Stay) post(x store.XDR) store.XDR {
	x.RecordedAt = micros(s.service.clock.Now())
	s.report(Elsewhere.Stop, x)
	s.service.calls.remove(s)
	if !s.unpaid {
		s.releaseSpend(x)
		s.service.settle(x)
	}
	return x
}
