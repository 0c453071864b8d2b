package raftgroup

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/cluster/registry"
)

// Assign assigns a room to a node, unless it is assigned already, and returns the assignment in force. It returns a
// registry.Refusal, an error of this package, or that of ctx.
func (g *Group) Assign(ctx context.Context, a registry.Assign) (registry.Assignment, error) {
	r, err := g.propose(ctx, a)
	return r.Assignment, err
}

// Release ends an assignment, if it still has this epoch.
func (g *Group) Release(ctx context.Context, room string, epoch uint64) error {
	_, err := g.propose(ctx, registry.Release{Room: room, Epoch: epoch})
	return err
}

// Assignment returns the room's current assignment, if it has one. The read is linearizable.
func (g *Group) Assignment(ctx context.Context, room string) (registry.Assignment, bool, error) {
	if err := g.Sync(ctx); err != nil {
		return registry.Assignment{}, false, fmt.Errorf("looking up the focus of room %s: %w", room, err)
	}
	var a registry.Assignment
	var ok bool
	err := g.View(func(s *registry.State) { a, ok = s.Assignment(room) })
	return a, ok, err
}

// Administer commits an admin command about a node or a site.
func (g *Group) Administer(ctx context.Context, o registry.AdminCommand) error {
	_, err := g.propose(ctx, o)
	return err
}

// Publish delivers a batch of events to all nodes of the site. After an error it can be retried with the same serial number.
func (g *Group) Publish(ctx context.Context, serial uint64, count int, data []byte) error {
	_, err := g.propose(ctx, registry.Publish{From: g.cfg.instance(), Serial: serial, Count: uint64(count), Data: data})
	return err
}

// TakeDialog fails a call over to this node, if from still owns it. If several nodes try, one succeeds and the others get
// registry.NotOwner. After ErrUnknownOutcome, Sync and View show the owner.
func (g *Group) TakeDialog(ctx context.Context, call string, from registry.Instance) (registry.Dialog, error) {
	r, err := g.propose(ctx, registry.TakeDialog{Call: call, From: from, To: g.cfg.instance()})
	return r.Dialog, err
}

// propose has an op carried out once, under a new request id.
func (g *Group) propose(ctx context.Context, op registry.Op) (registry.Result, error) {
	ctx, done := g.withTimeout(ctx)
	defer done()
	seq, err := g.numbers.take(ctx)
	if err != nil {
		return registry.Result{}, fmt.Errorf("proposing %T: %w", op, err)
	}
	defer g.numbers.end(seq)
	id := registry.RequestID{From: g.cfg.instance(), Seq: seq}
	data, err := registry.Command{Request: id, Op: op}.Encode()
	if err != nil {
		return registry.Result{}, fmt.Errorf("%w: %w", registry.Invalid, err)
	}
	body, err := g.ask(ctx, request{is: kindPropose, body: data})
	if err != nil {
		return registry.Result{}, fmt.Errorf("proposing %T: %w", op, err)
	}
	result, err := registry.DecodeResult(body)
	if err != nil {
		return registry.Result{}, errors.Join(ErrUnknownOutcome, err)
	}
	// Both are about the request's number, too: an earlier attempt may have succeeded.
	if result.Refusal == registry.Expired || result.Refusal == registry.Stale {
		return result, fmt.Errorf("proposing %T: %w; %w", op, result.Err(), ErrUnknownOutcome)
	}
	return result, result.Err()
}
