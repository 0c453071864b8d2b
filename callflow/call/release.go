package call

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

const (
	// farewellTimeout bounds the prompts before a BYE.
	farewellTimeout = 20 * time.Second
	// PromptGap is a pause after a prompt. Before a BYE it lets phones play out their jitter buffers.
	PromptGap = 300 * time.Millisecond
)

// Release ends the call from this side: it plays the prompts, settles the stay and hangs up.
func (c *Call) Release(cause store.ReleaseCause, prompts ...prompt.ID) {
	if !c.Active() || c.Emit(Releasing{cause}) {
		return
	}
	c.state, c.Row.Cause = releasing, cause
	c.Failover.Save()
	c.Step("release", string(cause), "")
	if len(prompts) == 0 || !c.Audio.Heard() {
		c.hangUp()
		return
	}
	c.Leg.Attach()
	switch cause {
	case store.CauseFunds, store.CauseOutage, store.CauseShutdown: // these interrupt the application, whose sounds may be long
		c.Audio.Stop()
	}
	c.hangUpAt = c.Now().Add(farewellTimeout)
	c.Audio.Play(farewellTag, append(c.Audio.Prompts(prompts...), mixer.Pause(PromptGap))...)
}

func (c *Call) hangUp() {
	c.state = ended
	c.withdrawActivity()
	c.Charge.Settle(c.Now(), c.Row.Cause)
	c.reportReception() // the wait for the BYE's response must not look like silence
	c.disconnect()
}

// Abort ends an outbound call that was not answered, with the cause in Row. Close must follow.
func (c *Call) Abort() {
	c.withdrawActivity()
	if stay := c.Charge.Stay; stay != nil && c.Failover.over.Load() { // the node that has ended the call has settled it
		_ = c.Contain(func() { stay.Disown() })
	} else if stay != nil {
		_ = c.Contain(func() { stay.Unanswered(c.Now(), c.Row.Cause) })
	}
	c.state = ended
}

// Close frees the call's resources and completes its trace. Call it only for a call that has not begun.
func (c *Call) Close() {
	defer c.Node.Calls.remove(c) // even after a panic
	defer c.Failover.site.close()
	c.withdrawActivity()
	_ = c.Contain(c.Failover.passOnBye)
	_ = c.Contain(c.reportReception)
	c.Leg.Stop()
	c.broadcast(Closing{})
	c.Leg.Close()
	_ = c.Contain(c.complete)
	c.broadcast(Closed{})
}

func (c *Call) complete() {
	if c.Failover.ringing.checkpoint.stop() && !c.Answered() { // even if a node of another site has placed the call since
		c.Failover.discard()
	}
	if c.Failover.Gone() { // the other node continues the trace
		c.Log().Info("call is left to another node")
		c.trace.span.Leave(c.Now())
		c.trace.messages.Close()
		c.writeNotes(true)
		return
	}
	c.Failover.discard()
	c.Row.EndedAt, c.Row.Cause = c.Now(), cmp.Or(c.Row.Cause, store.CauseCancelled)
	c.Step("end", OK, endDetail(c.Row))
	c.broadcast(Completed{})
	c.trace.span.End(c.Row)
	if c.challenged {
		c.Node.challenges.hold(&c.Base)
		return
	}
	c.Flush()
	c.Node.traces.finish(c.Row.ID, &c.trace)
	c.Log().Info("call ended", "cause", c.Row.Cause)
}
