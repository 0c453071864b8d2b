package retention

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	roundTime    = 10 * time.Second
	leaseTime    = time.Minute
	batchTimeout = 30 * time.Second
	retryPause   = time.Minute
	// localDelay is how long other nodes leave local data to the lease's holder.
	localDelay = 2 * time.Hour
)

// Job is the pruning of one kind of data.
type Job struct {
	Kind     store.Expirable
	Interval time.Duration // between the starts of passes
	Begin    func() store.Sweep
	// Local is set if the lease's holder may lack some of the data, as among standalone nodes. Each node then prunes what is left over.
	Local bool
}

// DatabaseJobs returns the jobs for the rows of a database. auditDays is the period of the audit trail; 0: for ever.
func DatabaseJobs(s store.Retention, auditDays store.Days) []Job {
	every := func(interval time.Duration, kind store.Expirable) Job {
		return Job{Kind: kind, Interval: interval, Begin: func() store.Sweep { return s.Sweep(kind) }}
	}
	audit := func(ctx context.Context, e store.Expiry) (n int, done bool, err error) {
		if auditDays > 0 {
			n, err = s.ForgetTrail(ctx, auditDays.Cutoff(e.Now))
		}
		return n, n == 0, err
	}
	return []Job{
		every(time.Minute, store.ExpireUnauthorized), every(time.Hour, store.ExpireTraces), every(time.Hour, store.ExpireHistories),
		every(time.Hour, store.ExpireStays), every(time.Hour, store.ExpireUsageRecords), every(time.Hour, store.ExpireDeliveries),
		{Kind: store.ExpireAuditEntries, Interval: time.Hour, Begin: func() store.Sweep { return audit }},
	}
}

// Config has a Pruner's dependencies.
type Config struct {
	Store store.Retention
	Node  string
	Jobs  []Job
	// Confirm returns an error if the database's answers so far may lack changes, such as a longer period before its replay.
	Confirm func(context.Context) error
	Clock   clockwork.Clock
	Logger  hclog.Logger
}

// Pruner is a node's part in pruning.
type Pruner struct {
	config   Config
	started  time.Time
	jobs     []*job
	leading  atomic.Bool
	failures atomic.Uint64

	// The following fields belong to Run.

	queue   []*job // in the order of their turns
	lease   store.PruningLease
	seenAt  time.Time // when the lease last changed
	periods map[store.CustomerID]store.Periods
	holds   []store.Hold
}

type job struct {
	Job
	sweep        store.Sweep // nil between passes
	due, retryAt time.Time
	began        atomic.Pointer[time.Time] // of the pass; nil between passes
	pruned       atomic.Uint64
}

func (j *job) endPass() {
	j.sweep = nil
	j.began.Store(nil)
}

// New must be called before the node takes calls. Call Run.
func New(c Config) *Pruner {
	p := &Pruner{config: c, started: c.Clock.Now()}
	for _, j := range c.Jobs {
		p.jobs = append(p.jobs, &job{Job: j})
	}
	p.queue = slices.Clone(p.jobs)
	return p
}

// Run prunes until ctx is done.
func (p *Pruner) Run(ctx context.Context) error {
	for pause := roundTime; pacing.Sleep(ctx, p.config.Clock, pause); {
		end := p.config.Clock.Now().Add(roundTime)
		if err := p.round(ctx, end); err != nil {
			p.config.Logger.Debug("pruning postponed", "error", err)
		}
		pause = max(0, p.config.Clock.Until(end))
	}
	return nil
}

// round runs batches until none is due, or until end.
func (p *Pruner) round(ctx context.Context, end time.Time) error {
	expiry, err := p.prepare(ctx)
	if err != nil || expiry == nil {
		return err
	}
	for ctx.Err() == nil && p.config.Clock.Now().Before(end) {
		i := slices.IndexFunc(p.queue, p.isDue)
		if i < 0 {
			break
		}
		j := p.queue[i]
		p.queue = append(slices.Delete(p.queue, i, i+1), j)
		if err := p.batch(ctx, j, *expiry); err != nil {
			return err
		}
	}
	return nil
}

// prepare returns what has expired, or nil if this node has nothing to do.
func (p *Pruner) prepare(ctx context.Context) (*store.Expiry, error) {
	ctx, cancel := context.WithTimeout(ctx, roundTime)
	defer cancel()
	leads, err := p.claim(ctx)
	p.leading.Store(leads)
	if err != nil {
		return nil, err
	}
	now := p.config.Clock.Now()
	if !leads {
		p.resign()
		if !slices.ContainsFunc(p.jobs, p.isDue) {
			return nil, nil
		}
		now = now.Add(-localDelay)
	}
	expiry, err := p.config.Store.Expiry(ctx, p.lease, now)
	if err != nil {
		return nil, err
	}
	sameHolds := slices.EqualFunc(expiry.Holds, p.holds, func(a, b store.Hold) bool { return a.ID == b.ID })
	if !sameHolds || !maps.Equal(expiry.Periods, p.periods) {
		p.periods, p.holds = expiry.Periods, expiry.Holds
		for _, j := range p.jobs {
			j.due = time.Time{}
		}
	}
	return &expiry, p.config.Confirm(ctx)
}

// claim renews the lease, or takes it if it is free.
func (p *Pruner) claim(ctx context.Context) (leads bool, err error) {
	c := p.config
	lease, err := c.Store.Lease(ctx)
	if err != nil {
		return false, err
	}
	if lease != p.lease {
		p.lease, p.seenAt = lease, c.Clock.Now()
	}
	if lease.Holder != "" && lease.Holder != c.Node && c.Clock.Since(p.seenAt) < leaseTime {
		return false, nil
	}
	p.lease, err = c.Store.Claim(ctx, lease, c.Node, p.started)
	return err == nil, err
}

// resign leaves the passes to the lease's holder.
func (p *Pruner) resign() {
	for _, j := range p.jobs {
		if !j.Local {
			j.endPass()
			j.due = time.Time{}
		}
	}
}

func (p *Pruner) isDue(j *job) bool {
	now := p.config.Clock.Now()
	return (j.Local || p.leading.Load()) && !now.Before(j.retryAt) && (j.sweep != nil || !now.Before(j.due))
}

// batch runs a job's next batch, and pauses.
func (p *Pruner) batch(ctx context.Context, j *job, e store.Expiry) error {
	clock := p.config.Clock
	began := clock.Now()
	if j.sweep == nil {
		j.sweep, j.due = j.Begin(), began.Add(j.Interval)
		j.began.Store(&began)
	}
	within, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()
	n, done, err := j.sweep(within, e)
	switch {
	case ctx.Err() != nil || errors.Is(err, store.ErrVersion):
		return err
	case err != nil:
		p.failures.Add(1)
		p.config.Logger.Warn("pruning failed; retrying", "kind", j.Kind, "error", err)
		j.retryAt = clock.Now().Add(retryPause)
		return err
	case done:
		j.endPass()
	}
	j.pruned.Add(uint64(n))
	pacing.Sleep(ctx, clock, min(clock.Since(began), roundTime))
	return nil
}

// Stats are those of one node.
type Stats struct {
	Leading  bool
	Pruned   map[store.Expirable]uint64
	Failures uint64
	// LongestPass is the age of the oldest unfinished pass.
	LongestPass time.Duration
}

// Stats may be called by any goroutine.
func (p *Pruner) Stats() Stats {
	s := Stats{Leading: p.leading.Load(), Pruned: map[store.Expirable]uint64{}, Failures: p.failures.Load()}
	for _, j := range p.jobs {
		s.Pruned[j.Kind] = j.pruned.Load()
		if began := j.began.Load(); began != nil {
			s.LongestPass = max(s.LongestPass, p.config.Clock.Since(*began))
		}
	}
	return s
}
