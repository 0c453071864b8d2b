package sfu

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/media/video/bandwidth"
	"github.com/conclave-voice/conclave/media/video/selection"
)

// outageTime is the silence after which a link is judged anew: the other node was idle, cut off or restarted.
const outageTime = time.Second

// route is the link to another node's router. Audio shares the network with it, so a node subscribes to less when the link is congested.
type route struct {
	node     string
	transmit func(node string, datagram []byte)
	sent     atomic.Uint32

	mu       sync.Mutex
	monitor  bandwidth.Monitor
	governor selection.Governor
	highest  uint32
	sentAt   int64 // of the last datagram, in extended ms
	heardAt  time.Duration
}

func (r *Router) route(node string) *route {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.routes[node] == nil {
		r.routes[node] = &route{node: node, transmit: r.config.Send}
	}
	return r.routes[node]
}

func (r *Router) worstRoute(now time.Duration) (worst selection.Limit) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, route := range r.routes {
		worst = max(worst, route.limit(now))
	}
	return worst
}

func (r *route) send(datagram []byte) {
	order.PutUint32(datagram, r.sent.Add(1))
	r.transmit(r.node, datagram)
}

func (r *route) received(m message, size int, now time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now-r.heardAt > outageTime {
		r.monitor, r.highest = bandwidth.Monitor{}, m.number-1
	}
	r.heardAt, r.sentAt = now, r.sentAt+int64(int32(m.sentAt-uint32(r.sentAt)))
	r.monitor.Received(size, time.Duration(r.sentAt)*time.Millisecond, now)
	step := max(int32(m.number-r.highest), 0)
	r.monitor.Lost(int(step) - 1)
	r.highest += uint32(step)
}

// limit returns how much video this node may take from the other.
func (r *route) limit(now time.Duration) selection.Limit {
	r.mu.Lock()
	defer r.mu.Unlock()
	congested := now-r.heardAt <= outageTime && r.monitor.Congested()
	r.governor.Observe(congested, now)
	if congested {
		r.monitor.Restart()
	}
	return r.governor.Limit()
}

func (r *route) requestPackets(l *layer, sequences []uint16) {
	b := l.track.begin(typeNACK, l.index)
	for _, sequence := range sequences {
		b = order.AppendUint16(b, sequence)
	}
	r.send(b)
}

func (r *route) requestKeyFrame(l *layer) { r.send(l.track.begin(typeKeyFrame, l.index)) }
