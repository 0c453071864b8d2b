package wan

import (
	"fmt"
	"time"
)

// Impairment is one direction's effect on packets. The zero value is a perfect link.
type Impairment struct {
	Delay  time.Duration `json:"delay,omitempty"`  // of every packet
	Jitter time.Duration `json:"jitter,omitempty"` // maximum extra delay, uniformly distributed; preserves order

	Loss      float64 `json:"loss,omitempty"`      // share of packets, 0 to 1
	Duplicate float64 `json:"duplicate,omitempty"` // share of packets that arrive twice
	Reorder   float64 `json:"reorder,omitempty"`   // share of packets that later ones overtake

	// HoldBack is how much later a reordered packet comes; 0: 20 ms.
	HoldBack time.Duration `json:"holdBack,omitempty"`

	Rate int64 `json:"rate,omitempty"` // bit/s; 0: no limit
	// Buffer is the longest queueing delay at the rate limit, beyond which packets are dropped. 0: 200 ms.
	Buffer time.Duration `json:"buffer,omitempty"`
	// MaxPacket is the size in octets, with the IP header, up to which packets pass;
	// larger ones vanish, as in a path with a wrong MTU and no ICMP. 0: no limit.
	MaxPacket int `json:"maxPacket,omitempty"`

	// Up and Down make the link flap: it carries packets for Up, then none for Down, in phase with all links that have the same values.
	// Down 0: no flapping.
	Up   time.Duration `json:"up,omitempty"`
	Down time.Duration `json:"down,omitempty"`
}

const (
	defaultHoldBack = 20 * time.Millisecond
	defaultBuffer   = 200 * time.Millisecond
)

// Validate returns an error that names an invalid field.
func (i Impairment) Validate() error {
	shares := []struct {
		name  string
		value float64
	}{{"loss", i.Loss}, {"duplicate", i.Duplicate}, {"reorder", i.Reorder}}
	for _, s := range shares {
		if !(s.value >= 0 && s.value <= 1) { // NaN too
			return fmt.Errorf("%s %v: give a share from 0 to 1, such as 0.05", s.name, s.value)
		}
	}
	for name, d := range map[string]time.Duration{"delay": i.Delay, "jitter": i.Jitter, "hold back": i.HoldBack, "buffer": i.Buffer, "up": i.Up, "down": i.Down} {
		if d < 0 {
			return fmt.Errorf("%s %v: a time cannot be negative", name, d)
		}
	}
	if (i.Up == 0) != (i.Down == 0) {
		return fmt.Errorf("up %v and down %v: a line that flaps needs both; one that is down all the time is cut", i.Up, i.Down)
	}
	if i.Rate < 0 || i.MaxPacket < 0 {
		return fmt.Errorf("rate %d and largest packet %d: neither can be negative; 0 is no limit", i.Rate, i.MaxPacket)
	}
	return nil
}

// isDown reports whether a flapping link is down now.
func (i Impairment) isDown(now time.Time) bool {
	return i.Down > 0 && time.Duration(now.UnixNano())%(i.Up+i.Down) >= i.Up
}

func (i Impairment) holdBack() time.Duration {
	if i.HoldBack == 0 {
		return defaultHoldBack
	}
	return i.HoldBack
}

func (i Impairment) buffer() time.Duration {
	if i.Buffer == 0 {
		return defaultBuffer
	}
	return i.Buffer
}
