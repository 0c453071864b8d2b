package videometer

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

// totals adds up the figures of a call's successive peers. It is safe for concurrent use.
type totals struct {
	mu      sync.Mutex
	peer    *sfu.Peer // may be nil
	earlier sfu.Stats
}

// follow replaces the peer, which has been closed.
func (t *totals) follow(next *sfu.Peer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.earlier = t.sumLocked()
	t.peer, t.earlier.Demand = next, false
}

// sum returns the counters of all peers, with the demand and bandwidth of the latest.
func (t *totals) sum() sfu.Stats {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.sumLocked()
}

func (t *totals) sumLocked() sfu.Stats {
	if t.peer == nil {
		return t.earlier
	}
	s := t.peer.Stats()
	s.Active += t.earlier.Active
	s.PacketsIn += t.earlier.PacketsIn
	s.PacketsOut += t.earlier.PacketsOut
	s.Lost += t.earlier.Lost
	s.Retransmitted += t.earlier.Retransmitted
	s.KeyFrameRequests += t.earlier.KeyFrameRequests
	return s
}

// quality returns nil if no video has flowed.
func (t *totals) quality() *mediastats.Video {
	s := t.sum()
	if s.Active == 0 {
		return nil
	}
	return &mediastats.Video{
		Seconds: int64(s.Active / time.Second), Received: s.PacketsIn, Sent: s.PacketsOut, Lost: s.Lost, Retransmitted: s.Retransmitted,
		KeyFrameRequests: s.KeyFrameRequests, BandwidthKbps: s.Bandwidth / 1000,
	}
}
