package e2e

import (
	"context"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/sipp"
)

// The documents of a lamp, as regular expressions for SIPp and for Go.
const (
	lampIdle    = `<state>terminated</state>`
	lampRinging = `call-id=.[^ ]+ local-tag=.[^ ]+ remote-tag=.[^ ]+ direction=.recipient.>.<state>early</state>`
	lampTalking = `<state>confirmed</state>.</dialog>`
	lampHolding = `sip.rendering. pvalue=.no`
)

// lampPanel is a SIPp with keys for bob's extension.
type lampPanel struct {
	*sipp.Running
	t    *testing.T
	ctx  context.Context
	keys int
	seen int // bytes of its log
}

func addLampUsers(t *testing.T, ctx context.Context, n *node.Node, account string) {
	t.Helper()
	for _, user := range []string{"ann", "bob", "cat"} {
		addUser(t, ctx, n, user, account)
	}
	command(t, ctx, n, "users", "edit", "bob", "--extension", "102")
}

func startLampPanel(t *testing.T, ctx context.Context, at *node.Node, l sipp.Lamps) *lampPanel {
	l.Target, l.Username, l.Password, l.Watches = at.SIP(), "ann", userPassword, "102"
	return &lampPanel{Running: sipp.Subscribe(t, l), t: t, ctx: ctx, keys: l.Keys}
}

// shows waits until each key has got a new NOTIFY that matches.
func (p *lampPanel) shows(pattern string) {
	p.t.Helper()
	want, callID := regexp.MustCompile("(?s)"+pattern), regexp.MustCompile(`Call-ID: \S+`)
	await(p.t, p.ctx, "all keys show "+pattern, func() (int, bool) {
		log, keys := p.Result().Log(), map[string]bool{}
		for message := range strings.SplitSeq(log[min(p.seen, len(log)):], "\nNOTIFY ") {
			if message, _, _ = strings.Cut(message, "\n-----"); want.MatchString(message) {
				keys[callID.FindString(message)] = true
			}
		}
		if len(keys) == p.keys {
			p.seen = len(log)
		}
		return len(keys), len(keys) == p.keys
	})
}

func (p *lampPanel) finishes() {
	p.t.Helper()
	if result, err := p.Wait(p.ctx); err != nil || result.Successful != p.keys {
		p.t.Fatalf("%v, %v\n%s", result, err, result.Errors)
	}
}

func registerLine(ctx context.Context, t *testing.T, from string, at *node.Node, user string) (*caller.Line, error) {
	phone, err := caller.Open(caller.Options{Address: netip.MustParseAddr(from), Tones: []int{}})
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { must(t, phone.Close()) })
	return phone.Register(ctx, caller.Account{Server: netip.MustParseAddrPort(at.SIP()), User: user, Password: userPassword})
}

// ringBob has cat call bob, and returns the call at bob's phone.
func ringBob(t *testing.T, ctx context.Context, at *node.Node) *caller.Call {
	t.Helper()
	bob, err := registerLine(ctx, t, "127.0.0.1", at, "bob")
	must(t, err)
	cat, err := registerLine(ctx, t, "127.0.0.1", at, "cat")
	must(t, err)
	dialled := make(chan error, 1)
	go func() {
		_, err := cat.Call(ctx, "102")
		dialled <- err
	}()
	t.Cleanup(func() { must(t, <-dialled) })
	ringing, err := bob.Ringing(ctx)
	must(t, err)
	return ringing
}

// A phone with 50 keys, and one over TCP, follow a colleague's call.
func TestBusyLamps(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	addLampUsers(t, ctx, n, "conf1234")
	states := []string{lampIdle, lampRinging, lampTalking, lampHolding, lampIdle}
	panels := []*lampPanel{
		startLampPanel(t, ctx, n, sipp.Lamps{Keys: 50, Shows: states, Unsubscribes: true}),
		startLampPanel(t, ctx, n, sipp.Lamps{Keys: 1, Shows: states, Unsubscribes: true, TCP: true}),
	}
	show := func(pattern string) {
		t.Helper()
		for _, p := range panels {
			p.shows(pattern)
		}
	}
	show(lampIdle)
	call := ringBob(t, ctx, n)
	show(lampRinging + `.*<identity>sip:cat@`)
	must(t, call.Answer(ctx))
	show(lampTalking)
	must(t, call.Hold(ctx))
	show(lampHolding)
	must(t, call.HangUp(ctx))
	for _, p := range panels {
		p.finishes()
	}
	must(t, n.AwaitMetric(ctx, "conclave_subscriptions", nil, func(v float64) bool { return v == 0 }))
}

// The lamps' node is killed, the next one is stopped, and then the call's node at another site is killed.
func TestLampsOutliveTheirNodes(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	a1, a2, a3, b1 := c.nodes["a1"], c.nodes["a2"], c.nodes["a3"], c.nodes["b1"]
	addLampUsers(t, ctx, a1, "acme-1")
	panel := startLampPanel(t, ctx, a1, sipp.Lamps{Keys: 50, Shows: []string{lampIdle, lampTalking, lampHolding, lampIdle}})
	ann, err := registerLine(ctx, t, "127.0.0.1", a1, "ann")
	must(t, err)
	strict, err := ann.Subscribe(ctx, caller.DialogEvent, "bob") // unlike SIPp it checks CSeq and version
	must(t, err)
	comeFrom := func(n *node.Node, pattern string) {
		t.Helper()
		panel.shows("Via: SIP/2.0/UDP " + n.SIP() + ".*" + pattern)
		await(t, ctx, "the strict lamp is served by "+n.SIP(), func() (caller.Notification, bool) {
			return strict.Shown(), strict.Shown().From.String() == n.SIP()
		})
	}
	comeFrom(a1, lampIdle)
	call := ringBob(t, ctx, b1)
	must(t, call.Answer(ctx))
	comeFrom(a1, lampTalking)

	a1.Kill9()
	comeFrom(a2, lampTalking)
	must(t, call.Hold(ctx))
	comeFrom(a2, lampHolding)
	must(t, a2.Stop(ctx))
	comeFrom(a3, lampHolding)

	must(t, a2.Restart(ctx))
	must(t, strict.Refresh(ctx))
	b1.Kill9() // with the call, whose lamp must not stay lit
	panel.finishes()
	must(t, strict.Await(ctx, caller.Dark))
	for _, n := range strict.Notifications() {
		if n.Status != 200 {
			t.Error(n)
		}
	}
}
