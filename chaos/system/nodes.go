package system

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/invariants"
)

// takeDown ends nodes in a way, and has them start again when it is mended.
func (b *Breaker) takeDown(ctx context.Context, f scenario.Fault, end func(context.Context, string) error) (Mend, error) {
	hosts := b.nodes(f.On)
	err := each(hosts, func(h *host) error {
		h.down++
		h.newDisk = h.newDisk || f.NewDisk
		if h.down > 1 {
			return nil // it is down
		}
		return end(ctx, h.name)
	})
	return func(ctx context.Context) error {
		return each(hosts, func(h *host) error { return b.bringUp(ctx, h) })
	}, err
}

// bringUp takes back one reason for which a node is down, and starts it after the last. The
// host is locked.
func (b *Breaker) bringUp(ctx context.Context, h *host) error {
	h.down--
	if h.down > 0 {
		return nil
	}
	newDisk := h.newDisk
	h.newDisk = false
	if err := b.system.Start(ctx, h.name, newDisk); err != nil {
		return err
	}
	if h.frozen > 0 {
		return b.system.Freeze(ctx, h.name, true)
	}
	return nil
}

func (b *Breaker) freeze(ctx context.Context, f scenario.Fault) (Mend, error) {
	hosts := b.nodes(f.On)
	err := each(hosts, func(h *host) error {
		h.frozen++
		if h.frozen > 1 || h.down > 0 {
			return nil
		}
		return b.system.Freeze(ctx, h.name, true)
	})
	return func(ctx context.Context) error {
		return each(hosts, func(h *host) error {
			h.frozen--
			if h.frozen > 0 || h.down > 0 {
				return nil
			}
			return b.system.Freeze(ctx, h.name, false)
		})
	}, err
}

// drain takes a site or a node out of use by the operator's command.
func (b *Breaker) drain(ctx context.Context, f scenario.Fault) (Mend, error) {
	what, name := "nodes", f.On[0]
	if b.hosts[name] == nil {
		what = "sites"
	}
	hosts := b.nodes(f.On)
	count := func(by int) error {
		return each(hosts, func(h *host) error { h.drained += by; return nil })
	}
	_ = count(1) // it only counts
	path := admin.Path("/%s/%s/draining", what, name)
	err := b.operate(ctx, hosts[0].name, admin.Put(path, admin.Fields{"draining": true}))
	return func(ctx context.Context) error {
		if err := b.operate(ctx, hosts[0].name, admin.Put(path, admin.Fields{"draining": false})); err != nil {
			return err
		}
		return count(-1)
	}, err
}

// operatorTime is how long an operator tries: a site that has just lost nodes has to find a
// leader first.
const operatorTime = 30 * time.Second

// operate has a request carried out by a node or, if that is not there, by another of its
// site; again and again for a while, as an operator does.
func (b *Breaker) operate(ctx context.Context, node string, r admin.Request) error {
	ctx, cancel := context.WithTimeout(ctx, operatorTime)
	defer cancel()
	for {
		var err error
		for _, by := range b.near(node) {
			if err = b.system.API(by).Do(ctx, r); err == nil {
				return nil
			}
		}
		if err == nil {
			err = errors.New("no node of the site is there")
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return fmt.Errorf("operate through the site of %s: %w", node, err)
		}
	}
}

// near are a node and the others of its site, without those that are down or frozen.
func (b *Breaker) near(node string) (list []string) {
	for _, site := range b.system.Sites() {
		if !slices.ContainsFunc(site.Nodes, func(n Node) bool { return n.Name == node }) {
			continue
		}
		for _, n := range site.Nodes {
			h := b.hosts[n.Name]
			if n.Name == node {
				list = slices.Insert(list, 0, node)
			} else if h.TryLock() {
				if h.down+h.frozen == 0 {
					list = append(list, n.Name)
				}
				h.Unlock()
			}
		}
	}
	return list
}

// rotateKeys rotates all nodes' keys through the first available node.
func (b *Breaker) rotateKeys(ctx context.Context) error {
	var err error
	for _, site := range b.system.Sites() {
		if err = b.operate(ctx, site.Nodes[0].Name, admin.Post("/cluster/rotate-keys", nil)); err == nil {
			return nil
		}
	}
	return err
}

// upgrade restarts the nodes of each site one after the other, as with a new version.
func (b *Breaker) upgrade(ctx context.Context, f scenario.Fault) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, site := range b.system.Sites() {
		hosts := b.nodes(f.On)
		group.Go(func() error {
			for _, h := range hosts {
				if !slices.ContainsFunc(site.Nodes, func(n Node) bool { return n.Name == h.name }) {
					continue
				}
				if err := b.renew(ctx, h); err != nil {
					return fmt.Errorf("upgrade %s: %w", h.name, err)
				}
			}
			return nil
		})
	}
	return group.Wait()
}

// leaveTime is how long a node that is drained keeps its calls before it is stopped. Those
// that are left are given to other nodes.
const leaveTime = 10 * time.Second

// renewTime bounds the upgrade of one node.
const renewTime = 2 * time.Minute

// renew drains, stops and starts a node, unless it is down or frozen anyway.
func (b *Breaker) renew(ctx context.Context, h *host) error {
	if b.Out(h.name) {
		return nil
	}
	mend, err := b.drain(ctx, scenario.Fault{On: []string{h.name}})
	mending, cancel := context.WithTimeout(context.WithoutCancel(ctx), renewTime) // the scenario may end meanwhile
	defer cancel()
	if err != nil {
		return errors.Join(err, mend(mending))
	}
	b.awaitNoCalls(ctx, h.name)
	up, err := b.takeDown(mending, scenario.Fault{On: []string{h.name}}, b.system.Stop)
	// The drain outlives the node, and another one of its site takes it back.
	return errors.Join(err, up(mending), mend(mending), b.awaitReady(ctx, h.name))
}

func (b *Breaker) awaitNoCalls(ctx context.Context, node string) {
	ctx, cancel := context.WithTimeout(ctx, leaveTime)
	defer cancel()
	_ = until(ctx, func() error {
		text, err := b.system.Get(ctx, node, "/metrics")
		if err != nil {
			return err
		}
		m, err := invariants.ReadMetrics(text)
		if err == nil && m["conclave_calls"] > 0 {
			err = errors.New("it has calls")
		}
		return err
	}) // whoever stays is moved
}

func (b *Breaker) awaitReady(ctx context.Context, node string) error {
	return until(ctx, func() error {
		_, err := b.system.Get(ctx, node, "/readyz")
		return err
	})
}

// Healed waits until all nodes are ready, when nothing is broken any more.
func (b *Breaker) Healed(ctx context.Context) error {
	var group errgroup.Group
	for name := range b.hosts {
		group.Go(func() error {
			if err := b.awaitReady(ctx, name); err != nil {
				return fmt.Errorf("%s failed to become ready: %w", name, err)
			}
			return nil
		})
	}
	return group.Wait()
}

// lookEvery is how often what is awaited is looked for.
const lookEvery = 200 * time.Millisecond

// until tries until it succeeds or ctx ends.
func until(ctx context.Context, try func() error) error {
	ticker := time.NewTicker(lookEvery)
	defer ticker.Stop()
	for {
		err := try()
		if err == nil {
			return nil
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", context.Cause(ctx), err)
		}
	}
}
