package callflow

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// sipHost is a callee that rings until the test gives it a final response.
type sipHost struct {
	uri      string
	rang     chan bool
	refusals chan signaling.Rejection
	cancels  chan string // as received
}

func (p *pair) pbx() *sipHost {
	p.Helper()
	addr := loopback.Address(loopback.Ports(p, 1))
	g := &sipHost{uri: "sip:pbx@" + addr, rang: make(chan bool, 1), refusals: make(chan signaling.Rejection, 1), cancels: make(chan string, 64)}
	e, err := signaling.Listen(signaling.Config{
		Listen: []signaling.ListenAddr{{Network: "udp", Addr: addr}}, Logger: hclog.NewNullLogger(), Clock: clockwork.NewRealClock(),
		Observe: func(sent bool, _ netip.AddrPort, raw []byte) {
			if !sent && strings.HasPrefix(string(raw), "CANCEL ") {
				g.cancels <- string(raw)
			}
		},
	}, g)
	p.must(err)
	p.run(e.Run)
	return g
}

func (g *sipHost) ServeInvite(ctx context.Context, in *signaling.Invite) {
	_ = in.Ringing()
	g.rang <- true
	select {
	case r := <-g.refusals:
		_ = in.Reject(r)
	case <-ctx.Done():
	}
}

func refusal(status, q850 int) signaling.Rejection {
	r := signaling.Rejection{Status: status}
	if q850 != 0 {
		r.Headers = []signaling.Header{{Name: "Reason", Value: fmt.Sprint("Q.850;cause=", q850)}}
	}
	return r
}

// forwardedTo returns a new number that is forwarded to a URI.
func (p *pair) forwardedTo(number, uri string) string {
	p.Helper()
	p.must(p.store.CreateAccessNumber(p.Context(), store.AccessNumber{
		ID: store.NewAccessNumberID(), Number: number, Application: store.ApplicationForward, CodeSpace: number, Language: "en",
		Forwarding: store.Forwarding{AccountID: p.room.AccountID, Contact: uri},
	}))
	return number
}

// recorded waits until the records of the ended calls are as wanted, in any order. Each is its direction, status, cause and Q.850 cause.
func (p *pair) recorded(want ...string) {
	p.Helper()
	var got []string
	defer func() {
		if p.Failed() {
			p.Logf("the records are %q, want %q", got, want)
		}
	}()
	slices.Sort(want)
	p.eventually("the calls have their records", func() bool {
		calls, _, err := p.store.SearchCalls(p.Context(), store.Scope{}, store.CallFilter{}, store.Page{})
		p.must(err)
		got = nil
		for _, c := range calls {
			if !c.EndedAt.IsZero() {
				got = append(got, fmt.Sprintf("%s %d %s %d", c.Direction, c.SIPStatus, c.Cause, c.Q850))
			}
		}
		slices.Sort(got)
		return slices.Equal(got, want)
	})
}

func (p *pair) isRefused(result <-chan error, status, q850 int) {
	p.Helper()
	err := <-result
	if refused, is := errors.AsType[*signaling.StatusError](err); !is || refused.Status != status || int(refused.Q850) != q850 {
		p.Errorf("the caller gets %v (%+v), want %d with Q.850 cause %d", err, refused, status, q850)
	}
}

// The caller of a forwarded number gets the callee's refusal, unless that would make its carrier retry or authenticate.
func TestRefusalsReachTheCaller(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	caller, callee := p.handset(0, 0), p.pbx()
	number := p.forwardedTo(accountNumber, callee.uri)
	var records []string
	for _, c := range []struct {
		status, q850, wantStatus, wantQ850 int
		out, in                            store.ReleaseCause
	}{
		{486, 17, 486, 17, store.CauseBusy, store.CauseBusy},
		{603, 21, 603, 21, store.CauseDeclined, store.CauseDeclined},
		{404, 1, 404, 1, store.CauseNoNumber, store.CauseNoNumber},
		{484, 0, 484, 0, store.CauseNoNumber, store.CauseNoNumber},
		{410, 22, 410, 22, store.CauseNoNumber, store.CauseNoNumber},
		{480, 20, 480, 20, store.CauseNoAnswer, store.CauseNoAnswer},
		{503, 34, 480, 0, store.CauseError, store.CauseNoAnswer},
		{407, 0, 480, 0, store.CauseError, store.CauseNoAnswer},
	} {
		_, result := caller.begin(ctx, number)
		<-callee.rang
		callee.refusals <- refusal(c.status, c.q850)
		p.isRefused(result, c.wantStatus, c.wantQ850)
		records = append(records, fmt.Sprintf("out %d %s %d", c.status, c.out, c.q850), fmt.Sprintf("in %d %s %d", c.wantStatus, c.in, c.wantQ850))
	}
	p.recorded(records...)
	if !p.traced("busy, Q.850 cause 17 (user busy)") {
		t.Error("no trace names the Q.850 cause")
	}
	p.nothingLeft()
}

// The caller of an application that ends with a failed dial gets the callee's refusal, too.
func TestRefusalOfADialReachesTheCaller(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	caller, callee := p.handset(0, 0), p.pbx()
	p.scripted(store.Program{
		Script: `hooks: {/: [{verb: dial, answerOnBridge: true, target: [{type: sip, sipUri: "` + callee.uri + `"}]}]}`, Trusted: []string{"127.0.0.1"},
	})
	callee.refusals <- refusal(484, 28)
	_, result := caller.begin(ctx, scriptNumber)
	p.isRefused(result, 484, 28)
	p.recorded("in 484 program 28", "out 484 no-such-number 28")
	p.nothingLeft()
}

// The Q.850 cause of either party's BYE reaches the other, whether the focus is their node or another one.
func TestCauseOfAHangupIsPassedOn(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var records []string
	for i, focus := range []string{"a", "b", "a", "b"} {
		p.focus.Store(&store.Place{Site: "here", Node: focus})
		caller, callee, q850 := p.handset(0, 0), p.handset(1, 0), uint8(27+i)
		answered := caller.earlyCall(ctx, p.forwardedTo(fmt.Sprint("555040", i), callee.uri("pbx")))
		callee.lift()
		p.must(<-answered)
		first, second := caller, callee
		if i >= 2 {
			first, second = callee, caller
		}
		p.must(first.dialog.Hangup(ctx, signaling.ReasonFor(200, q850, "")))
		if end := <-second.ended; end.Q850() != q850 {
			t.Errorf("focus %s: the BYE has the reason %q, want Q.850 cause %d", focus, end.Reason, q850)
		}
		records = append(records, fmt.Sprint("in 200 hangup ", q850), fmt.Sprint("out 200 hangup ", q850))
	}
	p.recorded(records...)
	p.nothingLeft()
}

// The callee hangs up when the focus has connected it, and its own node does not know that yet.
func TestCauseOfAnImmediateHangupIsPassedOn(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var legs atomic.Int32
	hungUp, release := context.WithCancel(ctx)
	defer release()
	p.joined = func() {
		if legs.Add(1) == 2 {
			<-hungUp.Done()
		}
	}
	caller, callee := p.handset(0, 0), p.handset(1, 0)
	answered := caller.earlyCall(ctx, p.forwardedTo("5550400", callee.uri("pbx")))
	callee.lift()
	p.must(<-answered)
	p.must(callee.dialog.Hangup(ctx, signaling.ReasonFor(200, 30, "")))
	p.learnsOfHangup("a")
	release()
	if end := <-caller.ended; end.Q850() != 30 {
		t.Errorf("the BYE has the reason %q, want Q.850 cause 30", end.Reason)
	}
	p.recorded("in 200 hangup 30", "out 200 hangup 30")
	p.nothingLeft()
}

// The Q.850 cause of a CANCEL reaches the other party too.
func TestCauseOfACancelIsPassedOn(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	caller, callee := p.handset(0, 0), p.pbx()
	ctx, giveUp := context.WithCancelCause(t.Context())
	result := caller.earlyCall(ctx, p.forwardedTo(accountNumber, callee.uri))
	<-callee.rang
	giveUp(signaling.Cancellation{Reason: signaling.ReasonFor(0, 19, "")})
	<-result
	if cancel := <-callee.cancels; !regexp.MustCompile(`Reason: Q.850;cause=19\b`).MatchString(cancel) {
		t.Errorf("the callee gets\n%s", cancel)
	}
	p.recorded("in 487 hangup 19", "out 0 cancelled 19")
	p.nothingLeft()
}

// ringingCheckpoints waits until the site has the checkpoints of n ringing calls with stays.
func (p *pair) ringingCheckpoints(n int) {
	p.Helper()
	p.eventually("the ringing calls are replicated", func() bool {
		found := 0
		for _, state := range p.states() {
			cp, err := call.ReadCheckpoint(state)
			p.must(err)
			if cp.Ringing != nil && cp.Ringing.Dialog != nil && cp.Stay != nil {
				found++
			}
		}
		return found == n
	})
}

// The focus of a forwarded call moves while the callee rings. It is rung once, and the two talk.
func TestRingingOutlivesItsFocus(t *testing.T) {
	t.Parallel()
	p, caller, callee := forwarding(t, nil, false)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	answered := caller.earlyCall(ctx, accountNumber)
	<-callee.rang
	p.ringingCheckpoints(2)
	p.focus.Store(&store.Place{Site: "here", Node: "c"})
	p.leg("a").lose()
	p.eventually("the caller has left the old focus", func() bool { return p.in("c") == 1 && p.in("b") == 0 })
	callee.lift()
	p.must(<-answered)
	caller.hears(tone.Caller(1), true)
	callee.hears(tone.Caller(0), true)
	if len(callee.rang) > 0 {
		t.Error("the callee was called again")
	}
	caller.hangUp(ctx)
	<-callee.ended
	p.nothingLeft()
	p.eventually("no checkpoint is left", func() bool { return len(p.states()) == 0 })
}
