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

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A caller whose ingress is not the focus joins normally. DTMF works, and each stay has one record that names its ingress and its mixing
// node.
func TestForwardedCaller(t *testing.T) {
	t.Parallel()
	t.Run("mixed by its node", func(t *testing.T) { forwardedCaller(newPair(t, 100*money.Unit)) })
	t.Run("relayed", func(t *testing.T) { forwardedCaller(newOldPair(t, 100*money.Unit)) })
}

func forwardedCaller(p *pair) {
	t := p.TB
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	remote := p.dial(ctx, 0, "a", baresip.Options{})
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.eventually("both are in", func() bool { return p.in("b") == 2 })
	p.must(remote.Hears(ctx, tone.Caller(1), time.Second))
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(remote.HearsNone(ctx, time.Second, tone.Caller(0)))
	p.speaksOnlyForItsOwn("a", "c")

	p.must(remote.SendDigits(ctx, "*6"))
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))
	p.must(remote.SendDigits(ctx, "*6"))
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))

	p.must(remote.Hold(ctx))
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))
	p.must(remote.Resume(ctx))
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))

	if n := p.nodes["a"].engine.Members.RelayedPackets(); (n > 0) != p.old {
		t.Errorf("%d packets were relayed", n)
	}
	p.must(remote.Hangup(ctx))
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

// speaksOnlyForItsOwn checks that a focus accepts requests about a caller only from its ingress.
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

// A forwarded caller sends DTMF by SIP INFO. When the focus releases it, its ingress announces the reason and hangs up.
func TestForwardedCallerIsReleased(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	remote := p.dial(ctx, 0, "a", baresip.Options{InfoDigits: true})
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.eventually("both are in", func() bool { return p.in("b") == 2 })
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(remote.SendDigits(ctx, "*6"))
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))
	c := p.nodes["b"].host.Conferences()[0]
	members, err := p.store.ListParticipants(ctx, store.Scope{}, c.ID(), false, store.Page{})
	p.must(err)
	for _, m := range members {
		if m.Caller == "caller0" {
			p.must(c.Do(conference.Command{Verb: conference.Eject, Participant: m.ID, By: conference.By{API: "test"}}))
		}
	}
	_, err = remote.Closed(ctx)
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

// A node that refuses new calls, as with a full disk, still admits other nodes' callers to its conferences.
func TestForwardedCallerOfANodeThatRefuses(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.eventually("the first is in", func() bool { return p.in("b") == 1 })
	p.full.Store(true)
	remote := p.dial(ctx, 0, "a", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(remote.Hangup(ctx))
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

// The focus fails or the conference moves while the caller joins. The caller retries and joins, with one record.
func TestForwardedCallerTriesAgain(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, err := range []error{errUnreachable, conference.ErrEpochOver, roster.ErrEnded, conference.ErrEpochOver, conference.ErrEpochOver, conference.ErrEpochOver} {
		p.fails <- err
	}
	remote, near := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(remote.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// A caller who hangs up while the focus is being located has no seat, and pays nothing.
func TestCallerHangsUpWhileJoining(t *testing.T) {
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

// The focus answers RPC, but SIP to it is lost. The new caller joins a local conference instead of hearing silence.
func TestNewcomerWhoseCallGetsLost(t *testing.T) {
	t.Parallel()
	for name, trying := range map[string]bool{"at once": false, "after a 100": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, 100*money.Unit)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			p.silenceSIP(trying)
			one, two := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "a", baresip.Options{})
			p.must(one.Hears(ctx, tone.Caller(1), time.Second))
			p.must(two.Hears(ctx, tone.Caller(0), time.Second))
			p.must(one.Hangup(ctx))
			p.must(two.Hangup(ctx))
			p.eventually("one record that costs something of each", func() bool {
				return len(slices.DeleteFunc(p.xdrs(), func(x store.XDR) bool { return x.Amount == 0 })) == 2
			})
			p.nothingLeft()
		})
	}
}

// silenceSIP routes SIP between nodes to a socket that responds with nothing or, with trying, with a 100 to each INVITE.
func (p *pair) silenceSIP(trying bool) {
	nobody, err := net.Listen("tcp", "127.0.0.1:0")
	p.must(err)
	p.silent = nobody.Addr().(*net.TCPAddr).AddrPort()
	p.run(func(ctx context.Context) error {
		context.AfterFunc(ctx, func() { nobody.Close() })
		conn, err := nobody.Accept()
		if err != nil {
			return nil
		}
		context.AfterFunc(ctx, func() { conn.Close() })
		parser := sip.NewParser().NewSIPStream()
		for b := make([]byte, 1<<16); trying; {
			n, err := conn.Read(b)
			if err != nil {
				break
			}
			_ = parser.ParseSIPStream(b[:n], func(m sip.Message) {
				if req, is := m.(*sip.Request); is && req.IsInvite() {
					_, _ = conn.Write([]byte(sip.NewResponseFromRequest(req, 100, "Trying", nil).String()))
				}
			})
		}
		return nil
	})
}

// The conference moves after the caller has got a seat, but before it has joined. It joins at the new focus, and is heard.
func TestConferenceMovesBeforeTheCallerIsIn(t *testing.T) {
	t.Parallel()
	p := newOldPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.held = sync.OnceFunc(func() { p.nodes["b"].host.Supersede(p.room.ID, store.KindMain, 8) })
	remote := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is in", func() bool { return p.in("b") == 1 && p.told.Load() >= 2 })
	near := p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(remote.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// The participant state is resent until the ingress has it. Otherwise the caller would be muted after a move.
func TestParticipantStateIsResent(t *testing.T) {
	t.Parallel()
	p := newOldPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.untold <- errUnreachable
	p.untold <- focus.ErrNoSuchCaller
	remote := p.dial(ctx, 0, "a", baresip.Options{})
	p.eventually("it is told", func() bool { return p.told.Load() == 1 })
	p.must(remote.Hangup(ctx))
	p.eventually("one record", func() bool { return len(p.xdrs()) == 1 })
	p.nothingLeft()
}

// SIP to the focus is lost when a caller hangs up. The stay is settled before the timeout, because if this node failed meanwhile, no other
// would know of the end.
func TestStayEndsThoughTheFocusDoesNotAnswer(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	const byeTimeout = 5 * time.Second // of the BYE to the focus
	lost := p.relaySIP("b")
	remote := p.dial(ctx, 0, "a", baresip.Options{})
	p.entered("a", 1)
	lost.Store(true)
	p.must(remote.Hangup(ctx))
	p.eventually("it is settled", func() bool { return len(p.xdrs()) == 1 })
	if x := p.xdrs()[0]; x.Cause != store.CauseHangup || x.RecordedAt.Sub(x.EndedAt) >= byeTimeout {
		t.Errorf("ended at %v, and settled at %v: %+v", x.EndedAt, x.RecordedAt, x)
	}
	p.eventually("no other node would take the call over", func() bool { _, kept := p.kept(); return !kept })
}

// relaySIP routes SIP to a node through a relay that drops it while lost is set.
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
		remote, err := net.Dial("tcp", there)
		if err != nil {
			return err
		}
		defer context.AfterFunc(ctx, func() { near.Close(); remote.Close() })()
		var both sync.WaitGroup
		for from, to := range map[net.Conn]net.Conn{near: remote, remote: near} {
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

// An INVITE with a forged token gets only a 403, and is counted.
func TestForgedHandover(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	result := sipp.Call(t, t.Context(), sipp.Caller{Target: p.nodes["b"].sip.Addrs()[0].Addr.String(), Number: "room", Expect: 403,
		Headers: []string{focus.TokenHeader + ": proof of nothing"}})
	if result.Successful != 1 || p.nodes["b"].engine.Focus.RefusedTokens() != 1 {
		t.Errorf("%+v, %d counted", result.Statuses(), p.nodes["b"].engine.Focus.RefusedTokens())
	}
	p.nothingLeft()
}

// A caller whose ingress has lost the focus returns to it, where its earlier call may still exist. It keeps one seat and its state, and is
// heard.
func TestReturnsToTheSameFocus(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	remote, near := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(remote.Hears(ctx, tone.Caller(1), time.Second))
	for range 3 {
		leg := p.leg("a")
		leg.lose()
		p.eventually("another leg", func() bool { now := p.leg("a"); return now != nil && now != leg })
		p.must(near.Hears(ctx, tone.Caller(0), time.Second))
		p.must(remote.Hears(ctx, tone.Caller(1), time.Second))
		p.eventually("one seat for each", func() bool { return p.in("b") == 2 })
	}
	// A former ingress of the caller is refused.
	earlier := store.Place{Site: "here", Node: "c"}
	if err := p.nodes["a"].engine.Members.UpdateState(earlier, p.leg("a").participant, roster.ParticipantState{}); !errors.Is(err, focus.ErrNoSuchCaller) {
		t.Errorf("the standing told by another node: %v", err)
	}
	p.must(remote.Hangup(ctx))
	p.eventually("it is out", func() bool { return p.in("b") == 1 })
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// A caller's audio to the focus is lost, while the other direction works. The caller rejoins.
func TestFocusDoesNotHearTheCaller(t *testing.T) {
	t.Parallel()
	p := newOldPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	remote, near := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "b", baresip.Options{})
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	hole, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	p.must(err)
	defer hole.Close()
	leg := p.leg("a")
	p.must(leg.divert(hole.LocalAddr().(*net.UDPAddr).Port))
	p.must(near.HearsNone(ctx, time.Second, tone.Caller(0)))
	p.must(near.Hears(ctx, tone.Caller(0), time.Second))
	p.must(remote.Hears(ctx, tone.Caller(1), time.Second))
	if p.leg("a") == leg {
		t.Error("it is as before")
	}
	p.must(remote.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

// The participant state arrives before the focus's answer. It still applies, so the caller is not muted after a move.
func TestParticipantStateBeforeTheAnswer(t *testing.T) {
	t.Parallel()
	p := newOldPair(t, 100*money.Unit)
	p.stands = make(chan bool, 64) // more than a test makes
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	remote, near := p.dial(ctx, 0, "a", baresip.Options{}), p.dial(ctx, 1, "b", baresip.Options{})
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
	p.must(remote.Hangup(ctx))
	p.must(near.Hangup(ctx))
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}
