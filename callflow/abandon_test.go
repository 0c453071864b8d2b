package callflow

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// three has three callers in one conference at node b. Tests cause a panic in the last one's call.
type three struct {
	*pair
	ctx     context.Context
	callers [3]*handset
}

func newThree(t *testing.T) *three {
	return threeOf(newPair(t, 100*money.Unit))
}

func threeOf(p *pair) *three {
	all := &three{pair: p}
	t := p.TB
	var cancel context.CancelFunc
	all.ctx, cancel = context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	for n := range all.callers {
		all.callers[n] = all.handset(n, 0)
		all.callers[n].call(all.ctx, n, "b")
		all.key("b", n, testCode+"#")
	}
	all.eventually("all are in", func() bool { return all.in("b") == len(all.callers) })
	all.callers[0].hears(tone.Caller(2), true)
	return all
}

// last returns the third caller's call.
func (all *three) last() *call.Call { return all.callOf("b", 2) }

// callOf returns a handset's call at its ingress.
func (p *pair) callOf(node string, n int) *call.Call {
	p.Helper()
	return p.findCall(node, func(c *call.Call) bool { return c.Row.From == fmt.Sprint("caller", n) })
}

// key sends DTMF by SIP INFO, which machine load cannot garble.
func (p *pair) key(node string, n int, keys string) {
	p.Helper()
	for _, d := range []byte(keys) {
		p.callOf(node, n).Leg.Press(d)
	}
}

// onlyLastEnds checks that only the last caller gets a BYE, that the records are right, and that nothing leaks.
func (all *three) onlyLastEnds() {
	all.Helper()
	select {
	case <-all.callers[2].ended:
	case <-all.ctx.Done():
		all.Fatal("the caller got no BYE")
	}
	all.callers[0].hears(tone.Caller(2), false)
	all.callers[0].hears(tone.Caller(1), true)
	all.callers[1].hears(tone.Caller(0), true)
	all.eventually("its seat is free", func() bool {
		return all.in("b") == 2
	})
	for _, h := range all.callers[:2] {
		h.hangUp(all.ctx)
	}
	all.eventually("all are settled", func() bool { return len(all.xdrs()) == len(all.callers) })
	for _, x := range all.xdrs() {
		want := store.CauseHangup
		if x.Caller == "caller2" {
			want = store.CauseError
		}
		if x.Cause != want || x.Amount != money.MustParse("0.03") {
			all.Errorf("%s: %s, %s", x.Caller, x.Cause, x.Amount)
		}
	}
	all.nothingLeft()
}

// bomb is a sound that panics when it is played, and not when it is prepared.
type bomb struct{ prepared atomic.Bool }

func (b *bomb) PCM(rate int) []int16 {
	if b.prepared.Swap(true) {
		panic("planted")
	}
	return make([]int16, rate)
}

func TestAPanicInTheAudioOfACallEndsIt(t *testing.T) {
	all := newThree(t)
	all.last().Leg.Port().Play(0, &bomb{})
	all.onlyLastEnds()
}

// A call that panics leaves the conference, gets a BYE, and is settled once.
func TestAPanicInACallEndsIt(t *testing.T) {
	all := newThree(t)
	all.last().Leg.Do(func() { panic("planted") })
	all.onlyLastEnds()
}

// faultyCatalogue wraps the store, and panics for certain callers.
type faultyCatalogue struct {
	directory.Catalogue
	rules atomic.Bool // the next query for rules panics
}

func (c *faultyCatalogue) ListCallRules(ctx context.Context) ([]store.CallRule, error) {
	if c.rules.Swap(false) {
		panic("planted")
	}
	return c.Catalogue.ListCallRules(ctx)
}

func (c *faultyCatalogue) RoomByCode(ctx context.Context, space, code string) (store.CodeMatch, error) {
	if code == "666" {
		panic("planted")
	}
	return c.Catalogue.RoomByCode(ctx, space, code)
}

// A panic before a caller joins a conference rejects or ends the call, and leaks nothing.
func TestAPanicBeforeJoiningEndsTheCall(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	faulty := p.nodes["b"].catalogue
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	faulty.rules.Store(true)
	h := p.handset(0, 0)
	offer, err := h.LocalOffer()
	p.must(err)
	_, _, err = h.sip.Dial(ctx, signaling.DialRequest{Target: "sip:" + testNumber + "@" + p.nodes["b"].sip.Addrs()[0].Addr.String(), Offer: offer}, h)
	var refused *signaling.StatusError
	if !errors.As(err, &refused) || refused.Status != 500 {
		t.Errorf("the INVITE had the error %v", err)
	}

	h.call(ctx, 0, "b")
	p.key("b", 0, "666#")
	select {
	case <-h.ended:
	case <-ctx.Done():
		t.Fatal("the caller got no BYE")
	}
	p.nothingLeft()
	p.eventually("both traces say why", func() bool {
		calls, _, err := p.store.SearchCalls(ctx, store.Scope{}, store.CallFilter{}, store.Page{})
		p.must(err)
		return len(calls) == 2 && calls[0].Cause == store.CauseError && calls[1].Cause == store.CauseError
	})
}

// After a panic at another node that mixes the caller, the caller rejoins.
func TestAPanicAtTheFocusIsSurvived(t *testing.T) {
	t.Parallel()
	p := newOldPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var callers [2]*handset
	for n, node := range []string{"a", "b"} {
		callers[n] = p.handset(n, 0)
		callers[n].call(ctx, n, node)
		p.key(node, n, testCode+"#")
	}
	callers[0].hears(tone.Caller(1), true)
	there, id := p.nodes["b"].engine.Focus, p.leg("a").participant
	hosted, _ := there.Participant(id)
	hosted.Port().Play(0, &bomb{})
	p.eventually("its call there is another", func() bool { l, _ := there.Participant(id); return l != nil && l != hosted })
	callers[0].hears(tone.Caller(1), true)
	callers[1].hears(tone.Caller(0), true)
	for _, h := range callers {
		h.hangUp(ctx)
	}
	p.eventually("both are settled", func() bool { return len(p.xdrs()) == 2 })
	for _, x := range p.xdrs() {
		if x.Cause != store.CauseHangup || x.Amount != money.MustParse("0.03") {
			t.Errorf("%s: %s, %s", x.Caller, x.Cause, x.Amount)
		}
	}
	p.nothingLeft()
}

func (h *handset) hangUp(ctx context.Context) {
	h.Helper()
	h.must(h.dialog.Hangup(ctx, signaling.Reason{}))
}

// learnsOfHangup waits until the only call of a node knows that its caller has hung up. That is a
// little after the BYE is answered.
func (p *pair) learnsOfHangup(node string) {
	p.Helper()
	e := p.nodes[node].engine
	p.eventually("node "+node+" knows that the caller has hung up", func() bool {
		return e.Node.Calls.Find(func(c *call.Call) bool { return c.Leg.HungUp() }) != nil
	})
}
