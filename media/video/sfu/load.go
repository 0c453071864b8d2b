package sfu

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/media/video/selection"
)

// Counters are the totals of a router.
type Counters struct {
	PacketsIn, PacketsOut         atomic.Uint64 // from and to endpoints
	LinkPacketsIn, LinkPacketsOut atomic.Uint64 // from and to other nodes
	BytesOut                      atomic.Uint64 // to both; updated by Balance
	Lost, Retransmitted           atomic.Uint64
	KeyFrameRequests              atomic.Uint64 // to endpoints
	Peers, Sources                atomic.Int64  // of this node, now
	Shedding                      atomic.Int64  // the highest selection.Limit of any customer or link
}

// Counters returns the router's totals.
func (r *Router) Counters() *Counters { return &r.load.Counters }

// load holds the outbound traffic and limits of a node's customers.
type load struct {
	Counters

	mu        sync.Mutex
	at        time.Duration
	customers map[string]*customerLoad
}

type customerLoad struct {
	governor selection.Governor
	rooms    int
	bytes    uint64
}

// Pressure is the state of a node's processors.
type Pressure struct {
	Audio bool // audio is close to its limit
	Video bool // the forwarding goroutines are close to theirs
}

// Balance sheds or restores video. Call it about once a second.
//
// When audio is at risk, all video is shed. When only video's own resources are short, that hits the customers who use at least an
// equal share, so a small meeting does not suffer for a large one.
func (r *Router) Balance(p Pressure) {
	l, rooms, now := &r.load, r.allRooms(), r.now()
	l.mu.Lock()
	defer l.mu.Unlock()
	total, senders := l.collect(rooms)
	bitrate := float64(8*total) / (now - l.at).Seconds()
	short := p.Video || r.config.MaxBitrate > 0 && bitrate > float64(r.config.MaxBitrate)
	l.at = now
	worst := r.worstRoute(now)
	for name, c := range l.customers {
		if c.rooms == 0 {
			delete(l.customers, name)
			continue
		}
		c.governor.Observe(p.Audio || short && c.bytes > 0 && c.bytes*senders >= total, now)
		worst, c.rooms, c.bytes = max(worst, c.governor.Limit()), 0, 0
	}
	for _, room := range rooms {
		room.limit.Store(uint32(l.customers[room.config.Customer].governor.Limit()))
	}
	if was := l.Shedding.Swap(int64(worst)); int64(worst) > was {
		r.config.Logger.Warn("video is reduced because the node or a link is overloaded", "step", worst,
			"audio_load", p.Audio, "video_load", p.Video, "mbit_per_second", int(bitrate/1e6))
	}
}

// collect adds up what the rooms have sent since the last time, and counts the customers who have sent anything.
func (l *load) collect(rooms []*Room) (total, senders uint64) {
	for _, room := range rooms {
		c := l.customers[room.config.Customer]
		if c == nil {
			c = &customerLoad{}
			l.customers[room.config.Customer] = c
		}
		bytes := room.bytesOut.Swap(0)
		if c.bytes == 0 && bytes > 0 {
			senders++
		}
		c.rooms++
		c.bytes += bytes
		total += bytes
	}
	l.BytesOut.Add(total)
	return total, senders
}
