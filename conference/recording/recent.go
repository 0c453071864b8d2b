package recording

import (
	"maps"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/store"
)

// Recent buffers the last seconds of a recording that another node writes. If that node fails, the next segment starts with them
// (see Spec.Before). It is a mixer.Tap.
type Recent struct {
	tracks bool
	ring   *ring
	ticks  uint64              // that there were
	old    [maxRate / 50]int16 // what makes room

	mu    sync.Mutex
	ports map[*mixer.Port]store.ParticipantID
}

var _ mixer.Tap = (*Recent)(nil)

// NewRecent returns an empty buffer. With tracks, it also keeps each participant's audio.
func NewRecent(tracks bool) *Recent {
	return &Recent{tracks: tracks, ring: newRing(tracks), ports: map[*mixer.Port]store.ParticipantID{}}
}

// Frame receives the mix of one tick.
func (r *Recent) Frame(rate int, mix []int16) {
	r.put(head{tick: r.ticks, rate: rate}, mix)
	r.ticks++
}

// Voice receives one port's audio for the tick that the next Frame completes.
func (r *Recent) Voice(p *mixer.Port, rate int, pcm []int16) {
	if r.tracks {
		r.put(head{port: p, tick: r.ticks, rate: rate}, pcm)
	}
}

// Lost is called after a panic in Voice or Frame. The buffered audio is kept.
func (r *Recent) Lost() {}

// Track assigns a port to a participant.
func (r *Recent) Track(p *mixer.Port, id store.ParticipantID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ports[p] = id
}

// put lets the oldest go for what there is no room for.
func (r *Recent) put(h head, pcm []int16) {
	for !r.ring.put(h, pcm) {
		r.ring.take(r.old[:])
	}
}

// continueFrom begins the segment with the last of what r has, for at most as long as it says. The mixer must not have r any more.
func (s *Segment) continueFrom(r *Recent, length time.Duration) {
	first := r.ticks - min(r.ticks, uint64(length/engine.FrameTime))
	for h, any := r.ring.oldest(); any && (h.tick < first || r.ring.isNearlyFull()); h, any = r.ring.oldest() {
		r.ring.take(r.old[:])
	}
	first = r.ticks
	if h, any := r.ring.oldest(); any {
		first = h.tick
	}
	r.ring.renumber(first)
	s.ring = r.ring
	s.ticks.Store(r.ticks - first)
	s.row.StartedAt = s.row.StartedAt.Add(-time.Duration(r.ticks-first) * engine.FrameTime)
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.Copy(s.ports, r.ports)
	s.wake <- struct{}{}
}
