package trust

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	stepTimeout = 5 * time.Second
	// dropDelay lets forwarded calls that were signed with the old key arrive before it is dropped.
	dropDelay = 5 * time.Second
)

// rotator coordinates a rotation across the live nodes.
type rotator struct {
	keyring *keyring
	view    *membership.View
	client  *rpc.Client
	clock   clockwork.Clock
	logger  hclog.Logger
}

func (r *rotator) rotate(ctx context.Context) (int, error) {
	nodes, _ := r.live()
	if err := r.resume(ctx, nodes); err != nil {
		return 0, fmt.Errorf("finishing an earlier rotation: %w", err)
	}
	nodes, names := r.live() // that has taken seconds, in which a node may have started
	keys := stepRequest{Step: stepAdd, Gossip: certs.NewSecret(), Handover: certs.NewSecret()}
	if _, err := r.stepAll(ctx, nodes, keys); err != nil {
		keys.Step = stepUndo
		_, undoErr := r.stepAll(context.WithoutCancel(ctx), nodes, keys)
		return 0, fmt.Errorf("key rotation failed, the keys are unchanged: %w", errors.Join(err, undoErr))
	}
	if err := r.finish(ctx, nodes, keys); err != nil {
		return 0, fmt.Errorf("all nodes have the old and the new keys; rotate again to finish: %w", err)
	}
	r.logger.Info("cluster keys rotated", "nodes", names)
	return len(nodes), nil
}

func (r *rotator) live() (nodes []certs.Identity, names []string) {
	for _, m := range r.view.Live() {
		nodes, names = append(nodes, r.view.Identity(m.Site, m.Node)), append(names, m.ID())
	}
	return nodes, names
}

// finish makes all nodes use keys that they already accept, and drop the others.
func (r *rotator) finish(ctx context.Context, nodes []certs.Identity, keys stepRequest) error {
	keys.Step, keys.Since = stepUse, r.clock.Now().UTC().Truncate(time.Second)
	if before := r.keyring.secrets().Since; !keys.Since.After(before) { // clock skew, or two rotations in one second
		keys.Since = before.Add(time.Second)
	}
	if _, err := r.stepAll(ctx, nodes, keys); err != nil {
		return err
	}
	if !pacing.Sleep(ctx, r.clock, dropDelay) {
		return ctx.Err()
	}
	keys.Step = stepDrop
	_, err := r.stepAll(ctx, nodes, keys)
	return err
}

// resume completes an interrupted rotation, with keys that all nodes have.
func (r *rotator) resume(ctx context.Context, nodes []certs.Identity) error {
	held, err := r.stepAll(ctx, nodes, stepRequest{Step: stepList})
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(held, func(a stepResponse) bool { return len(a.Gossip) > 1 || len(a.Handover) > 1 }) {
		return nil
	}
	common := func(keys [][]byte, of func(stepResponse) []string) []byte {
		for _, key := range keys {
			if !slices.ContainsFunc(held, func(a stepResponse) bool { return !slices.Contains(of(a), certs.Fingerprint(key)) }) {
				return key
			}
		}
		return nil
	}
	own := r.keyring.secrets()
	keys := stepRequest{
		Gossip:   common(own.Gossip, func(a stepResponse) []string { return a.Gossip }),
		Handover: common(own.Handover, func(a stepResponse) []string { return a.Handover }),
	}
	if keys.Gossip == nil || keys.Handover == nil {
		return fmt.Errorf("%w: the nodes have no key in common; copy the newest gossip.keys and handover.keys to the other nodes",
			membership.ErrNotNow)
	}
	return r.finish(ctx, nodes, keys)
}

// stepAll performs a step on all nodes and waits for them.
func (r *rotator) stepAll(ctx context.Context, nodes []certs.Identity, request stepRequest) ([]stepResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	type result struct {
		response stepResponse
		err      error
	}
	results := fanout.AllLimited(membership.FanOut, nodes, func(node certs.Identity) (got result) {
		if node == r.view.Self() {
			got.response, got.err = r.keyring.step(request)
		} else {
			got.response, got.err = rpc.Call[stepRequest, stepResponse](ctx, r.client, node, methodStep, request)
		}
		return got
	})
	responses, errs := make([]stepResponse, len(nodes)), make([]error, len(nodes))
	for i, got := range results {
		responses[i], errs[i] = got.response, got.err
	}
	return responses, errors.Join(errs...)
}
