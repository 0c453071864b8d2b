package trend

import "github.com/conclave-voice/conclave/store"

// Tally has the figures of some calls, in a form that can be added up. Its JSON is the format between nodes, and on disk.
type Tally struct {
	Attempts int64 `json:"attempts,omitempty"`
	Answered int64 `json:"answered,omitempty"`
	// Failures counts the carrier's faults by status, and Unanswered the remaining attempts by outcome.
	Failures   map[string]int64 `json:"failures,omitempty"`
	Unanswered map[string]int64 `json:"unanswered,omitempty"`

	PostDialDelay Mean `json:"postDialDelay,omitzero"` // in seconds
	Duration      Mean `json:"duration,omitzero"`      // in seconds
	MOS           Mean `json:"mos,omitzero"`           // of the audio from the carrier
	LossFrom      Mean `json:"lossFrom,omitzero"`      // from 0 to 1
	LossTo        Mean `json:"lossTo,omitzero"`        // by the carrier's RTCP reports
}

// Add adds another tally, with which t then shares no memory.
func (t *Tally) Add(o Tally) {
	t.Attempts += o.Attempts
	t.Answered += o.Answered
	t.Failures, t.Unanswered = addCounts(t.Failures, o.Failures), addCounts(t.Unanswered, o.Unanswered)
	t.PostDialDelay.add(o.PostDialDelay)
	t.Duration.add(o.Duration)
	t.MOS.add(o.MOS)
	t.LossFrom.add(o.LossFrom)
	t.LossTo.add(o.LossTo)
}

func addCounts(sum, more map[string]int64) map[string]int64 {
	for key, n := range more {
		if sum == nil {
			sum = map[string]int64{}
		}
		sum[key] += n
	}
	return sum
}

// Mean is the mean of some values. The zero value is unknown.
type Mean struct {
	Count int64   `json:"count"`
	Sum   float64 `json:"sum"`
}

func (m *Mean) add(o Mean) { m.Count, m.Sum = m.Count+o.Count, m.Sum+o.Sum }

// Series has the tallies of carriers, by the Unix time at which a step begins. It lacks the steps without calls.
type Series map[store.CarrierID]map[int64]Tally

func (s Series) add(carrier store.CarrierID, step int64, t Tally) {
	if s[carrier] == nil {
		s[carrier] = map[int64]Tally{}
	}
	sum := s[carrier][step]
	sum.Add(t)
	s[carrier][step] = sum
}
