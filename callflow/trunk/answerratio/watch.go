package answerratio

import (
	"math"
	"slices"
	"time"
)

const (
	sampleSize  = 50
	perCustomer = sampleSize / 2
	// learnSamples is the number of samples from which the usual ratio counts as known.
	learnSamples = 2
	// lowSamples is the number of clearly low samples that make a drop, unless a normal one lies between them.
	lowSamples = 2
	// deviations is how many standard deviations a sample must lie below the usual ratio to be clearly low.
	deviations = 3
	// halfLife is the age at which a sample has half its weight in the usual ratio.
	halfLife = 24 * time.Hour
	// dropKept is how long a drop is reported after its last sample. The carrier may get no further calls that would clear it.
	dropKept = time.Hour
	// vouchTime is how long an answered call shows that the faults which another customer meets come from that customer's numbers.
	vouchTime = 10 * time.Minute
)

// Attempt is a call that was offered to a carrier. Its JSON is the format between nodes.
type Attempt struct {
	At       time.Time `json:"at"`
	Customer string    `json:"customer"`
	Answered bool      `json:"answered,omitempty"`
	// Fault is set for a failure that a wrong number does not explain, such as a server error.
	Fault bool `json:"fault,omitempty"`
}

// Watch follows the attempts through one carrier. The zero value is ready.
type Watch struct {
	shared     series           // in which each customer has a limited share
	byCustomer map[string]tally // the parts of its sample

	all    series
	faults float64 // in its sample
	// answered has the last answered attempt, and the last one of any other customer.
	answered [2]Attempt
}

// series is a sequence of samples.
type series struct {
	sample  tally
	usual   tally // the earlier samples, weighted by age
	samples int
	judged  time.Time // the last sample
	low     int
	drop    Drop
}

// Drop is an answer ratio well below the usual one. Both are between 0 and 1.
type Drop struct {
	Since        time.Time
	Ratio, Usual float64
}

type tally struct{ answered, unanswered float64 }

func (t tally) attempts() float64 { return t.answered + t.unanswered }

func (t tally) ratio() float64 { return t.answered / t.attempts() }

func (t tally) plus(o tally) tally {
	return tally{t.answered + o.answered, t.unanswered + o.unanswered}
}

func (t tally) times(weight float64) tally { return tally{t.answered * weight, t.unanswered * weight} }

// Add counts an attempt.
func (w *Watch) Add(now time.Time, a Attempt) {
	one := tally{unanswered: 1}
	if a.Answered {
		one = tally{answered: 1}
		if w.answered[0].Customer != a.Customer {
			w.answered[1] = w.answered[0]
		}
		w.answered[0] = a
	}
	w.addShared(now, a.Customer, one)
	vouches := func(o Attempt) bool { return o.Customer != a.Customer && a.At.Sub(o.At) < vouchTime }
	if a.Fault && !slices.ContainsFunc(w.answered[:], vouches) {
		w.faults++
	}
	w.addToAll(now, one)
}

// addShared takes a sample for low if it is so whichever customer is left out.
func (w *Watch) addShared(now time.Time, customer string, one tally) {
	if w.byCustomer[customer].attempts() >= perCustomer {
		return
	}
	if w.byCustomer == nil {
		w.byCustomer = map[string]tally{}
	}
	s := &w.shared
	s.sample, w.byCustomer[customer] = s.sample.plus(one), w.byCustomer[customer].plus(one)
	if s.sample.attempts() < sampleSize {
		return
	}
	var others []tally
	for _, own := range w.byCustomer {
		others = append(others, s.sample.plus(own.times(-1)))
	}
	s.finish(now, others...)
	w.byCustomer = nil
}

// addToAll discards a sample that is low without the carrier's fault, so that wrong numbers do not lower the usual ratio either.
func (w *Watch) addToAll(now time.Time, one tally) {
	s := &w.all
	if s.sample = s.sample.plus(one); s.sample.attempts() < sampleSize {
		return
	}
	if s.isLow(s.sample) && 2*w.faults <= s.sample.unanswered {
		s.sample = tally{}
	} else {
		s.finish(now, s.sample)
	}
	w.faults = 0
}

func (s *series) isLow(t tally) bool {
	return s.samples >= learnSamples && t.ratio() < s.usual.ratio()/2
}

// finish judges a full sample by some parts of it, which must all be low, and begins the next.
func (s *series) finish(now time.Time, parts ...tally) {
	usual, low, clearly := s.usual.ratio(), true, true
	for _, part := range parts {
		low = low && s.isLow(part)
		clearly = clearly && usual-part.ratio() > deviations*math.Sqrt(usual*(1-usual)/part.attempts())
	}
	if s.low == 0 {
		s.drop = Drop{Since: now, Usual: usual}
	}
	s.drop.Ratio = s.sample.ratio()
	if !low {
		s.low = 0
	} else if clearly {
		s.low++
	}
	s.usual = s.usual.times(math.Exp2(-now.Sub(s.judged).Abs().Hours() / halfLife.Hours())).plus(s.sample)
	s.sample, s.judged = tally{}, now
	s.samples++
}

// Drop returns the present drop, or nil.
func (w *Watch) Drop(now time.Time) *Drop {
	for _, s := range []*series{&w.shared, &w.all} {
		if s.low >= lowSamples && now.Sub(s.judged) <= dropKept {
			return new(s.drop)
		}
	}
	return nil
}
