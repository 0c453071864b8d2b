package mediastats

import (
	"slices"
	"sync"
)

// bounds are the upper bounds of the histogram's buckets. Most calls score between 4 and 4.4; below 3.6 many listeners
// are dissatisfied (G.107 Annex B).
var bounds = [...]float64{1.5, 2, 2.5, 3, 3.3, 3.6, 3.8, 4, 4.1, 4.2, 4.3, 4.4, 4.5}

// MOSBucket is the label set of a MOS histogram.
type MOSBucket struct {
	Codec    string
	Outbound bool // the audio to callers; otherwise from them
}

// MOSCounts is a MOS histogram.
type MOSCounts struct {
	Count uint64
	Sum   float64
	Below map[float64]uint64 // cumulative counts by upper bound
}

// Histogram counts finished stays by their mean MOS, for each codec and direction. The zero value is ready.
type Histogram struct {
	mu     sync.Mutex
	counts map[MOSBucket]*tally
}

type tally struct {
	sum     float64
	buckets [len(bounds) + 1]uint64
}

// Add counts the known directions of a stay.
func (h *Histogram) Add(q Quality) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.add(MOSBucket{Codec: q.Codec}, q.Inbound)
	h.add(MOSBucket{Codec: q.Codec, Outbound: true}, q.Outbound)
}

func (h *Histogram) add(grade MOSBucket, d Direction) {
	if !d.Known() {
		return
	}
	if h.counts == nil {
		h.counts = map[MOSBucket]*tally{}
	}
	t := h.counts[grade]
	if t == nil {
		t = &tally{}
		h.counts[grade] = t
	}
	t.sum += d.MeanMOS
	at, _ := slices.BinarySearch(bounds[:], d.MeanMOS)
	t.buckets[at]++
}

// Snapshot returns the counts so far.
func (h *Histogram) Snapshot() map[MOSBucket]MOSCounts {
	h.mu.Lock()
	defer h.mu.Unlock()
	all := map[MOSBucket]MOSCounts{}
	for grade, t := range h.counts {
		g := MOSCounts{Sum: t.sum, Below: map[float64]uint64{}}
		for i, n := range t.buckets {
			g.Count += n
			if i < len(bounds) {
				g.Below[bounds[i]] = g.Count
			}
		}
		all[grade] = g
	}
	return all
}
