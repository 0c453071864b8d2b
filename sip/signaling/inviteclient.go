package signaling

import (
	"context"
	"errors"
	"time"

	"github.com/emiago/sipgo/sip"
)

// inviteHooks receive the events other than the final response.
type inviteHooks struct {
	progress func(*message)  // 100 to 199
	again    func(*message)  // further 2xx: retransmitted or forked
	over     <-chan struct{} // closed: the dialog has ended, and nobody awaits the response
	late     func(*message)  // gets a 2xx after invite has returned; nil: invite waits
	orphaned func(*message)  // a 2xx after over or withdrawn; may be nil

	withdrawn <-chan struct{} // like over, but the dialog continues

	// serve answers requests in early dialogs. It is called after each provisional response, and when requests has a value. Its
	// argument reports whether the final response has arrived. Both may be nil.
	serve    func(final func() bool)
	requests <-chan struct{}
}

// invite runs an outgoing INVITE up to its final response, after any number of provisional ones. When ctx ends it sends CANCEL as soon as
// a provisional response allows (RFC 3261 section 9.1), and keeps waiting for at most 64*T1: a 200 may have won the race, and then the
// caller must send ACK and BYE. If there was no response at all, it does not wait, and hooks.late gets a late answer.
func (cl *clientLayer) invite(ctx context.Context, req *sip.Request, f flow, hooks inviteHooks) (*message, error) {
	var again func(*sip.Response)
	if hooks.again != nil {
		again = func(res *sip.Response) { hooks.again(responseMessage(res, f)) }
	}
	t, err := cl.start(req, f, again)
	if err != nil {
		return nil, err
	}
	var (
		proceeding, cancelled bool
		giveUp                <-chan time.Time
		ended                 = ctx.Done()
	)
	cancel := func() {
		if cancelled {
			return // a second transaction with the same key would never get its response
		}
		cancelled = true
		giveUp = cl.config.Clock.After(64 * cl.config.T1)
		cl.tasks.spawn(func() { _, _ = cl.exchange(context.Background(), cancelFor(ctx, req), f) })
	}
	abandon := func() {
		t.path.stale.Store(true)
		if proceeding {
			cancel()
		}
		cl.tasks.spawn(func() { cl.drain(t, f, nil, hooks.orphaned) })
	}
	for {
		select {
		case res := <-t.Responses():
			m := responseMessage(res, f)
			if m.status >= 200 {
				cl.stats.sentAndGot("INVITE", m.status)
				return m, nil
			}
			if hooks.progress != nil {
				hooks.progress(m)
			}
			if hooks.serve != nil {
				hooks.serve(t.final.Load)
			}
			proceeding = true
			if ctx.Err() != nil {
				cancel()
			}
		case <-hooks.requests:
			hooks.serve(t.final.Load)
		case <-ended:
			ended = nil // once
			switch {
			case proceeding && hooks.late != nil && errors.Is(context.Cause(ctx), ErrTimeout): // it would not confirm the CANCEL either
				cancel()
				cl.tasks.spawn(func() { cl.drain(t, f, nil, hooks.late) })
				return nil, context.Cause(ctx)
			case proceeding:
				cancel()
			case hooks.late != nil:
				cl.tasks.spawn(func() { cl.drain(t, f, cancel, hooks.late) })
				return nil, context.Cause(ctx)
			}
		case <-hooks.over:
			abandon()
			return nil, errDialogOver
		case <-hooks.withdrawn:
			abandon()
			return nil, errWithdrawn
		case <-t.Done():
			return nil, cl.unanswered(req, t)
		case <-giveUp:
			t.Terminate()
			return nil, context.Cause(ctx)
		}
	}
}

// drain reads the responses that nobody waits for any more, so that the final one is
// acknowledged and the peer stops repeating it. cancel, if it is not nil, is called once
// there is a provisional one, and late with a 2xx.
func (cl *clientLayer) drain(t *clientTx, f flow, cancel func(), late func(*message)) {
	giveUp := cl.config.Clock.After(64 * cl.config.T1)
	for {
		select {
		case res := <-t.Responses():
			switch {
			case res.StatusCode >= 200:
				if late != nil && res.StatusCode < 300 {
					late(responseMessage(res, f))
				}
				return
			case cancel != nil:
				cancel()
				cancel = nil
			}
		case <-t.Done():
			return
		case <-giveUp:
			t.Terminate()
			return
		}
	}
}
