package ownership

import "time"

// stream is the history of an endpoint's RTP. It is the only evidence about an endpoint that ignores the CSeq: one that has never paused,
// and stops while a rival may be at work, has most likely moved. That is enough to withhold its audio, but not to drop its call.
type stream struct {
	flow      flow
	stoppedAt time.Time
	// safeAt is when the node last had both a leader and its standby site. Rivals give up within RecoveryTimeout from then.
	safeAt time.Time
}

type flow uint8

const (
	steady   flow = iota
	stopped       // for the first time
	withheld      // stopped, and it gets no audio
	pausing       // it has stopped and resumed, so its silence means nothing
)

func (m *Machine) watchStream(f Facts) (effects []Effect) {
	s := &m.stream
	if !f.Leaderless && f.Standby.Lapse == 0 {
		s.safeAt = f.Now
	}
	resumed := f.Endpoint.Quiet < f.Now.Sub(s.stoppedAt)
	if s.flow == withheld && (resumed || f.Endpoint.Excused || !m.unsure(f)) {
		s.flow, effects = stopped, []Effect{ResumeAudio{}}
	}
	switch {
	case s.flow == steady && f.Endpoint.Stopped() && f.Endpoint.HasStreamed:
		s.flow, s.stoppedAt = stopped, f.Now
	case s.flow != stopped || !resumed:
	case !m.stall.since.IsZero() || m.contest.inAftermath(f): // the pause was not the endpoint's own
		s.flow = steady
	default:
		s.flow = pausing
	}
	return effects
}

// withhold follows a probe of an endpoint that accepts any CSeq.
func (s *stream) withhold(f Facts) []Effect {
	lastHeard := f.Now.Add(-f.Endpoint.Quiet)
	if s.flow != stopped && s.flow != withheld || !f.Endpoint.Stopped() || lastHeard.Sub(s.safeAt) > RecoveryTimeout {
		return nil
	}
	s.flow = withheld
	return []Effect{WithholdAudio{}}
}
