package trunk

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/callflow/trunk/answerratio"
	"github.com/conclave-voice/conclave/store"
)

// cancelled is the outcome in Figures of an attempt that the caller has given up.
const cancelled Outcome = "cancelled"

// Figures describe this node's calls through a carrier since the node started. The maps have a fixed set of keys.
type Figures struct {
	Attempts map[Outcome]uint64
	// Failures has the attempts with the outcome Failed by their status. That is "none" without a response, and "other" if it is rare.
	Failures map[string]uint64
	// PostDialDelay is the time until ringing, early media or the answer. It and Duration are in seconds.
	PostDialDelay, Duration Histogram
	MOS                     Histogram         // of the audio from the carrier
	Drop                    *answerratio.Drop // nil unless the answer ratio is low now
}

func newFigures() Figures {
	return Figures{
		Attempts:      zeros(Answered, Busy, NoAnswer, Declined, NoNumber, Failed, cancelled),
		Failures:      zeros("none", "other", "400", "401", "402", "403", "407", "408", "488", "500", "502", "503", "504"),
		PostDialDelay: Histogram{Below: zeros(0.5, 1, 2, 3, 5, 8, 12, 20)},
		Duration:      Histogram{Below: zeros[float64](5, 15, 30, 60, 180, 600, 1800, 3600)},
		MOS:           Histogram{Below: zeros(2, 3, 3.6, 4, 4.3)},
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

// Mean is 0 if there are no values.
func (h Histogram) Mean() float64 { return h.Sum / float64(max(h.Count, 1)) }

func (h Histogram) clone() Histogram { return Histogram{h.Count, h.Sum, maps.Clone(h.Below)} }

func (h *Histogram) add(value float64) {
	h.Count++
	h.Sum += value
	for bound := range h.Below {
		if value <= bound {
			h.Below[bound]++
		}
	}
}

// countAttempt adds an attempt that was made with ctx to its carrier's figures.
func (d *CarrierHealth) countAttempt(ctx context.Context, c store.Carrier, customer store.CustomerID, t Try) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.of(c)
	switch {
	case t.Outcome == Answered:
		t.progressed = cmp.Or(t.progressed, t.Ended)
	case ctx.Err() != nil && !errors.Is(context.Cause(ctx), ErrRung):
		t.Outcome = cancelled
	case t.Outcome == Failed:
		s.figures.countFailure(t.Status)
	}
	s.figures.Attempts[t.Outcome]++
	if !t.progressed.IsZero() {
		s.figures.PostDialDelay.add(t.progressed.Sub(t.Began).Seconds())
	}
	if customer != "" {
		s.answers.Add(t.Ended, string(customer), t.Outcome == Answered)
	}
}

func (f *Figures) countFailure(status int) {
	key := strconv.Itoa(status)
	if status == 0 {
		key = "none"
	} else if _, listed := f.Failures[key]; !listed {
		key = "other"
	}
	f.Failures[key]++
}

func (d *CarrierHealth) countDuration(c store.Carrier, lasted time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.of(c).figures.Duration.add(lasted.Seconds())
}

// CountMOS adds the score of a call's audio to its carrier's figures.
func (d *CarrierHealth) CountMOS(id store.CarrierID, mos float64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.of(store.Carrier{ID: id}).figures.MOS.add(mos)
}

// Figures returns a copy of a carrier's figures.
func (d *CarrierHealth) Figures(c store.Carrier) Figures {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.of(c)
	f := Figures{Attempts: maps.Clone(s.figures.Attempts), Failures: maps.Clone(s.figures.Failures),
		PostDialDelay: s.figures.PostDialDelay.clone(), Duration: s.figures.Duration.clone(), MOS: s.figures.MOS.clone()}
	if !c.Off {
		f.Drop = s.answers.Drop(d.clock.Now())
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
