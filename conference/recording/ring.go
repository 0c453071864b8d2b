package recording

import (
	"sync/atomic"

	"github.com/conclave-voice/conclave/conference/mixer"
)

const (
	// ringSeconds of the mix fit into the ring at maxRate; at lower ones it is more.
	ringSeconds = 2
	maxRate     = mixer.MaxRate
	// ringVoices is the number of simultaneous 16 kHz speakers whose tracks have room for 2 s.
	ringVoices = 32
)

// head describes one 20 ms frame in the ring.
type head struct {
	port *mixer.Port // the speaker; nil: the mix
	tick uint64      // of the segment, from 0
	rate int         // Hz
	n    int         // samples
}

// ring is a non-blocking buffer with one producer, the tick, and one consumer, the writer. put fails when it is full.
type ring struct {
	heads   []head
	samples []int16
	// Running totals; only their differences matter.
	in, out       atomic.Uint64 // heads
	written, read atomic.Uint64 // samples
}

func newRing(tracks bool) *ring {
	heads, samples := ringSeconds*50*maxRate/8000, ringSeconds*maxRate
	if tracks {
		heads += ringSeconds * 50 * ringVoices
		samples += ringSeconds * 16000 * ringVoices
	}
	return &ring{heads: make([]head, heads), samples: make([]int16, samples)}
}

// put copies a frame in, and reports whether there was room.
func (r *ring) put(h head, pcm []int16) bool {
	in, written := r.in.Load(), r.written.Load()
	if in-r.out.Load() == uint64(len(r.heads)) || int(written-r.read.Load())+len(pcm) > len(r.samples) {
		return false
	}
	at := int(written % uint64(len(r.samples)))
	n := copy(r.samples[at:], pcm)
	copy(r.samples, pcm[n:])
	h.n = len(pcm)
	r.heads[in%uint64(len(r.heads))] = h
	r.written.Store(written + uint64(len(pcm)))
	r.in.Store(in + 1)
	return true
}

// take copies the oldest frame into pcm, which must fit any frame. ok is false if there is none.
func (r *ring) take(pcm []int16) (h head, frame []int16, ok bool) {
	out := r.out.Load()
	if out == r.in.Load() {
		return head{}, nil, false
	}
	slot := &r.heads[out%uint64(len(r.heads))]
	h = *slot
	slot.port = nil
	read := r.read.Load()
	at := int(read % uint64(len(r.samples)))
	frame = pcm[:h.n]
	n := copy(frame, r.samples[at:])
	copy(frame[n:], r.samples)
	r.read.Store(read + uint64(h.n))
	r.out.Store(out + 1)
	return h, frame, true
}

// oldest returns the head that take would return next. Only the consumer may call it.
func (r *ring) oldest() (h head, ok bool) {
	out := r.out.Load()
	if out == r.in.Load() {
		return head{}, false
	}
	return r.heads[out%uint64(len(r.heads))], true
}

// isNearlyFull reports whether more than three quarters are used.
func (r *ring) isNearlyFull() bool {
	return int(r.written.Load()-r.read.Load()) > len(r.samples)*3/4 || int(r.in.Load()-r.out.Load()) > len(r.heads)*3/4
}

// renumber makes first tick 0. It must not run concurrently with put or take.
func (r *ring) renumber(first uint64) {
	for i := r.out.Load(); i != r.in.Load(); i++ {
		r.heads[i%uint64(len(r.heads))].tick -= first
	}
}
