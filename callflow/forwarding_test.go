package callflow

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A caller whose call another node took is in the room like everybody; keys
// work, and each stay has one record with where it came in and where it was mixed.
func TestForwardedCaller(t *testing.T) {
	t.Parallel()
	t.Run("mixed by its node", func(t *testing.T) { forwardedCaller(newPair(t, 100*money.Unit)) })
	t.Run("relayed", func(t *testing.T) { forwardedCaller(newOldPair(t, 100*money.Unit)) })
}

func forwardedCaller(p *pair) {
	t := p.TB
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	away := p.dial(ctx, 0, "a", baresip.Options{})
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.eventually("both are in", func() bool { return p.in("b") == 2 })
	p.must(away.Hears(ctx, tone.Caller(1), time.Second))
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(away.HearsNone(ctx, time.Second, tone.Caller(0)))
	p.speaksOnlyForItsOwn("a", "c")

	p.must(away.SendDigits(ctx, "*6"))
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))
	p.must(away.SendDigits(ctx, "*6"))
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))

	p.must(away.Hold(ctx))
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))
	p.must(away.Resume(ctx))
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))

	if n := p.nodes["a"].engine.Members.RelayedPackets(); (n > 0) != p.old {
		t.Errorf("%d packets were relayed", n)
	}
	p.must(away.Hangup(ctx))
	p.eventually("it is out", func() bool { return p.in("b") == 1 })
	p.must(near.Hangup(ctx))
	p.eventually("both are settled", func() bool { return len(p.xdrs()) == 2 })
	for _, x := range p.xdrs() {
		ingress := map[string]string{"caller0": "a", "caller1": "b"}[x.Caller]
		if x.Ingress.Node != ingress || x.Focus.Node != "b" || x.Cause != store.CauseHangup || x.Amount != money.MustParse("0.03") || x.Epoch != 7 {
			t.Errorf("%+v", x)
		}
	}
	p.nothingLeft()
}

// speaksOnlyForItsOwn wants a focus to take what is said of a caller from its own node, and not from
// another one.
func (p *pair) speaksOnlyForItsOwn(own, other string) {
	p.Helper()
	there, id := p.nodes["b"].engine.Focus, p.leg(own).participant
	ctx, cancel := context.WithTimeout(p.Context(), focus.RPCTimeout)
	defer cancel()
	for node, refused := range map[string]bool{own: false, other: true} {
		from := store.Place{Site: "here", Node: node}
		err := there.Command(ctx, from, id, conference.Command{Verb: conference.Hold})
		if p.old {
			err = there.Say(from, id, nil)
		}
		if errors.Is(err, focus.ErrNoSuchCaller) != refused {
			p.Errorf("node %s speaks for the caller: %v", node, err)
		}
		if reports := there.Media(from, []store.ParticipantID{id}); (len(reports) == 0) != refused {
			p.Errorf("node %s is told of the caller's media: %v", node, reports)
		}
	}
}

// A forwarded caller presses by SIP INFO, and when the focus lets it go its
// own node says why and hangs up.
func TestForwardedCallerIsLetGo(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	away := p.dial(ctx, 0, "a", baresip.Options{InfoDigits: true})
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.eventually("both are in", func() bool { return p.in("b") == 2 })
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(away.SendDigits(ctx, "*6"))
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))
	c := p.nodes["b"].host.Conferences()[0]
	members, err := p.store.ListParticipants(ctx, store.Scope{}, c.ID(), false, store.Page{})
	p.must(err)
	for _, m := range members {
		if m.Caller == "caller0" {
			p.must(c.Do(conference.Command{Verb: conference.Eject, Participant: m.ID, By: conference.By{API: "test"}}))
		}
	}
	_, err = away.Closed(ctx)
	p.must(err)
	p.must(near.Hangup(ctx))
	p.eventually("both are settled", func() bool { return len(p.xdrs()) == 2 })
	for _, x := range p.xdrs() {
		if x.Caller == "caller0" && x.Cause != store.CauseEjected {
			t.Errorf("%+v", x)
		}
	}
	p.nothingLeft()
}

// A node that refuses callers, such as one whose disk is full, lets those in whom others send
// to its conferences.
func TestForwardedCallerOfANodeThatRefuses(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.eventually("the first is in", func() bool { return p.in("b") == 1 })
	p.full.Store(true)
	away := p.dial(ctx, 0, "a", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(away.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// Refusals at the focus and by billing reach the caller, and no seat stays.
func TestForwardedCallerIsRefused(t *testing.T) {
	t.Parallel()
	p := newPair(t, 0)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	poor := p.dial(ctx, 0, "a", baresip.Options{})
	_, err := poor.Closed(ctx)
	p.must(err)
	if n := len(p.xdrs()); n != 0 {
		t.Errorf("%d records of a caller who was not let in", n)
	}
	p.nothingLeft()
}

// The node of the conference is lost, or the conference moves, while the caller
// is on its way there: it is asked again, and the caller comes in, with one record.
func TestForwardedCallerTriesAgain(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, err := range []error{errUnreachable, conference.ErrEpochOver, roster.ErrEnded, conference.ErrEpochOver, conference.ErrEpochOver, conference.ErrEpochOver} {
		p.fails <- err
	}
	away, near := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(away.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// Who hangs up while the way into the conference is still looked for has no seat, and pays nothing.
func TestCallerHangsUpOnTheWayIn(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	h := p.handset(0, 0)
	p.held = func() {
		h.hangUp(ctx)
		p.learnsOfHangup("a")
	}
	h.call(ctx, 0, "a")
	p.key("a", 0, testCode+"#")
	<-h.ended
	p.eventually("the call is over", func() bool { return p.nodes["a"].engine.Calls() == 0 })
	for _, x := range p.xdrs() {
		if x.Amount != 0 {
			t.Errorf("the caller pays %s: %+v", x.Amount, x)
		}
	}
	p.nothingLeft()
}

// The node of the conference answers questions, and SIP to it gets lost. The newcomer is
// not left in silence: it is in a conference here.
func TestNewcomerWhoseCallGetsLost(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	nobody, err := net.Listen("tcp", "127.0.0.1:0")
	p.must(err)
	defer nobody.Close()
	p.silent = nobody.Addr().(*net.TCPAddr).AddrPort()
	one, two := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "a", baresip.Options{})
	p.must(one.Hears(ctx, tone.Caller(1), time.Second))
	p.must(two.Hears(ctx, tone.Caller(0), time.Second))
	p.must(one.Hangup(ctx))
	p.must(two.Hangup(ctx))
	p.eventually("one record that costs something of each", func() bool {
		return len(slices.DeleteFunc(p.xdrs(), func(x store.XDR) bool { return x.Amount == 0 })) == 2
	})
	p.nothingLeft()
}

// The conference goes elsewhere when the caller has a seat and is not in yet. It
// comes in where the conference is now, and is heard.
func TestConferenceMovesBeforeTheCallerIsIn(t *testing.T) {
	t.Parallel()
	p := newOldPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.held = sync.OnceFunc(func() { p.nodes["b"].host.Supersede(p.room.ID, store.KindMain, 8) })
	away := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is in", func() bool { return p.in("b") == 1 && p.told.Load() >= 2 })
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(away.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// What the caller has in the conference is told its own node until that has it:
// without it, the caller would come back muted when the conference moves.
func TestStandingIsToldAgain(t *testing.T) {
	t.Parallel()
	p := newOldPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.untold <- errUnreachable
	p.untold <- focus.ErrNoSuchCaller
	away := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is told", func() bool { return p.told.Load() == 1 })
	p.must(away.Hangup(ctx))
	p.eventually("one record", func() bool { return len(p.xdrs()) == 1 })
	p.nothingLeft()
}

// SIP to the node of the conference gets lost when a caller hangs up. The stay is settled before
// that is found out: if this node were lost meanwhile, another would know of no end.
func TestStayEndsThoughTheFocusDoesNotAnswer(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	const byeTimeout = 5 * time.Second // of the BYE to the focus
	lost := p.relaySIP("b")
	away := p.dial(ctx, 0, "a", baresip.Options{})
	p.entered("a", 1)
	lost.Store(true)
	p.must(away.Hangup(ctx))
	p.eventually("it is settled", func() bool { return len(p.xdrs()) == 1 })
	if x := p.xdrs()[0]; x.Cause != store.CauseHangup || x.RecordedAt.Sub(x.EndedAt) >= byeTimeout {
		t.Errorf("ended at %v, and settled at %v: %+v", x.EndedAt, x.RecordedAt, x)
	}
	p.eventually("no other node would take the call over", func() bool { _, kept := p.kept(); return !kept })
}

// relaySIP has calls to a node pass through the test, which loses what it is told to.
func (p *pair) relaySIP(node string) (lost *atomic.Bool) {
	lost = new(atomic.Bool)
	here, err := net.Listen("tcp", "127.0.0.1:0")
	p.must(err)
	there := p.nodes[node].sip.Addrs()[0].Addr.String()
	p.silent = here.Addr().(*net.TCPAddr).AddrPort()
	p.run(func(ctx context.Context) error {
		defer context.AfterFunc(ctx, func() { here.Close() })()
		near, err := here.Accept()
		if err != nil {
			return nil
		}
		far, err := net.Dial("tcp", there)
		if err != nil {
			return err
		}
		defer context.AfterFunc(ctx, func() { near.Close(); far.Close() })()
		var both sync.WaitGroup
		for from, to := range map[net.Conn]net.Conn{near: far, far: near} {
			both.Go(func() {
				for b := make([]byte, 1<<16); ; {
					n, err := from.Read(b)
					if err != nil {
						return
					}
					if !lost.Load() {
						_, _ = to.Write(b[:n])
					}
				}
			})
		}
		both.Wait()
		return nil
	})
	return lost
}

// An INVITE with a proof that is none gets 403 and nothing else, and is counted.
func TestForgedHandover(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	result := sipp.Call(t, t.Context(), sipp.Caller{Target: p.nodes["b"].sip.Addrs()[0].Addr.String(), Number: "room", Expect: 403,
		Headers: []string{focus.HandoverHeader + ": proof of nothing"}})
	if result.Successful != 1 || p.nodes["b"].engine.Focus.RefusedHandovers() != 1 {
		t.Errorf("%+v, %d counted", result.Statuses(), p.nodes["b"].engine.Focus.RefusedHandovers())
	}
	p.nothingLeft()
}

// A caller whose ingress has lost sight of the focus comes back to the same
// one, where its earlier call may still be: it has one seat, as it was, and is heard.
func TestReturnsToTheSameFocus(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	away, near := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(away.Hears(ctx, tone.Caller(1), time.Second))
	for range 3 {
		leg := p.leg("a")
		leg.lose()
		p.eventually("another leg", func() bool { now := p.leg("a"); return now != nil && now != leg })
		p.must(near.Hears(ctx, tone.Caller(0), time.Second))
		p.must(away.Hears(ctx, tone.Caller(1), time.Second))
		p.eventually("one seat for each", func() bool { return p.in("b") == 2 })
	}
	// A node where the caller is no longer has no say, and learns so.
	earlier := store.Place{Site: "here", Node: "c"}
	if err := p.nodes["a"].engine.Members.Standing(earlier, p.leg("a").participant, roster.Standing{}); !errors.Is(err, focus.ErrNoSuchCaller) {
		t.Errorf("the standing told by another node: %v", err)
	}
	p.must(away.Hangup(ctx))
	p.eventually("it is out", func() bool { return p.in("b") == 1 })
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// What a caller says gets lost on its way to the focus, which is heard all the same. The
// caller is taken there anew.
func TestFocusDoesNotHearTheCaller(t *testing.T) {
	t.Parallel()
	p := newOldPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	away, near := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	hole, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	p.must(err)
	defer hole.Close()
	leg := p.leg("a")
	p.must(leg.divert(hole.LocalAddr().(*net.UDPAddr).Port))
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(away.Hears(ctx, tone.Caller(1), time.Second))
	if p.leg("a") == leg {
		t.Error("it is as before")
	}
	p.must(away.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// The focus tells of a caller before its answer is seen. That counts: the
// caller is not muted when it is moved.
func TestStandingBeforeTheAnswer(t *testing.T) {
	t.Parallel()
	p := newOldPair(t, 100*money.Unit)
	p.stands = make(chan bool, 64) // more than a test makes
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	away, near := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	leg := p.leg("a")
	leg.lose()
	p.eventually("another leg", func() bool { now := p.leg("a"); return now != nil && now != leg })
	before, err := near.Heard()
	p.must(err)
	p.eventually("more is heard", func() bool {
		now, err := near.Heard()
		p.must(err)
		return now.Duration() > before.Duration()+2*time.Second
	})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(away.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}
