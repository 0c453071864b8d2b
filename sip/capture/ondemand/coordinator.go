package ondemand

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
)

// commandTimeout leaves time to open a connection to a distant site.
const commandTimeout = 3 * time.Second

// Coordinator controls the captures of all nodes.
type Coordinator struct {
	Recorder *Recorder
	others   func() []node // nil outside a cluster
}

// Start begins a capture, which runs at all reachable nodes when it returns.
func (c *Coordinator) Start(ctx context.Context, t Target, f Filter, d time.Duration) (Capture, error) {
	if len(c.List(ctx)) >= MaxCaptures {
		return Capture{}, ErrTooMany
	}
	now := c.Recorder.config.Clock.Now().UTC()
	s := Spec{ID: ID(uuid.Must(uuid.NewV7()).String()), Target: t, Filter: f, Start: now, End: now.Add(min(d, MaxDuration))}
	for _, n := range c.nodes() {
		s.Nodes = append(s.Nodes, n.place())
	}
	s.NodeBytes = min(maxNodeBytes, maxTotalBytes/len(s.Nodes))
	started, err := sum(c.send(ctx, command{Start: &s}), s.ID)
	if err != nil { // another start has taken the last place
		return started, ErrTooMany
	}
	return started, nil
}

// List returns all captures, the latest first.
func (c *Coordinator) List(ctx context.Context) (all []Capture) {
	answers, seen := c.send(ctx, command{}), map[ID]bool{}
	for _, a := range answers {
		for _, p := range a.parts {
			if !seen[p.Spec.ID] {
				capture, _ := sum(answers, p.Spec.ID) // it has a part
				seen[p.Spec.ID], all = true, append(all, capture)
			}
		}
	}
	slices.SortFunc(all, func(a, b Capture) int { return cmp.Compare(b.ID, a.ID) })
	return all
}

// Get returns one capture.
func (c *Coordinator) Get(ctx context.Context, id ID) (Capture, error) {
	return sum(c.send(ctx, command{}), id)
}

// Stop ends a capture early, and keeps its messages.
func (c *Coordinator) Stop(ctx context.Context, id ID) (Capture, error) {
	return sum(c.send(ctx, command{Stop: id}), id)
}

// Remove deletes a capture. The part of an unreachable node is listed again when that node returns.
func (c *Coordinator) Remove(ctx context.Context, id ID) error {
	_, err := c.Get(ctx, id)
	if err == nil {
		c.send(ctx, command{Remove: id})
	}
	return err
}

func (c *Coordinator) nodes() []node {
	if c.others == nil {
		return []node{c.Recorder}
	}
	return append([]node{c.Recorder}, c.others()...)
}

type answer struct {
	node  node
	parts []part
	err   error
}

func (c *Coordinator) send(ctx context.Context, k command) []answer {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	return fanout.All(c.nodes(), func(n node) answer {
		parts, err := n.apply(ctx, k)
		return answer{n, parts, err}
	})
}

// sum adds up the parts of one capture.
func sum(answers []answer, id ID) (c Capture, _ error) {
	for _, a := range answers {
		if i := slices.IndexFunc(a.parts, func(p part) bool { return p.Spec.ID == id }); i >= 0 {
			c.add(a.node, a.parts[i])
		} else {
			c.Missing = append(c.Missing, Missing{a.node.place(), problemOf(a.err)})
		}
	}
	if c.holders == nil {
		return Capture{}, ErrNotFound
	}
	for _, place := range c.Nodes {
		if !slices.ContainsFunc(answers, func(a answer) bool { return a.node.place() == place }) {
			c.Missing = append(c.Missing, Missing{place, "it has stopped"})
		}
	}
	return c, nil
}

func (c *Capture) add(n node, p part) {
	if p.Spec.End.After(c.End) { // a node may have missed the stop
		c.Spec = p.Spec
	}
	c.holders = append(c.holders, n)
	c.Running = c.Running || p.Running
	c.Messages += p.Messages
	c.Erased += p.Erased
	if p.Truncated {
		c.Truncated = append(c.Truncated, n.place().Node)
	}
}

// problemOf says why a node has reported no part.
func problemOf(err error) string {
	switch {
	case err == nil:
		return "it has restarted, or has missed the start of the capture"
	case errors.Is(err, rpc.ErrNoMethod):
		return "it runs an earlier release"
	}
	return "it does not respond"
}
