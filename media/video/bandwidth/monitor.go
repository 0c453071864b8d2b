package bandwidth

import (
	"math"
	"time"
)

const (
	// A Monitor judges the last samples, each of which has the packets that have arrived within sampleTime.
	minSamples, samples = 3, 10
	sampleTime          = 100 * time.Millisecond
	// baseTime is for how long at least the lowest delay is remembered. Routes change, and clocks drift.
	baseTime = 10 * time.Second
	// maxQueue is the queueing delay that counts as congestion. Audio waits in the same queue.
	maxQueue = 60 * time.Millisecond
	// randomLoss is the share of packets that a path may lose without being congested.
	randomLoss = 0.1
)

// Monitor detects congestion on a path. The zero value is ready.
type Monitor struct {
	recent [samples]sample // the newest first
	used   int

	base   [2]time.Duration // the lowest delay in this period, and in the one before
	baseAt time.Duration
	based  bool
}

type sample struct {
	first                 time.Duration // arrival
	delay                 time.Duration // the lowest, so that a burst or a busy receiver is not taken for a queue
	bytes, received, lost int
}

// Received counts a packet. The two times may be by different clocks.
func (m *Monitor) Received(size int, sent, arrived time.Duration) {
	delay := arrived - sent
	if !m.based {
		m.base, m.baseAt, m.based = [2]time.Duration{delay, delay}, sent, true
	} else if sent-m.baseAt > baseTime {
		m.base, m.baseAt = [2]time.Duration{delay, m.base[0]}, sent
	}
	m.base[0] = min(m.base[0], delay)

	s := &m.recent[0]
	if m.used == 0 || (arrived-s.first).Abs() >= sampleTime {
		copy(m.recent[1:], m.recent[:])
		*s, m.used = sample{first: arrived, delay: delay}, min(m.used+1, samples)
	}
	s.delay = min(s.delay, delay)
	s.bytes += size
	s.received++
}

// Lost counts lost packets. A negative number takes back those that were only late.
func (m *Monitor) Lost(packets int) { m.recent[0].lost += packets }

// Restart forgets the samples, after the load on the path has changed.
func (m *Monitor) Restart() { m.used = 0 }

// Congested reports whether the path is given more than it carries. A queue that is draining does not count.
func (m *Monitor) Congested() bool {
	return m.lossy() || m.queue() > maxQueue && !m.drains()
}

func (m *Monitor) drains() bool {
	newest, oldest := m.recent[0], m.recent[m.used-1]
	return oldest.delay-newest.delay > (newest.first-oldest.first)/10
}

// queue returns the queueing delay that has stood for three samples.
func (m *Monitor) queue() time.Duration {
	if m.used < minSamples {
		return 0
	}
	return min(m.recent[0].delay, m.recent[1].delay, m.recent[2].delay) - min(m.base[0], m.base[1])
}

// lossy reports whether loss exceeds randomLoss by more than chance explains, which is much in a few packets.
func (m *Monitor) lossy() bool {
	var lost, all float64
	for _, s := range m.recent[:m.used] {
		lost, all = lost+float64(s.lost), all+float64(s.lost+s.received)
	}
	return m.used >= minSamples && lost > 1+all*randomLoss+2*math.Sqrt(all*randomLoss*(1-randomLoss))
}

// rate returns the bit/s that have arrived in the last half second, or 0 if that is not known yet.
func (m *Monitor) rate() int {
	if m.used < minSamples {
		return 0
	}
	complete, bytes := m.recent[1:min(m.used, 1+samples/2)], 0
	for _, s := range complete {
		bytes += s.bytes
	}
	return int(float64(8*bytes) / max(m.recent[0].first-complete[len(complete)-1].first, sampleTime).Seconds())
}
