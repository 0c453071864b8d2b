package bandwidth

import (
	"math/rand/v2"
	"testing"
	"time"
)

// path is a bottleneck with a queue, and a sender who uses all of its estimate.
type path struct {
	capacity int
	buffer   time.Duration
	loss     float64

	estimator   *Estimator
	random      *rand.Rand
	now, freeAt time.Duration
	credit      int
	inFlight    []report
}

type report struct {
	sequence uint16
	received bool
	arrival  time.Duration
}

const desired, oneWay = 3_000_000, 30 * time.Millisecond

func (p *path) send(size int) {
	p.freeAt = max(p.freeAt, p.now)
	fits := p.freeAt-p.now <= p.buffer
	if fits {
		p.freeAt += time.Duration(8*size) * time.Second / time.Duration(p.capacity)
	}
	p.inFlight = append(p.inFlight, report{p.estimator.Sent(size, p.now), fits && p.random.Float64() >= p.loss, p.freeAt + oneWay})
}

// run returns the mean estimate, and the share of the time with a queue that would disturb a conversation.
func (p *path) run(d time.Duration) (mean int, queued float64) {
	const step = 20 * time.Millisecond
	steps := int(d / step)
	for i := range steps {
		p.now += step
		for p.credit += p.estimator.Rate() / 8 / 50; p.credit > 0; p.credit -= 900 {
			p.send(900)
		}
		for p.estimator.Padding(p.now) > 0 {
			p.send(320)
		}
		if i%5 == 0 {
			for ; len(p.inFlight) > 0 && p.inFlight[0].arrival+oneWay < p.now; p.inFlight = p.inFlight[1:] {
				r := p.inFlight[0]
				p.estimator.Feedback(r.sequence, r.received, r.arrival+time.Hour)
			}
			p.estimator.Update(desired, p.now)
		}
		mean += p.estimator.Rate() / steps
		if p.freeAt-p.now > 150*time.Millisecond {
			queued += 1 / float64(steps)
		}
	}
	return mean, queued
}

func TestEstimateFollowsTheCapacity(t *testing.T) {
	for name, p := range map[string]path{
		"deep queue":    {buffer: 2 * time.Second},
		"usual queue":   {buffer: 200 * time.Millisecond},
		"shallow queue": {buffer: 25 * time.Millisecond},
		"5 % loss":      {buffer: 200 * time.Millisecond, loss: 0.05},
	} {
		p.estimator, p.random = NewEstimator(), rand.New(rand.NewPCG(1, 2))
		for _, p.capacity = range []int{300_000, 10_000_000, 1_000_000, 300_000} {
			p.run(30 * time.Second)
			best := min(p.capacity, desired)
			if mean, queued := p.run(2 * time.Minute); mean < best*7/10 || mean > best || queued > 0.03 {
				t.Errorf("%s at %d bit/s: estimate %d, long queue %.0f %% of the time", name, p.capacity, mean, 100*queued)
			}
		}
	}
}

func TestEstimateRisesWithinSeconds(t *testing.T) {
	p := path{capacity: 10_000_000, buffer: time.Second, estimator: NewEstimator(), random: rand.New(rand.NewPCG(1, 2))}
	p.run(3 * time.Second)
	if p.estimator.Rate() != desired {
		t.Errorf("estimate %d", p.estimator.Rate())
	}
}

func TestReceiverWithoutFeedbackGetsNothing(t *testing.T) {
	e := NewEstimator()
	for now := time.Duration(0); now < 30*time.Second; now += 20 * time.Millisecond {
		e.Sent(1000, now)
		e.Update(desired, now)
	}
	if e.Rate() != lowest {
		t.Errorf("estimate %d", e.Rate())
	}
}
