package server

import "github.com/conclave-voice/conclave/media/overload"

// applyOverload samples the media engine and acts on the decisions.
func (n *Node) applyOverload(detector *overload.Detector, complexity *overload.Complexity) {
	refuse, reason := detector.Observe(n.clock.Now(), n.media.Load())
	n.audioGaps.Store(detector.Gaps())
	n.video.Balance(detector.Strained())
	if complexity.Observe(detector.Busy()) {
		n.codecs.Economize(complexity.Reduced())
		n.logger.Info("Opus complexity changed with the load", "reduced", complexity.Reduced())
	}
	switch was := n.overloaded.Swap(refuse); {
	case refuse && !was:
		n.logger.Error("media overload: new callers are refused", "because", reason, "fix", "add nodes, or give this one more processors")
	case !refuse && was:
		n.logger.Info("new callers are accepted again")
	}
}

// shedLoad moves calls to other nodes while audio has gaps. Their callers hear a short break.
func (n *Node) shedLoad(shedder *overload.Shedder) {
	if !n.config.LoadRelief || !n.audioGaps.Load() {
		return
	}
	if batch := shedder.Batch(n.clock.Now(), n.calls.Staying()); batch > 0 {
		if moved := n.calls.Members.Shed(batch); moved > 0 {
			n.logger.Warn("media overload: moving calls to other nodes", "calls", moved)
		}
	}
}

// seats is the load that the node advertises.
func (n *Node) seats() int {
	seats := n.host.Load().Seats
	if n.overloaded.Load() || n.audioGaps.Load() || n.full.Load() != nil {
		return overload.AdvertisedSeats(seats, n.config.MaxParticipants)
	}
	return seats
}
