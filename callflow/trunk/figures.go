package trunk

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/trunk/answerratio"
	"github.com/conclave-voice/conclave/callflow/trunk/trend"
	"github.com/conclave-voice/conclave/store"
)

// cancelled is the outcome in Figures of an attempt that the caller has given up.
const cancelled Outcome = "cancelled"

// deadAir is the time without ringing after which an abandoned attempt counts against the carrier.
const deadAir = 15 * time.Second

// Figures describe this node's calls through a carrier since the node started. The maps have a fixed set of keys.
type Figures struct {
	Attempts map[Outcome]uint64
	// Failures has the attempts with the outcome Failed by their status. That is "none" without a response, and "other" if it is rare.
	Failures map[string]uint64
	// PostDialDelay is the time until ringing, early media or the answer. It and Duration are in seconds.
	PostDialDelay, Duration Histogram
	MOS                     Histogram         // of the audio from the carrier
	LossFrom, LossTo        Histogram         // shares of packets; the latter by the carrier's reports
	Drop                    *answerratio.Drop // nil unless the cluster's answer ratio is low now
}

func newFigures() Figures {
	return Figures{
		Attempts:      zeros(Answered, Busy, NoAnswer, Declined, NoNumber, Failed, cancelled),
		Failures:      zeros("none", "other", "400", "401", "402", "403", "407", "408", "488", "500", "502", "503", "504"),
		PostDialDelay: Histogram{Below: zeros(0.5, 1, 2, 3, 5, 8, 12, 20)},
		Duration:      Histogram{Below: zeros[float64](5, 15, 30, 60, 180, 600, 1800, 3600)},
		MOS:           Histogram{Below: zeros(2, 3, 3.6, 4, 4.3)},
		LossFrom:      Histogram{Below: zeros(0.01, 0.03, 0.1)},
		LossTo:        Histogram{Below: zeros(0.01, 0.03, 0.1)},
	}
}

func zeros[K comparable](keys ...K) map[K]uint64 {
	counts := map[K]uint64{}
	for _, key := range keys {
		counts[key] = 0
	}
	return counts
}

// Histogram is a distribution of values.
type Histogram struct {
	Count uint64
	Sum   float64
	Below map[float64]uint64 // cumulative counts by upper bound
}

func (h Histogram) clone() Histogram { return Histogram{h.Count, h.Sum, maps.Clone(h.Below)} }

// add also returns the value as a trend counts it.
func (h *Histogram) add(value float64) trend.Mean {
	h.Count++
	h.Sum += value
	for bound := range h.Below {
		if value <= bound {
			h.Below[bound]++
		}
	}
	return trend.Mean{Count: 1, Sum: value}
}

// countAttempt adds an attempt that was made with ctx to its carrier's figures.
func (d *CarrierHealth) countAttempt(ctx context.Context, c store.Carrier, customer store.CustomerID, t Try) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if t.Outcome != Answered && ctx.Err() != nil && !errors.Is(context.Cause(ctx), ErrRung) {
		t.Outcome = cancelled
	}
	f, tally := &d.of(c).figures, trend.Tally{Attempts: 1}
	f.Attempts[t.Outcome]++
	switch t.Outcome {
	case Answered:
		tally.Answered, t.progressed = 1, cmp.Or(t.progressed, t.Ended)
	case Failed:
		tally.Failures = map[string]int64{f.countFailure(t.Status): 1}
	default:
		tally.Unanswered = map[string]int64{string(t.Outcome): 1}
	}
	if !t.progressed.IsZero() {
		tally.PostDialDelay = f.PostDialDelay.add(t.progressed.Sub(t.Began).Seconds())
	}
	d.Trends.Add(c.ID, tally)
	if customer != "" {
		d.AnswerRatios.Add(c.ID,
			answerratio.Attempt{At: t.Ended, Customer: string(customer), Answered: t.Outcome == Answered, Fault: t.isFault()})
	}
}

// isFault reports whether an attempt has met a server error or dead air. Other failures, such as 403, may be due to the number.
func (t Try) isFault() bool {
	if t.Outcome == Failed {
		return t.Status == 0 || t.Status == 408 || t.Status/100 == 5
	}
	return (t.Outcome == cancelled || t.Outcome == NoAnswer) && t.progressed.IsZero() && t.Ended.Sub(t.Began) >= deadAir
}

// countFailure returns the key under which it has counted.
func (f *Figures) countFailure(status int) string {
	key := strconv.Itoa(status)
	if status == 0 {
		key = "none"
	} else if _, listed := f.Failures[key]; !listed {
		key = "other"
	}
	f.Failures[key]++
	return key
}

func (d *CarrierHealth) countDuration(c store.Carrier, lasted time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.Trends.Add(c.ID, trend.Tally{Duration: d.of(c).figures.Duration.add(lasted.Seconds())})
}

// CountAudio adds the quality of a call to its carrier's figures. It leaves out a direction that is unknown.
func (d *CarrierHealth) CountAudio(id store.CarrierID, from, to mediastats.Direction) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f, tally := &d.of(store.Carrier{ID: id}).figures, trend.Tally{}
	if from.Known() {
		tally.MOS, tally.LossFrom = f.MOS.add(from.MeanMOS), f.LossFrom.add(from.MeanLoss)
	}
	if to.Known() {
		tally.LossTo = f.LossTo.add(to.MeanLoss)
	}
	d.Trends.Add(id, tally)
}

// Figures returns a copy of a carrier's figures.
func (d *CarrierHealth) Figures(c store.Carrier) Figures {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.of(c)
	f := Figures{Attempts: maps.Clone(s.figures.Attempts), Failures: maps.Clone(s.figures.Failures),
		PostDialDelay: s.figures.PostDialDelay.clone(), Duration: s.figures.Duration.clone(), MOS: s.figures.MOS.clone(),
		LossFrom: s.figures.LossFrom.clone(), LossTo: s.figures.LossTo.clone()}
	if !c.Off {
		f.Drop = d.AnswerRatios.Drop(c.ID)
	}
	return f
}

// AllFigures returns the figures of the existing carriers by name. It does not query the store.
func (d *CarrierHealth) AllFigures() map[string]Figures {
	all := map[string]Figures{}
	if k := d.latest.Load(); k != nil {
		for _, c := range k.carriers {
			all[c.Name] = d.Figures(c)
		}
	}
	return all
}
