package trend

import (
	"context"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
)

const (
	// Resolution is the shortest step.
	Resolution = 5 * time.Minute
	keepTime   = 24 * time.Hour
)

// Log has the figures of a node's calls. It is safe for concurrent use.
type Log struct {
	clock  clockwork.Clock
	others func(context.Context, Query) []topology.Answer[Report] // nil outside a cluster

	mu  sync.Mutex
	own Report
}

// Query selects figures. From and Step are multiples of Resolution. Its JSON is the format between nodes.
type Query struct {
	Carrier store.CarrierID `json:"carrier,omitempty"` // empty: all
	From    time.Time       `json:"from"`
	Step    time.Duration   `json:"step"`
}

// Report has the figures of one or more nodes. Its JSON is the format between nodes, and on disk.
type Report struct {
	// Since is when the last of them began to count: at its first start, or after a crash.
	Since  time.Time `json:"since"`
	Series Series    `json:"series"`
}

// NewLog returns an empty log. Call its Run.
func NewLog(clock clockwork.Clock) *Log {
	return &Log{clock: clock, own: Report{Since: clock.Now().UTC(), Series: Series{}}}
}

// Add counts something that happens now.
func (l *Log) Add(carrier store.CarrierID, t Tally) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.own.Series.add(carrier, l.clock.Now().Truncate(Resolution).Unix(), t)
}

// Find returns the figures of the cluster, and the nodes whose part is missing.
func (l *Log) Find(ctx context.Context, q Query) (sum Report, silent []topology.Answer[Report]) {
	sum = l.read(q)
	if l.others == nil {
		return sum, nil
	}
	for _, a := range l.others(ctx, q) {
		if a.Problem != "" {
			silent = append(silent, a)
		}
		if a.Value.Since.After(sum.Since) {
			sum.Since = a.Value.Since
		}
		sum.Series.merge(a.Value.Series, q)
	}
	return sum, silent
}

func (l *Log) read(q Query) Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := Report{Since: l.own.Since, Series: Series{}}
	r.Series.merge(l.own.Series, q)
	return r
}

// merge adds the tallies that a query selects, in its steps.
func (s Series) merge(more Series, q Query) {
	from, step := q.From.Unix(), int64(max(q.Step, Resolution)/time.Second)
	for carrier, tallies := range more {
		if q.Carrier != "" && q.Carrier != carrier {
			continue
		}
		for at, t := range tallies {
			if at >= from {
				s.add(carrier, at-(at-from)%step, t)
			}
		}
	}
}

// kept selects all figures that are not too old.
func (l *Log) kept() Query { return Query{From: l.clock.Now().Add(-keepTime).Truncate(Resolution)} }

// Run loads the figures from a file, deletes old ones until ctx is done, and then saves them. Calls go on without the file.
func (l *Log) Run(ctx context.Context, path string, logger hclog.Logger) error {
	if err := l.load(path); err != nil {
		logger.Warn("loading the carriers' figures failed", "error", err)
	}
	for pacing.Sleep(ctx, l.clock, time.Hour) {
		l.prune()
	}
	if err := durable.WriteJSON(path, l.read(l.kept())); err != nil {
		logger.Warn("saving the carriers' figures failed", "error", err)
	}
	return nil
}

// load removes the file, which after a crash would pass for complete.
func (l *Log) load(path string) error {
	saved, err := durable.ReadJSON[Report](path)
	if err != nil || saved.Since.IsZero() {
		return err
	}
	l.mu.Lock()
	l.own.Since = saved.Since
	l.own.Series.merge(saved.Series, l.kept())
	l.mu.Unlock()
	return os.Remove(path)
}

func (l *Log) prune() {
	l.mu.Lock()
	defer l.mu.Unlock()
	kept := Series{}
	kept.merge(l.own.Series, l.kept())
	l.own.Series = kept
}
