package overload

import "time"

const (
	// shedInterval leaves time to see whether the last batch was enough.
	shedInterval = 2 * time.Second
	// minBatch is for a node with few calls: if it has gaps, it is starved and all must go. And those behind NATs may not move.
	minBatch = 4

	// fullSeats is the load that an overloaded node without a capacity advertises.
	fullSeats = 1000
)

// Shedder paces load shedding. It sheds calls, not conferences, because the cost is in mixing a caller's audio.
// The zero value is ready.
type Shedder struct{ last time.Time }

// Batch is called while audio has gaps. It returns how many calls to move to other nodes now: a few more than an eighth, or none
// if the last batch was too recent.
func (s *Shedder) Batch(now time.Time, calls int) int {
	if now.Sub(s.last) < shedInterval {
		return 0
	}
	s.last = now
	return minBatch + calls/8
}

// AdvertisedSeats is the load that an overloaded node reports, so that new conferences are placed elsewhere.
func AdvertisedSeats(seats, capacity int) int { return max(seats, capacity, fullSeats) }
