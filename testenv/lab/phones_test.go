package lab_test

import (
	"context"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

func briefly(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	t.Cleanup(cancel)
	return ctx
}

// converse has a line answer the call that dial makes. Both sides must hear each other, and the callee's BYE must arrive.
func converse(t *testing.T, callee *caller.Line, dial func(context.Context) (*caller.Call, error)) (incoming *caller.Call) {
	t.Helper()
	ctx, answered := briefly(t), make(chan error, 1)
	go func() {
		var err error
		if incoming, err = callee.Ringing(ctx); err == nil {
			err = incoming.Answer(ctx)
		}
		answered <- err
	}()
	begun := time.Now()
	var outgoing *caller.Call
	await(t, ctx, func() (err error) { // a new registration or route takes a moment to reach the other nodes
		outgoing, err = dial(ctx)
		return err
	})
	must(t, <-answered)
	must(t, outgoing.AwaitTone(ctx, toneB, steady), incoming.AwaitTone(ctx, toneA, steady), outgoing.Hold(ctx), outgoing.Resume(ctx))
	must(t, incoming.HangUp(ctx))
	select {
	case <-outgoing.Done():
	case <-ctx.Done():
		t.Fatalf("the caller got no BYE:\n%s", outgoing.Timeline())
	}
	for _, c := range []*caller.Call{incoming, outgoing} {
		if c.Answered().Before(begun) || c.Over().Sub(c.Answered()) < steady {
			t.Errorf("a call that began at %v was answered at %v and ended at %v", begun, c.Answered(), c.Over())
		}
	}
	return incoming
}

func TestEndpointsOfEveryKind(t *testing.T) {
	testenv.Long(t)
	tools.NeedNamespaces(t)
	tools.Need(t, tools.Nftables)
	spec, operator := lab.Cluster(lab.Spec{Sites: []lab.SiteSpec{{Name: "a", Nodes: 3}}, Database: "a", Public: true, TLS: true,
		Dir: t.ArtifactDir()}, node.Several(t), "--country", "DE")
	l := start(t, spec)
	must(t, l.WaitReady(soon(t)), operator.Open(soon(t), l, "a-1", number), operator.AddRoom(soon(t), l, "a-1", "a", "123456"))
	l.ListenFor(toneA)
	l.ListenFor(toneB)
	nodes := l.Nodes()
	do := func(t *testing.T, args ...string) {
		_, err := operator.Do(soon(t), l, "a-1", args...)
		must(t, err)
	}
	phone := func(t *testing.T, kind endpoint.Kind) *caller.Phone {
		p, err := l.Endpoint(t.Context(), lab.Public, kind)
		must(t, err)
		return p
	}
	register := func(t *testing.T, p *caller.Phone, a caller.Account) *caller.Line {
		_, err := l.Run(soon(t), "a", lab.Command{Path: "sh", Args: []string{"-c", `echo wonderland | "$0" users set "$1" --account lab`,
			node.Several(t), a.User}, Env: []string{"CONCLAVE_API=http://10.1.0.1:8080", "CONCLAVE_TOKEN=" + operator.Token()}})
		must(t, err)
		a.Password = password
		line, err := p.Register(briefly(t), a)
		must(t, err)
		return line
	}
	do(t, "tariffs", "set-rate", "Lab", "0.30", "--service", "outgoing")
	ann := register(t, phone(t, endpoint.UDP), caller.Account{Server: nodes[0].SIP(endpoint.UDP), User: "ann", Tone: toneA})
	dial := func(number string) func(context.Context) (*caller.Call, error) {
		return func(ctx context.Context) (*caller.Call, error) { return ann.Call(ctx, number) }
	}

	t.Run("conference", func(t *testing.T) {
		speaker := call(t, l, "a", "a-3", toneA)
		for i, kind := range endpoint.Kinds() {
			ctx, tone := briefly(t), 1200+100*i
			l.ListenFor(tone)
			c, err := phone(t, kind).Call(ctx, caller.Dial{To: nodes[i%2].SIP(kind), Number: number, Keys: code, Tone: tone})
			must(t, err)
			must(t, c.AwaitTone(ctx, toneA, steady), speaker.AwaitTone(ctx, tone, steady), c.HangUp(ctx))
		}
		must(t, speaker.HangUp(briefly(t)))
	})
	for _, kind := range endpoint.Kinds() {
		t.Run("user/"+string(kind), func(t *testing.T) {
			name := "user" + string(kind)
			converse(t, register(t, phone(t, kind), caller.Account{Server: nodes[1].SIP(kind), User: name, Tone: toneB}), dial(name))
		})
	}
	for i, kind := range []endpoint.Kind{endpoint.Trunk, endpoint.Proxy} {
		t.Run("carrier/"+string(kind), func(t *testing.T) {
			a, err := l.Access(t.Context(), lab.Public, kind)
			must(t, err)
			prefix := fmt.Sprint("+4989", i+1)
			do(t, "carriers", "set", string(kind), netip.AddrPortFrom(a.Outside, lab.SIPPort).String())
			do(t, "routes", "add", string(kind), "--number", prefix)
			if c := converse(t, phone(t, kind).Gateway(caller.Account{Tone: toneB}), dial(prefix+"234567")); c.Called() != prefix+"234567" {
				t.Errorf("the gateway was called for %q", c.Called())
			}
		})
	}
	t.Run("softphones behind the NAT", func(t *testing.T) {
		nat, err := l.Access(t.Context(), lab.Public, endpoint.NAT)
		must(t, err)
		ctx, target := briefly(t), nodes[0].SIP(endpoint.NAT).String()
		do(t, "numbers", "add", "2000", "--room", "Room 123456")
		listener := call(t, l, "a", "a-3", 0)
		first := baresip.Start(t, baresip.Options{In: nat.Namespace, Local: nat.Address.String(), Tone: toneA})
		second := linphone.Start(t, linphone.Options{In: nat.Namespace, Tone: toneB})
		must(t, first.Call(ctx, "2000", target), second.Call(ctx, "2000", target))
		must(t, listener.AwaitTone(ctx, toneA, steady), listener.AwaitTone(ctx, toneB, steady), listener.HangUp(ctx))
	})
	t.Run("flow recovery", func(t *testing.T) {
		o, err := l.PhoneOptions(t.Context(), lab.Public, endpoint.TLS)
		must(t, err)
		o.KeepAlive, o.PongTimeout, o.Tones = 200*time.Millisecond, 2*time.Second, []int{toneA}
		p, err := caller.Open(o)
		must(t, err)
		defer p.Close()
		first, second, third := nodes[0].SIP(endpoint.TLS), nodes[1].SIP(endpoint.TLS), nodes[2].SIP(endpoint.TLS)
		bob := register(t, p, caller.Account{Server: second, Backups: []netip.AddrPort{first, third}, Flows: 2, Reconnect: true,
			User: "bob", Tone: toneB})
		converse(t, bob, dial("bob"))
		stalled, err := l.Node("a-2")
		must(t, err, stalled.Pause(), bob.AwaitRegistrar(briefly(t), third), stalled.Resume())
		if got := bob.Registrars(); got[0] != third || got[1] != first {
			t.Errorf("after a stall of %v the flows are at %v", second, got)
		}
		must(t, bob.RegisterAt(briefly(t), 1, second))
		stalled.Kill()
		must(t, bob.AwaitRegistrar(briefly(t), third))
	})
}
