package audio

import (
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/server/component"
)

// Observe samples the media engine and acts on the decisions.
func (s *System) Observe() {
	detector, complexity := &s.detector, &s.complexity
	refuse, reason := detector.Observe(s.config.Clock.Now(), s.Engine.Load(), s.config.Callers())
	s.capacity.Store(int64(detector.Capacity()))
	s.audioGaps.Store(detector.Gaps())
	s.Video.Balance(detector.Strained())
	if complexity.Observe(detector.Busy()) {
		s.Codecs.Economize(complexity.Reduced())
		s.config.Logger.Info("Opus complexity changed with the load", "reduced", complexity.Reduced())
	}
	switch was := s.overloaded.Swap(refuse); {
	case refuse && !was:
		s.config.Logger.Error("media overload: new callers are refused", "because", reason, "fix", "add nodes, or give this one more processors")
	case !refuse && was:
		s.config.Logger.Info("new callers are accepted again")
	}
}

// Shed moves calls to other nodes while audio has gaps. Their callers hear a short break.
func (s *System) Shed(callers *member.Service) {
	if !s.config.LoadRelief || !s.audioGaps.Load() {
		return
	}
	if batch := s.shedder.Batch(s.config.Clock.Now(), callers.Staying()); batch > 0 {
		callers.Shed(batch, func(offered int) {
			if offered > 0 {
				s.config.Logger.Warn("media overload: moving calls to other nodes", "calls", offered)
			}
		})
	}
}

// CustomerShare is a customer's share of the CPU for each kind of work. It protects audio, so it applies only during calls.
func (s *System) CustomerShare() float64 {
	if !s.Engine.Active() {
		return 0
	}
	return float64(s.config.CustomerCPU) / 100
}

// Overloaded reports whether new callers must be refused.
func (s *System) Overloaded() bool { return s.overloaded.Load() }

// Filled reports whether the calls admitted since the last sample will take audio to its limit. New ones then wait for the next sample.
// An overloaded node is not filled: it refuses them without a wait.
func (s *System) Filled() bool {
	capacity := s.capacity.Load()
	return capacity > 0 && !s.Overloaded() && int64(s.config.Callers()) >= capacity
}

// HasGaps reports whether callers hear the overload.
func (s *System) HasGaps() bool { return s.audioGaps.Load() }

// Metrics registers its metrics.
func (s *System) Metrics(gauge, counter component.Metric) {
	gauge("rtp_port_pairs_in_use", "RTP port pairs that have calls.", func() float64 { return float64(s.Ports.InUse()) })
	gauge("rtp_sessions", "Calls that use an RTP port.", func() float64 { return float64(s.Ports.Calls()) })
	counter("rtp_unclaimed_total", "Packets at RTP ports that matched no call, or more than one.",
		func() float64 { return float64(s.Ports.Unclaimed()) })
	gauge("overloaded", "1 while admission control refuses new calls to protect audio quality.",
		func() float64 { return component.Flag(s.overloaded.Load()) })
	gauge("media_mixers", "Active mixers.", func() float64 { return float64(s.Engine.Load().Tickers) })
	gauge("media_forwarded_calls", "Calls whose audio is forwarded to the other party without mixing; two for each conversation.",
		func() float64 { return float64(s.Engine.Load().Forwarded) })
	gauge("media_workers", "Threads that mix audio; each can use one CPU.", func() float64 { return float64(s.Engine.Load().Workers) })
	counter("media_ticks_total", "Ticks of the media engine.", func() float64 { return float64(s.Engine.Load().Ticks) })
	counter("media_ticks_late_total", "Ticks that began more than 5 ms late.", func() float64 { return float64(s.Engine.Load().Late) })
	counter("media_ticks_skipped_total", "Ticks skipped after a stall.", func() float64 { return float64(s.Engine.Load().Skipped) })
	counter("media_busy_seconds_total", "Time spent in ticks, over all workers.", func() float64 { return s.Engine.Load().Busy.Seconds() })
	gauge("memory_limit_bytes", "The setting memory-limit, or the limit of the node's cgroup; 0: there is none.",
		func() float64 { return float64(s.Garbage.Limit) })
	s.Video.Metrics(gauge, counter)
	if s.Links == nil {
		return
	}
	counter("voices_sent_total", "Media link datagrams sent to other nodes.", func() float64 { return float64(s.Links.Stats().Sent) })
	counter("voices_taken_total", "Media link datagrams accepted from other nodes.",
		func() float64 { return float64(s.Links.Stats().Taken) })
	counter("voices_strange_total", "Datagrams at the media link port from unknown senders, which were dropped.",
		func() float64 { return float64(s.Links.Stats().Rejected) })
}
