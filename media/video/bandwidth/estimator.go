package bandwidth

import (
	"time"

	"github.com/conclave-voice/conclave/media/video/stream"
)

const (
	// Bounds of an estimate, in bit/s. The lowest is below any layer, so that a very weak path is left to audio.
	lowest, initial, highest = 60_000, 800_000, 10_000_000
	// usable is the part of a path's capacity that is planned with. The rest is for retransmissions, key frames and headers.
	usable = 0.8

	// settleTime is how long a lower estimate may take to have an effect, because layers change at key frames.
	settleTime = 500 * time.Millisecond
	// A probe lasts until probeSamples of it have arrived, or for probeTime at most.
	probeSamples, probeTime = 7, 2 * time.Second
	// The pause between probes doubles with each one that fails.
	minPause, maxPause = time.Second, 16 * time.Second
	// feedbackTimeout is how long packets may go unreported before the path counts as congested.
	feedbackTimeout, feedbackPackets = 2 * time.Second, 20
	// maxBurst bounds the padding that is sent at once.
	maxBurst = 40 * time.Millisecond

	historySize = 1024
)

// Estimator estimates the bandwidth to one receiver. Create one with NewEstimator.
type Estimator struct {
	rate     int
	capacity int // the arrival rate at the last congestion
	monitor  Monitor

	history    [historySize]sentPacket // by transport-wide sequence number
	next       int64
	judgedFrom time.Duration // earlier packets were sent under another estimate
	unreported int           // packets since the last feedback
	waitsSince time.Duration // when the first of them was sent

	probe     probe
	nextProbe time.Duration
	pause     time.Duration
}

type sentPacket struct {
	at   time.Duration
	size int // 0 once it is reported
}

// probe is a trial of a higher rate.
type probe struct {
	goal         int // 0: there is no probe
	began, until time.Duration
	owed         int // bytes that were due until then
}

// NewEstimator returns an estimator with a cautious first estimate.
func NewEstimator() *Estimator { return &Estimator{rate: initial, pause: minPause} }

// Assume replaces the estimate.
func (e *Estimator) Assume(rate int) { e.rate = rate }

// Rate returns the estimate, in bit/s.
func (e *Estimator) Rate() int { return e.rate }

// Sent counts a packet, and returns its transport-wide sequence number.
func (e *Estimator) Sent(size int, now time.Duration) uint16 {
	e.history[e.next%historySize] = sentPacket{now, size}
	e.probe.owed -= size
	e.unreported++
	if e.unreported == 1 {
		e.waitsSince = now
	}
	e.next++
	return uint16(e.next - 1)
}

// Feedback takes the receiver's report on a packet. The arrival is by the receiver's clock.
func (e *Estimator) Feedback(sequence uint16, received bool, arrival time.Duration) {
	n := stream.Extend(e.next, sequence)
	if n < max(e.next-historySize, 0) || n >= e.next {
		return
	}
	p := &e.history[n%historySize]
	switch {
	case p.size == 0 || p.at < e.judgedFrom:
	case received:
		e.monitor.Received(p.size, p.at, arrival)
	default:
		e.monitor.Lost(1)
	}
	p.size, e.unreported = 0, 0
}

// Update revises the estimate, ten times a second. desired is the rate that the sender would like to use.
func (e *Estimator) Update(desired int, now time.Duration) {
	deaf := e.unreported > feedbackPackets && now-e.waitsSince > feedbackTimeout
	arrives := int(usable * float64(e.monitor.rate()))
	switch probing := e.probe.goal > 0; {
	case probing && (e.monitor.lossy() || e.monitor.queue() > maxQueue/2 || now-e.probe.began > probeTime):
		e.abortProbe(arrives, now)
	case probing && e.monitor.used >= probeSamples:
		if proven := int(float64(arrives) / (1 - randomLoss)); proven < e.probe.goal {
			e.abortProbe(arrives, now)
		} else {
			e.rate, e.probe, e.pause = e.probe.goal, probe{}, max(e.pause/2, minPause)
		}
	case probing:
	case deaf || e.monitor.Congested():
		// A still picture needs far less than the path carries, so the arrival rate alone could be much too low.
		e.backOff(min(max(arrives, e.rate/3), int(usable*float64(e.rate))), now)
	case e.rate < min(desired, highest) && now >= e.nextProbe && e.clear(now):
		e.probe, e.judgedFrom = probe{goal: min(desired, highest, e.step()), began: now, until: now}, now
		e.monitor.Restart()
	}
}

// clear reports whether the path is known to have no queue, or has been idle.
func (e *Estimator) clear(now time.Duration) bool {
	idle := e.next == 0 || now-e.history[(e.next-1)%historySize].at > settleTime
	return idle || e.monitor.used >= minSamples && e.monitor.queue() <= maxQueue/2
}

// step is small up to the capacity that was measured last, because a probe beyond it disturbs the audio.
func (e *Estimator) step() int {
	if e.rate < e.capacity {
		return e.rate * 5 / 4
	}
	return 2 * e.rate
}

func (e *Estimator) abortProbe(arrives int, now time.Duration) {
	e.backOff(max(e.rate, min(arrives, e.probe.goal)), now)
	e.pause = min(2*e.pause, maxPause)
}

func (e *Estimator) backOff(rate int, now time.Duration) {
	e.rate, e.capacity, e.probe, e.unreported = max(rate, lowest), e.monitor.rate(), probe{}, 0
	e.judgedFrom, e.nextProbe = now+settleTime, now+settleTime+e.pause
	e.monitor.Restart()
}

// Padding returns how many bytes a probe needs now, in addition to the video.
func (e *Estimator) Padding(now time.Duration) int {
	p := &e.probe
	if p.goal == 0 {
		return 0
	}
	p.owed += int(min(now-p.until, maxBurst).Seconds() * float64(p.goal) / usable / 8)
	p.until = now
	return max(p.owed, 0)
}

// Report replaces all of the above for a receiver that sends only RTCP reports, every few seconds.
func (e *Estimator) Report(loss float64, desired int) {
	switch {
	case loss > randomLoss:
		e.rate = max(int(float64(e.rate)*usable*(1-loss)), lowest)
	case loss < randomLoss/2 && e.rate < desired:
		e.rate = min(e.rate*5/4, highest)
	}
}
