package system

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// Breaker injects faults into a system, and repairs them.
type Breaker struct {
	system System
	places []string // that have links
	calm   wan.Impairment
	log    hclog.Logger

	links linkFaults
	hosts map[string]*host
}

// linkFaults are the active link faults, ordered by start.
type linkFaults struct {
	sync.Mutex
	next   int
	active []activeLink
	last   []wan.State
}

type activeLink struct {
	id int
	scenario.Fault
}

// host has a node's active faults. Its lock is held while the node is changed.
type host struct {
	sync.Mutex
	name         string
	down, frozen int // counts of active faults
	drained      int
	newDisk      bool // when it starts again
}

// NewBreaker breaks a system whose links are calm otherwise. locations have links too, besides the sites and the database.
func NewBreaker(s System, calm wan.Impairment, log hclog.Logger, locations ...string) *Breaker {
	b := &Breaker{system: s, calm: calm, log: log, hosts: map[string]*host{}}
	for _, site := range s.Sites() {
		b.places = append(b.places, site.Name)
		for _, n := range site.Nodes {
			b.hosts[n.Name] = &host{name: n.Name}
		}
	}
	b.places = append(append(b.places, scenario.Database), locations...)
	return b
}

// Mend ends a fault. It may be called once.
type Mend func(context.Context) error

func nothing(context.Context) error { return nil }

// Break injects a fault whose nodes are resolved: On has no roles such as "focus of red". It returns when the fault is in effect or, if it
// ends by itself, is over. After an error, partial effects remain until mended.
func (b *Breaker) Break(ctx context.Context, f scenario.Fault) (Mend, error) {
	b.log.Info("break", "fault", f.String())
	switch f.Kind {
	case scenario.Cut, scenario.Flap, scenario.Impair:
		return b.breakLink(ctx, f)
	case scenario.Kill:
		return b.takeDown(ctx, f, b.system.Kill)
	case scenario.Stop:
		return b.takeDown(ctx, f, b.system.Stop)
	case scenario.Freeze:
		return b.freeze(ctx, f)
	case scenario.Drain:
		return b.drain(ctx, f)
	case scenario.Upgrade:
		return nothing, b.upgrade(ctx, f)
	case scenario.RotateKeys:
		return nothing, b.rotateKeys(ctx)
	case scenario.PowerCut:
		return b.takeDown(ctx, f, func(ctx context.Context, node string) error {
			_, err := b.system.Harm(ctx, scenario.Fault{Kind: f.Kind, On: []string{node}}) // its end is the node's start
			return err
		})
	case scenario.Forget, scenario.Part, scenario.Trouble:
		return b.system.Harm(ctx, f)
	}
	return b.harm(ctx, b.byNode(f))
}

// harm injects machine faults. Restarting the node repairs a read-only disk.
func (b *Breaker) harm(ctx context.Context, f scenario.Fault) (Mend, error) {
	mend, err := b.system.Harm(ctx, f)
	if !f.ReadOnly {
		return mend, err
	}
	return func(ctx context.Context) error {
		err := mend(ctx)
		start, killed := b.takeDown(ctx, f, b.system.Kill)
		return errors.Join(err, killed, start(ctx))
	}, err
}

// Out reports whether a node should get no calls: it is down, frozen or out of service, as a carrier's probes would show.
func (b *Breaker) Out(node string) bool {
	h := b.hosts[node]
	if !h.TryLock() {
		return true // it is being changed
	}
	defer h.Unlock()
	return h.down+h.frozen+h.drained > 0
}

func (b *Breaker) breakLink(ctx context.Context, f scenario.Fault) (Mend, error) {
	id, err := b.links.add(ctx, b, f)
	return func(ctx context.Context) error { return b.links.remove(ctx, b, id) }, err
}

func (l *linkFaults) add(ctx context.Context, b *Breaker, f scenario.Fault) (id int, err error) {
	l.Lock()
	defer l.Unlock()
	l.next++
	l.active = append(l.active, activeLink{l.next, f})
	return l.next, l.set(ctx, b)
}

func (l *linkFaults) remove(ctx context.Context, b *Breaker, id int) error {
	l.Lock()
	defer l.Unlock()
	l.active = slices.DeleteFunc(l.active, func(a activeLink) bool { return a.id == id })
	return l.set(ctx, b)
}

// set applies the active faults to all links. The lock is held.
func (l *linkFaults) set(ctx context.Context, b *Breaker) error {
	var faults []scenario.Fault
	for _, a := range l.active {
		faults = append(faults, a.Fault)
	}
	var errs []error
	next := states(b.places, b.calm, faults)
	for i, s := range next {
		if l.last != nil && reflect.DeepEqual(l.last[i], s) {
			continue
		}
		if err := b.system.Link(ctx, s); err != nil {
			errs = append(errs, fmt.Errorf("change the link %s: %w", s.Link, err))
		}
	}
	l.last = next
	if len(errs) > 0 {
		l.last = nil // all are set the next time
	}
	return errors.Join(errs...)
}

// nodes returns the nodes that a fault names, directly or by site.
func (b *Breaker) nodes(on []string) (all []*host) {
	for _, site := range b.system.Sites() {
		for _, n := range site.Nodes {
			if slices.Contains(on, n.Name) || slices.Contains(on, site.Name) {
				all = append(all, b.hosts[n.Name])
			}
		}
	}
	return all
}

// byNode expands a fault's sites to their nodes.
func (b *Breaker) byNode(f scenario.Fault) scenario.Fault {
	hosts := b.nodes(f.On)
	f.On = nil
	for _, h := range hosts {
		f.On = append(f.On, h.name)
	}
	return f
}

// each calls do for all hosts concurrently, each under its lock.
func each(hosts []*host, do func(*host) error) error {
	var group errgroup.Group
	for _, h := range hosts {
		group.Go(func() error {
			h.Lock()
			defer h.Unlock()
			return do(h)
		})
	}
	return group.Wait()
}
