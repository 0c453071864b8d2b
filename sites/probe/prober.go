package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/gossip/watch"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/sites/reach"
)

// Target is a node that can be pinged.
type Target struct {
	Site, Node string
	Addr       string // host:port for RPC; empty: it cannot be pinged
	Alive      bool   // according to gossip
}

// Config configures a Prober.
type Config struct {
	Site string // this node's own, which is not probed
	// Members returns the known nodes, including dead ones, but not those that have left.
	Members func() []Target
	// Ping probes the node over the path that calls depend on. It must return soon after the context ends.
	Ping func(context.Context, Target) error
	// ThirdParty asks a node of a third site whether its own probes reach the site. It must return soon after the context ends. If
	// it is nil, no third party is asked.
	ThirdParty func(ctx context.Context, via Target, site string) (up bool, err error)
	// Interval is the time between pings of one node; 500 ms if 0.
	Interval time.Duration
	Reach    reach.Config // zero: reach.DefaultConfig
	Clock    clockwork.Clock
	Logger   hclog.Logger
}

func (c Config) validate() error {
	var errs []error
	if c.Site == "" {
		errs = append(errs, errors.New("no name of this node's site"))
	}
	if c.Members == nil || c.Ping == nil || c.Clock == nil || c.Logger == nil {
		errs = append(errs, errors.New("want members, ping, clock and logger"))
	}
	if c.Interval <= 0 {
		errs = append(errs, fmt.Errorf("interval %s: want more than 0", c.Interval))
	}
	return errors.Join(append(errs, c.Reach.Validate())...)
}

// Prober probes the other sites and holds the verdicts on their reachability. Its methods are safe for concurrent use.
type Prober struct {
	config  Config
	logger  hclog.Logger
	changed watch.Set

	mu      sync.Mutex
	machine *reach.Machine
}

// New returns a Prober that has no verdicts yet.
func New(c Config) (*Prober, error) {
	c.Interval = cmp.Or(c.Interval, 500*time.Millisecond)
	c.Reach = cmp.Or(c.Reach, reach.DefaultConfig())
	if fault.Planted(fault.TrustedAtOnce) {
		c.Reach.Hold, c.Reach.MaxHold = 1, 1
	}
	if fault.Planted(fault.NeverTrusted) {
		c.Reach.Calm, c.Reach.Hold, c.Reach.MaxHold = math.MaxInt64, math.MaxInt64, math.MaxInt64
	}
	if err := c.validate(); err != nil {
		return nil, fmt.Errorf("probing other sites: %w", err)
	}
	return &Prober{config: c, logger: c.Logger.Named("reach"), machine: reach.New(c.Reach)}, nil
}

// Verdict returns this node's reachability verdict on a site. Its own site is always Up.
func (p *Prober) Verdict(site string) reach.Verdict {
	if site == p.config.Site {
		return reach.Up
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.machine.Verdict(site)
}

// Welcomes reports whether new callers may go to a site. After an outage, that is true before its Verdict is Up again.
func (p *Prober) Welcomes(site string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.machine.Welcomes(p.config.Clock.Now(), site)
}

// Established is reach.Machine's.
func (p *Prober) Established(site string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.machine.Established(p.config.Clock.Now(), site)
}

// Cut reports a partition: the site is Down by both the probes and the verdict, so calls through it are lost or one-way. A site
// that responds, but that an operator has forced down, is not cut.
func (p *Prober) Cut(site string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.machine.Own(site) == reach.Down && p.machine.Verdict(site) == reach.Down
}

// All returns the status of all other sites, sorted by name.
func (p *Prober) All() []reach.Status {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.machine.All(p.config.Clock.Now())
}

// Force sets an operator's override for a site, until it is Auto again or the node stops. The site need not be known yet.
func (p *Prober) Force(site string, mode reach.Mode) error {
	if site == "" || site == p.config.Site {
		return fmt.Errorf("force site %q: name another site; this node's own is %s", site, p.config.Site)
	}
	if mode > reach.ForceDown {
		return fmt.Errorf("force site %s: %s is none of auto, up and down", site, mode)
	}
	p.logger.Info("operator changed the override of a site", "site", site, "mode", mode)
	p.step(reach.Forced{Site: site, Mode: mode})
	return nil
}

// Watch signals, until the context ends, that a verdict has changed. Signals coalesce, and the last change is never missed. The
// channel is not closed.
func (p *Prober) Watch(ctx context.Context) <-chan struct{} { return p.changed.Watch(ctx) }

// step feeds an event to the machine, and reports changes.
func (p *Prober) step(e reach.Event) reach.Effects {
	p.mu.Lock()
	out := p.machine.Step(p.config.Clock.Now(), e)
	p.mu.Unlock()
	for _, c := range out.Changes {
		level := hclog.Info
		if c.To == reach.Down {
			level = hclog.Warn
		}
		p.logger.Log(level, "site reachability changed", "site", c.Site, "was", c.From, "is", c.To,
			"why", c.Why)
	}
	if len(out.Changes) > 0 {
		p.changed.Signal()
	}
	return out
}

// status explains the verdict on a site; the zero Status for one not known.
func (p *Prober) status(site string) reach.Status {
	p.mu.Lock()
	defer p.mu.Unlock()
	st, _ := p.machine.Status(p.config.Clock.Now(), site)
	return st
}
