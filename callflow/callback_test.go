package callflow

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A lost participant is called back, presses a digit, and rejoins still muted. There is no second callback.
func TestLostParticipantIsCalledBack(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	p.room.CallBack = true
	ear := p.ear()
	h := p.invite(ctx, "a", p.handset(0, ear.port))
	h.lift()
	p.confirms("a")
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.called("a", "*6")
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))

	h.dies()
	<-h.rang
	h.set(func() { h.gone = false })
	<-h.talks
	ear.hearsSaid(promptSound(t, prompt.CallLost))
	p.confirms("a")
	p.entered("a", 1)
	h.hears(tone.Caller(1), true)
	p.must(near.HearsNone(ctx, 2*time.Second, tone.Caller(0)))
	p.called("a", "*6")
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))

	h.dies()
	p.eventually("it is released", func() bool { return p.nodes["a"].engine.Members.Forwarded().Mixed+p.in("a")+p.in("b") == 1 })
	p.must(near.Hangup(ctx))
	p.nothingLeft()
	if len(h.rang) != 0 {
		t.Error("it was called twice")
	}
}

func TestWhoseNumberIsAsserted(t *testing.T) {
	for _, c := range []struct {
		rule        store.RuleAction
		fromTrusted bool
		user        string
		want        bool
	}{
		{store.RuleTrust, true, "", true},
		{store.RuleTrust, false, "", false}, // the rule names no network
		{store.RuleTrust, true, "bob", false},
		{store.RuleDigest, true, "bob", false},
		{store.RuleDigest, false, "bob", false},
	} {
		if got := isAsserted(c.rule, c.fromTrusted, c.user); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

// trustEverybody replaces the rule for this machine's network with one that names none.
func (p *pair) trustEverybody() {
	rules, err := p.store.ListCallRules(p.Context())
	p.must(err)
	p.must(p.store.DeleteCallRule(p.Context(), rules[0].ID))
	p.must(p.store.CreateCallRule(p.Context(), store.CallRule{ID: store.NewRuleID(), Position: 1, Action: store.RuleTrust}))
}

// A queue keeps the place of a caller only if a trusted network has given its number.
func TestQueueCallsBackAssertedNumbersOnly(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.scripted(store.Program{Script: `hooks: {/: [{verb: enqueue, name: q, waitHook: /wait}], /wait: [{verb: callback}]}`})
	absent := func() int {
		places, err := p.nodes["a"].control.Places(ctx, p.room.AccountID, "q")
		p.must(err)
		return len(slices.DeleteFunc(places, func(place queueing.Place) bool { return place.Part != queueing.Absent }))
	}
	h := p.handset(0, 0)
	p.must(h.callAs(ctx, personNumber, scriptNumber, h))
	p.eventually("the place is kept", func() bool { return absent() == 1 })

	p.trustEverybody()
	h = p.handset(1, 0)
	p.must(h.callAs(ctx, "+499001234560", scriptNumber, h))
	p.eventually("the callback is decided", func() bool { return absent() > 1 || p.traced(call.ErrNotAsserted.Error()) })
	if absent() > 1 {
		t.Fatal("a number that the caller has only claimed is to be called")
	}
	h.hangUp(ctx)
}

// loseInCallBackRoom ends a call by a media timeout, in a room that calls lost participants back.
func (p *pair) loseInCallBackRoom(c *call.Call, withheld bool) {
	p.Helper()
	p.must(c.InTurn(func() error {
		m := member.Of(c)
		room := *m.Room()
		room.CallBack, c.Row.Withheld = true, withheld
		m.SetRoom(&room, m.Role())
		c.Release(store.CauseMediaTimeout)
		return nil
	}))
}

// The same holds for a room's participant whose call is lost, also after a failover.
func TestRoomCallsBackAssertedNumbersOnly(t *testing.T) {
	t.Parallel()
	for _, asserted := range []bool{true, false} {
		t.Run(fmt.Sprint(asserted), func(t *testing.T) {
			t.Parallel()
			p := newPair(t, money.Unit)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if !asserted {
				p.trustEverybody()
			}
			h := p.handset(0, 0)
			p.phone.set(h.sip.Addrs()[0].Addr.String())
			p.must(h.callAs(ctx, personNumber, testNumber, h))
			h.sendKeys(testCode + "#")
			p.entered("a", 1)
			p.eventually("the stay is kept", func() bool { k, _ := p.kept(); return k.Stay != nil })
			p.nodes["a"].engine.Lost(p.take(ctx, "c"), false)
			p.entered("c", 1)
			p.loseInCallBackRoom(p.onlyCall("c"), false)
			p.eventually("the call-back is decided", func() bool { return len(h.rang) > 0 || p.traced(call.ErrNotAsserted.Error()) })
			if called := len(h.rang) > 0; called != asserted {
				t.Errorf("called back: %v", called)
			}
		})
	}
}

// A withheld number stays so when its caller is called back, also if another node makes that call.
func TestCallBackKeepsNumberWithheld(t *testing.T) {
	t.Parallel()
	for _, node := range []string{"a", "c"} {
		t.Run(node, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, money.Unit)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			h := p.handset(0, 0)
			p.phone.set(h.sip.Addrs()[0].Addr.String())
			if node == "c" {
				p.dead.set(loopback.Address(loopback.Ports(t, 1))) // nobody answers there
			}
			p.must(h.callAs(ctx, personNumber, testNumber, h))
			h.sendKeys(testCode + "#")
			p.entered("a", 1)
			lost := p.onlyCall("a")
			p.loseInCallBackRoom(lost, true)
			<-h.rang
			<-h.ended
			h.lift()
			var back []*call.Call
			p.eventually("the call is answered", func() bool {
				back = p.nodes[node].engine.Node.Calls.Matching(callinfo.Filter{})
				return len(back) == 1 && back[0] != lost && back[0].Live().Status == callinfo.Answered
			})
			p.must(back[0].InTurn(func() error {
				if name, v := back[0].PublicName(), back[0].Live(); name != call.Anonymous || v.To != call.Anonymous || v.From != testNumber {
					t.Errorf("it is %q in the conference, and the call is from %q to %q", name, v.From, v.To)
				}
				return nil
			}))
		})
	}
}
