package callflow

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// reach fails between partitioned nodes.
func (p from) reach(node store.Place) error {
	if lost := p.lost.Load(); node != p.self && (lost == node.Node || lost == p.self.Node) {
		return context.DeadlineExceeded
	}
	if p.parted.Load() && node.Node != "c" && p.self.Node != "c" && node != p.self {
		return context.DeadlineExceeded
	}
	return nil
}

// moveToC has the conference run at c, as the site's registry would.
func (p *pair) moveToC() sites.Assignment {
	c := store.Place{Site: "here", Node: "c"}
	p.focus.Store(&c)
	p.nodes["b"].host.Supersede(p.room.ID, store.KindMain, 9)
	return sites.Assignment{Focus: c, Kind: store.KindMain, Epoch: 9}
}

// The focus and another node of its site are partitioned, and a third reaches both. Although the focus's RTP still arrives, the other
// node's callers are not heard, and new ones cannot join. The conference moves to the third node with all callers.
func TestNodesOfASiteLoseEachOther(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	remote, near := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "b", baresip.Options{})
	p.must(errors.Join(remote.Hears(ctx, tone.Caller(1), time.Second), near.Hears(ctx, tone.Caller(0), time.Second)))
	p.parted.Store(true)
	late := p.dial(ctx, 2, "a", baresip.Options{})
	p.eventually("all are at the third", func() bool { return p.in("c") == 3 })
	p.must(errors.Join(remote.Hears(ctx, tone.Caller(1), time.Second), near.Hears(ctx, tone.Caller(0), time.Second), near.Hears(ctx, tone.Caller(2), time.Second)))
	for _, phone := range []*baresip.Phone{remote, near, late} {
		p.must(phone.Hangup(ctx))
	}
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 3 })
	p.nothingLeft()
}

// The focus responds, but its roster updates are lost, as on a link that drops large packets. The caller does not stay in a conference
// without a roster.
func TestRosterUpdatesAreLost(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h := p.joins(0, "a")
	p.entered("a", 1)
	p.focus.Store(&store.Place{Site: "here", Node: "c"})
	p.hushed.Store(true)
	h.sendKeys("*3")
	p.has("c", "in", anyhow)
	h.hangUp(t.Context())
	p.nothingLeft()
}

// An isolated node is not notified of a takeover. It learns of it from the endpoint, and releases the call without ending it.
func TestEndpointRevealsAFailover(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	p.unled.Store(true)
	h := p.handset(0, 0)
	h.call(t.Context(), 0, "a")
	p.eventually("it is kept", func() bool { _, ok := p.kept(); return ok })
	a := p.nodes["a"].engine
	id := p.take(t.Context(), "b")
	h.sendKeys(testCode + "#")
	p.eventually("the node that had it has let go", func() bool { return a.Calls() == 0 })
	if got := a.Node.Outcomes.Totals(); got.Taken != 1 {
		t.Errorf("it has ended call %s as its own: %+v", id, got)
	}
	p.entered("b", 1)
	h.hangUp(t.Context())
	p.nothingLeft()
}

// A link flaps, and a caller returns to the conference that it had given up. Only then does its node learn that its
// old seat was left. The caller stays in.
func TestReturnToTheSameConference(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	var old atomic.Pointer[focusLeg]
	p.held = func() {
		if leg := old.Swap(nil); leg != nil {
			p.hushed.Store(true)
			_, seat := p.nodes["b"].engine.Focus.Participant(leg.participant)
			seat.Leave(store.CauseMoved)
		}
	}
	remote, near := p.joins(0, "a"), p.joins(1, "b")
	near.hearsAnew(tone.Caller(0))
	leg := p.leg("a")
	old.Store(leg)
	leg.lose()
	p.eventually("it has its new seat", func() (joined bool) {
		c := p.onlyCall("a")
		p.must(c.InTurn(func() error { joined = member.Of(c).Joined() && p.leg("a") != leg; return nil }))
		return joined
	})
	p.hushed.Store(false)
	for range 2 { // the update arrives during the first
		near.hearsAnew(tone.Caller(0))
		remote.hearsAnew(tone.Caller(1))
	}
	remote.hangUp(t.Context())
	near.hangUp(t.Context())
	p.nothingLeft()
}
