package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// dialsCode dials a feature code, and waits for its announcement and its end.
func dialsCode(t *testing.T, ctx context.Context, p *baresip.Phone, code, at string, said ...prompt.ID) {
	t.Helper()
	must(t, p.Call(ctx, code, at))
	loadWords(t).hears(ctx, p, said...)
	closedByNode(t, ctx, p)
}

// The users of conclave dev call one another by extension, set forwarding by code, and reach a mailbox.
func TestDemoUsersForwardCalls(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx, w := within(t, 3*time.Minute), loadWords(t)
	n := startNode(t, ctx)
	demoPhone := func(i int, name string) *baresip.Phone {
		p := baresip.Start(t, baresip.Options{Name: name, Username: name, Password: "wonderland", Registrar: n.SIP(), Tone: tone.Caller(i)})
		must(t, p.AwaitRegistered(ctx))
		return p
	}
	alice, carol, bob := demoPhone(0, "alice"), demoPhone(1, "carol"), demoPhone(2, "bob")

	dialsCode(t, ctx, bob, "*72999999", n.SIP(), prompt.NotCallable)
	for _, keys := range []string{"103#", "#"} {
		must(t, bob.Call(ctx, "*72", n.SIP()))
		w.hears(ctx, bob, prompt.ForwardingEnter)
		must(t, bob.SendDigits(ctx, keys))
		w.hears(ctx, bob, prompt.ForwardingOn, prompt.ForwardingTo, prompt.Number1, prompt.Number0, prompt.Number3)
		closedByNode(t, ctx, bob)
		must(t, alice.Dial(ctx, "102", n.SIP()))
		picksUp(t, ctx, alice, 1, carol)
		dialsCode(t, ctx, bob, "*73", n.SIP(), prompt.ForwardingOff)
	}

	dialsCode(t, ctx, bob, "*78", n.SIP(), prompt.DoNotDisturbOn)
	if text := command(t, ctx, n, "routes", "show", "*66", "--user", "alice"); !strings.Contains(text, "the last destination is 102") ||
		!strings.Contains(text, "do not disturb is on") {
		t.Errorf("the explanation:\n%s", text)
	}
	must(t, alice.Call(ctx, "*66", n.SIP()))
	w.hears(ctx, alice, prompt.MailInvite)
	must(t, alice.Hangup(ctx))
}

// Settings that were made at a node outlive it, and apply at another site.
func TestForwardingOutlivesItsNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1"}, []string{"b1"})
	a1, b1 := c.nodes["a1"], c.nodes["b1"]
	for _, name := range []string{"ann", "bob", "cat"} {
		addUser(t, ctx, b1, name, "acme-1")
	}
	command(t, ctx, b1, "users", "edit", "bob", "--extension", "102")
	bob := deskPhone(t, ctx, 2, "bob", a1.SIP(), baresip.Options{})
	ann, cat := deskPhone(t, ctx, 0, "ann", b1.SIP(), baresip.Options{}), deskPhone(t, ctx, 1, "cat", b1.SIP(), baresip.Options{})
	command(t, ctx, a1, "users", "speed-dials", "ann", "5=102")
	command(t, ctx, a1, "users", "forwarding", "bob", "--no-answer", "cat")
	command(t, ctx, a1, "office", "set", "Acme", "--ring-time", "2s")
	dialsCode(t, ctx, bob, "*94cat", a1.SIP(), prompt.ForwardingOn)
	await(t, ctx, "the other site has the forwarding", func() (v v1.CallForwarding, ok bool) {
		must(t, b1.Read(ctx, &v, "users", "forwarding", "bob"))
		return v, v == v1.CallForwarding{NoAnswer: "cat", Unregistered: "cat"}
	})
	hasPhones(t, ctx, b1, "bob", 1)
	must(t, ann.Dial(ctx, "*05", b1.SIP()))
	rings(t, ctx, bob)
	closedByNode(t, ctx, bob)
	picksUp(t, ctx, ann, 1, cat)

	a1.Kill9()
	must(t, ann.Dial(ctx, "*66", b1.SIP()))
	picksUp(t, ctx, ann, 1, cat)
}
