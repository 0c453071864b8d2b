package callflow

import (
	"context"
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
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
