package frame

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/media/video"
)

const (
	// RepairTime is how long a missing packet is waited for.
	RepairTime = 1500 * time.Millisecond
	// maxWaiting is the most packets behind a missing one: RepairTime at about 12 Mbit/s.
	maxWaiting = 2048
	// maxSize is the largest frame, in bytes.
	maxSize = 2 << 20
	// maxSkew is how far a timestamp may be from its packet's arrival before it counts as a jump.
	maxSkew = 2 * time.Second
	// smoothing is the number of frames over which a smaller difference is corrected.
	smoothing = 32
)

// Frame is an encoded picture.
type Frame struct {
	Codec video.Codec
	At    time.Duration // when to show it, on the clock of the arrival times
	Data  []byte        // for H.264, NAL units that each follow a 4-byte length
	Key   bool

	// Only key frames have these.
	Width, Height int
	SPS, PPS      []byte // H.264's parameter sets, which are also in Data
}

type packet struct {
	video.Packet
	arrival time.Duration
}

// Assembler builds the frames of one stream. The zero value is ready.
type Assembler struct {
	waiting []packet // by sequence number
	next    int64
	started bool

	builder   *builder // nil: packets are skipped until a key frame begins
	first     packet   // of the frame in the builder
	decodable bool     // no frame is missing since the last key frame

	timed     bool
	timestamp uint32 // of the last frame
	at        time.Duration

	ready []Frame
}

// Push adds a packet, and keeps its payload. Call Pop after each.
func (a *Assembler) Push(p video.Packet, now time.Duration) {
	if !a.started {
		a.started, a.next = true, p.Sequence
	}
	i, duplicate := slices.BinarySearchFunc(a.waiting, p.Sequence, func(w packet, s int64) int { return cmp.Compare(w.Sequence, s) })
	if !duplicate && p.Sequence >= a.next {
		a.waiting = slices.Insert(a.waiting, i, packet{p, now})
	}
}

// Pop returns the frames that have become complete, in order.
func (a *Assembler) Pop(now time.Duration) []Frame {
	taken := 0
	for _, p := range a.waiting {
		if p.Sequence != a.next {
			if now-p.arrival < RepairTime && len(a.waiting)-taken <= maxWaiting {
				break
			}
			a.lose()
		}
		a.next = p.Sequence + 1
		if len(p.Payload) > 0 {
			a.add(p)
		}
		taken++
	}
	a.waiting = slices.Delete(a.waiting, 0, taken)
	ready := a.ready
	a.ready = nil
	return ready
}

// NeedsKeyFrame reports whether packets are being skipped.
func (a *Assembler) NeedsKeyFrame() bool { return a.started && a.builder == nil }

func (a *Assembler) lose() { a.builder, a.decodable = nil, false }

func (a *Assembler) add(p packet) {
	if a.builder != nil && a.builder.open && p.Timestamp != a.first.Timestamp {
		if p.KeyFrame {
			a.lose() // a switch of layers has cut the frame short
		} else {
			a.complete() // the marker is not reliable (RFC 6184 section 5.1)
		}
	}
	if p.KeyFrame && (a.builder == nil || !a.builder.open) {
		a.builder = newBuilder(p.Codec)
	}
	if a.builder == nil {
		return
	}
	if !a.builder.open {
		a.first = p
	}
	if err := a.builder.add(p.Payload); err != nil {
		a.lose()
	} else if p.Marker {
		a.complete()
	}
}

func (a *Assembler) complete() {
	f, err := a.builder.finish()
	switch {
	case err == errNoPicture:
	case err != nil || !f.Key && !a.decodable:
		a.lose()
	default:
		f.At, a.decodable = a.timeOf(a.first), true
		a.ready = append(a.ready, f)
	}
}

// timeOf spaces frames by their timestamps, which have no jitter, and steers towards their arrival, because the sender's clock drifts.
func (a *Assembler) timeOf(p packet) time.Duration {
	a.at += time.Duration(int32(p.Timestamp-a.timestamp)) * time.Second / video.ClockRate
	if skew := p.arrival - a.at; a.timed && skew.Abs() <= maxSkew {
		a.at += skew / smoothing
	} else {
		a.at = p.arrival
	}
	a.timed, a.timestamp = true, p.Timestamp
	return a.at
}
