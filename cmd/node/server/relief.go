package server

import "time"

// relieveEvery is the pause between two looks whether an overloaded node has to give calls away. Meanwhile it sees whether
// the last ones were enough.
const relieveEvery = 2 * time.Second

// relieve gives an eighth of the callers to other nodes if this one has too little processor time for their audio, as on a machine
// that others use. They hear a short break, for their telephones are called from another address. That a conference is here
// costs next to nothing.
func (n *Node) relieve(last time.Time) time.Time {
	now := n.clock.Now()
	if !n.config.LoadRelief || !n.broken.Load() || now.Sub(last) < relieveEvery {
		return last
	}
	if given := n.calls.HandOver(1 + n.calls.Staying()/8); given > 0 {
		n.logger.Warn("calls are given to other nodes: this one is too busy for their audio", "calls", given)
	}
	return now
}
