package scrub

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// Interval is the time between two rounds.
	Interval = 6 * time.Hour
	// delay comes before the first round, so that the node has caught up, and before a failed part is tried again.
	delay = 10 * time.Minute
)

// Part scrubs one kind of file.
type Part struct {
	Name  string
	Scrub func(context.Context) error
}

// Schedule runs its parts one after the other, in rounds.
type Schedule struct {
	Parts  []Part
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// Run scrubs until ctx is done. It polls the wall clock, because timers stop while a machine is suspended.
func (s Schedule) Run(ctx context.Context) error {
	var round time.Time
	var failed []Part
	tried := s.Clock.Now().UTC()
	for range pacing.Ticks(ctx, pacing.Aligned(s.Clock), time.Second) {
		switch now := s.Clock.Now().UTC(); {
		case now.Sub(tried).Abs() < delay:
		case now.Sub(round).Abs() >= Interval:
			round, tried, failed = now, now, s.scrub(ctx, s.Parts)
		case len(failed) > 0:
			tried, failed = now, s.scrub(ctx, failed)
		}
	}
	return nil
}

func (s Schedule) scrub(ctx context.Context, parts []Part) (failed []Part) {
	for _, p := range parts {
		err := p.Scrub(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			s.Logger.Warn("scrubbing deleted data failed; retrying", "part", p.Name, "error", err)
			failed = append(failed, p)
		}
	}
	s.Logger.Info("scrubbed deleted data from the node's files", "failed", len(failed))
	return failed
}

// InSteps repeats a short step while there is more to do. Its pauses leave three quarters of the time to the file's other users.
func InSteps(ctx context.Context, step func() (more bool, err error)) error {
	for {
		began := time.Now()
		more, err := step()
		if err != nil || !more {
			return err
		}
		if !pacing.Sleep(ctx, pacing.Real, 3*time.Since(began)) {
			return ctx.Err()
		}
	}
}
