package answerratio

import (
	"math"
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
)

// Watch follows the attempts through one carrier. The zero value is ready.
type Watch struct {
	sample     tally
	byCustomer map[string]tally // the parts of sample
	usual      tally            // the earlier samples, weighted by age
	samples    int
	judged     time.Time // the last sample
	low        int
	drop       Drop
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

// Add counts a customer's attempt.
func (w *Watch) Add(now time.Time, customer string, answered bool) {
	if w.byCustomer[customer].attempts() >= perCustomer {
		return
	}
	if w.byCustomer == nil {
		w.byCustomer = map[string]tally{}
	}
	attempt := tally{unanswered: 1}
	if answered {
		attempt = tally{answered: 1}
	}
	w.sample, w.byCustomer[customer] = w.sample.plus(attempt), w.byCustomer[customer].plus(attempt)
	if w.sample.attempts() < sampleSize {
		return
	}
	if w.samples >= learnSamples {
		w.judge(now)
	}
	w.usual = w.usual.times(math.Exp2(-now.Sub(w.judged).Abs().Hours() / halfLife.Hours())).plus(w.sample)
	w.sample, w.byCustomer, w.judged = tally{}, nil, now
	w.samples++
}

// judge compares a full sample with the usual ratio. It must be low whichever customer is left out.
func (w *Watch) judge(now time.Time) {
	usual, clearly := w.usual.ratio(), true
	for _, own := range w.byCustomer {
		others := w.sample.plus(own.times(-1))
		if others.ratio() >= usual/2 {
			w.low = 0
			return
		}
		clearly = clearly && usual-others.ratio() > deviations*math.Sqrt(usual*(1-usual)/others.attempts())
	}
	if w.low == 0 {
		w.drop = Drop{Since: now, Usual: usual}
	}
	w.drop.Ratio = w.sample.ratio()
	if clearly {
		w.low++
	}
}

// Drop returns the present drop, or nil.
func (w *Watch) Drop(now time.Time) *Drop {
	if w.low < lowSamples || now.Sub(w.judged) > dropKept {
		return nil
	}
	return new(w.drop)
}
