package overload

import "time"

const (
	// shedInterval leaves time to see whether the last batch was enough.
	shedInterval = 2 * time.Second
	// maxExtra bounds the further calls of a batch, because each offer costs CPU time, and no node may have room.
	maxExtra = 7
	// fullSeats is the load that an overloaded node without a capacity advertises.
	fullSeats = 1000
)

// Shedder paces load shedding. It sheds calls, not conferences, because the cost is in mixing a caller's audio.
// The zero value is ready.
type Shedder struct {
	last  time.Time
	extra int
}

// Batch is called while audio has gaps. It returns how many calls to move to other nodes now: an eighth, or none
// if the last batch was too recent. After a batch that was not enough it adds some: the node may be starved, or phones behind NATs may
// not have moved.
func (s *Shedder) Batch(now time.Time, calls int) int {
	if now.Sub(s.last) < shedInterval {
		return 0
	}
	if now.Sub(s.last) < 3*shedInterval {
		s.extra = min(2*s.extra+3, maxExtra)
	} else {
		s.extra = 0
	}
	s.last = now
	return 1 + calls/8 + s.extra
}

// AdvertisedSeats is the load that an overloaded node reports, so that new conferences are placed elsewhere.
func AdvertisedSeats(seats, capacity int) int { return max(seats, capacity, fullSeats) }
