package callflow

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/store"
)

// The other party would pay until the offer has timed out.
func TestAHangupEndsAHandover(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	caller, bob := f.line(""), f.line("bob")
	caller.calls(bob)
	offered, ended := make(chan struct{}, 1), make(chan error, 1)
	f.site.offer.Store(new(func(ctx context.Context) error {
		offered <- struct{}{}
		<-ctx.Done()
		ended <- ctx.Err()
		return custody.ErrNotReached
	}))
	c := f.findCall("a", func(c *call.Call) bool { return !c.Outgoing() })
	c.Do(c.Failover.Shed)
	receive(f, offered, "the offer")
	c.Do(c.Failover.Shed) // it is ahead of the BYE
	caller.hangsUpOn(bob)
	if err := receive(f, ended, "the end of the offer"); !errors.Is(err, context.Canceled) || len(offered) > 0 {
		t.Errorf("the offer has ended with %v, and %d have followed", err, len(offered))
	}
}

// The release reaches the old node while the offer holds the call's turn.
func TestTheOtherPartyHangsUpDuringAHandover(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	caller, bob := f.line(""), f.line("bob")
	caller.calls(bob)
	c := f.findCall("a", func(c *call.Call) bool { return !c.Outgoing() })
	offered, proceed := make(chan struct{}, 1), make(chan struct{})
	f.site.offer.Store(new(func(ctx context.Context) error {
		offered <- struct{}{}
		<-proceed
		f.takeThese(ctx, "b", map[store.CallID][]byte{c.Row.ID: f.states()[c.Row.ID]})
		return nil
	}))
	c.Do(c.Failover.Shed)
	receive(f, offered, "the offer")
	bob.hangUp(f.ctx)
	f.eventually("bob's call has ended", func() bool { return len(f.states()) == 1 })
	close(proceed)
	began := time.Now()
	caller.awaitBye()
	if waited := time.Since(began); waited > 40*time.Second { // a bridge gives a missing party up after 45 s
		t.Errorf("the caller has waited %v for the other party", waited)
	}
	f.nothingLeft()
}
