package ownership

// stream is the history of an endpoint's RTP. It is the only evidence about an endpoint that ignores the CSeq: one that has never paused,
// and stops while a rival may be at work, has most likely moved. That is enough to withhold its audio, but not to drop its call.
type stream uint8

const (
	steady   stream = iota
	stopped         // for the first time
	withheld        // stopped, and it gets no audio
	pausing         // it has stopped and resumed, so its silence means nothing
)

func (m *Machine) watchStream(f Facts) (effects []Effect) {
	s, heard := &m.stream, f.Endpoint.heard()
	if *s == withheld && (!f.Endpoint.Stopped() || !m.unsure(f)) {
		*s, effects = stopped, []Effect{ResumeAudio{}}
	}
	switch {
	case *s == steady && f.Endpoint.Stopped() && f.Endpoint.HasStreamed:
		*s = stopped
	case *s == stopped && heard && (!m.stall.since.IsZero() || m.contest.inAftermath(f)): // the pause was not the endpoint's own
		*s = steady
	case *s == stopped && heard:
		*s = pausing
	}
	return effects
}

// withhold follows a probe of an endpoint that accepts any CSeq.
func (m *Machine) withhold(f Facts) []Effect {
	if m.stream != stopped && m.stream != withheld || !f.Endpoint.Stopped() {
		return nil
	}
	m.stream = withheld
	return []Effect{WithholdAudio{}}
}
