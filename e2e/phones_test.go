package e2e

import (
	"context"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const userPassword = "correct-horse"

// addUser makes a SIP user, as an operator does.
func addUser(t *testing.T, ctx context.Context, n *node.Node, name, account string) {
	t.Helper()
	_, err := n.CommandWith(ctx, userPassword+"\n", "users", "set", name, "--account", account)
	must(t, err)
}

// deskPhone is a user's phone that has registered, and speaks the nth tone.
func deskPhone(t *testing.T, ctx context.Context, n int, user, at string, o baresip.Options) *baresip.Phone {
	t.Helper()
	o.Name, o.Username, o.Password, o.Registrar, o.Tone = user, user, userPassword, at, tone.Caller(n)
	p := baresip.Start(t, o)
	must(t, p.AwaitRegistered(ctx))
	return p
}

// hasPhones waits until a node knows the wanted number of a user's phones.
func hasPhones(t *testing.T, ctx context.Context, n *node.Node, user string, want int) {
	t.Helper()
	await(t, ctx, "the telephones of "+user+" are known", func() (u struct{ Phones []struct{ Transport string } }, ok bool) {
		must(t, n.Read(ctx, &u, "users", "show", user))
		return u, len(u.Phones) == want
	})
}

func rings(t *testing.T, ctx context.Context, phones ...*baresip.Phone) {
	t.Helper()
	for _, p := range phones {
		_, err := p.Await(ctx, baresip.Incoming)
		must(t, err)
	}
}

// picksUp answers one of the ringing phones, and the others stop. The two then talk, and the caller hangs up.
func picksUp(t *testing.T, ctx context.Context, caller *baresip.Phone, n int, phones ...*baresip.Phone) {
	t.Helper()
	rings(t, ctx, phones...)
	callee := phones[n-1]
	must(t, callee.Accept(ctx))
	must(t, caller.Answered(ctx))
	must(t, caller.Hears(ctx, tone.Caller(n), 500*time.Millisecond))
	must(t, callee.Hears(ctx, tone.Caller(0), 500*time.Millisecond))
	for _, p := range phones {
		if p != callee {
			_, err := p.Closed(ctx)
			must(t, err)
		}
	}
	must(t, caller.Hangup(ctx))
	for _, p := range []*baresip.Phone{caller, callee} {
		_, err := p.Closed(ctx)
		must(t, err)
	}
}

// A user has three phones, on UDP, TCP and TLS. They are called by a colleague, and through a forwarded number.
func TestAllPhonesOfAUserRing(t *testing.T) {
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := node.Start(t, node.Options{TLS: true})
	must(t, n.WaitReady(ctx))
	command(t, ctx, n, "customers", "add", "Other")
	command(t, ctx, n, "accounts", "add", "other-1", "--customer", "Other", "--tariff", "Demo conferencing", "--balance", "1")
	for user, account := range map[string]string{"ann": "conf1234", "bob": "conf1234", "eve": "other-1"} {
		addUser(t, ctx, n, user, account)
	}
	ann := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{})
	bob := []*baresip.Phone{deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{}), deskPhone(t, ctx, 2, "bob", n.SIP(), baresip.Options{TCP: true}),
		deskPhone(t, ctx, 3, "bob", n.SIPTLS(), baresip.Options{TLS: true, Encryption: baresip.SDES})}
	if list := command(t, ctx, n, "users", "list"); !strings.Contains(list, "tls 127.0.0.1:") || !strings.Contains(list, "tcp 127.0.0.1:") {
		t.Errorf("the users:\n%s", list)
	}
	for i := range bob {
		must(t, ann.Dial(ctx, "bob", n.SIP()))
		picksUp(t, ctx, ann, i+1, bob...)
	}
	command(t, ctx, n, "numbers", "add", "4989777")
	command(t, ctx, n, "numbers", "edit", "4989777", "--leads-to", "forward", "--forward", "sip:bob@conclave", "--account", "conf1234")
	must(t, ann.Dial(ctx, "4989777", n.SIP()))
	picksUp(t, ctx, ann, 3, bob...)

	refusedWith := func(status, called string) {
		t.Helper()
		if err := ann.Call(ctx, called, n.SIP()); err == nil || !strings.Contains(err.Error(), status) {
			t.Errorf("a call to %s: %v, want %s", called, err, status)
		}
	}
	refusedWith("404", "eve") // of another customer
	if calls := command(t, ctx, n, "users", "calls", "bob"); strings.Count(calls, " ann ") < 3 {
		t.Errorf("the calls of bob:\n%s", calls)
	}
	command(t, ctx, n, "users", "edit", "bob", "--account", "other-1")
	hasPhones(t, ctx, n, "bob", 0)
	refusedWith("480", "alice") // who has no phone
}

// Linphone registers in each way, is called by a baresip, and calls it.
func TestLinphoneRegisters(t *testing.T) {
	testenv.Long(t)
	for _, transport := range []string{"udp", "tcp", "tls"} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			ctx := within(t, 2*time.Minute)
			n := node.Start(t, node.Options{TLS: true})
			must(t, n.WaitReady(ctx))
			addUser(t, ctx, n, "ann", "conf1234")
			addUser(t, ctx, n, "bob", "conf1234")
			at := map[bool]string{false: n.SIP(), true: n.SIPTLS()}[transport == "tls"]
			ann := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{Answers: true})
			bob := linphone.Start(t, linphone.Options{Name: "bob", Tone: tone.Caller(1), Encryption: "srtp", Registrar: at + ";transport=" + transport, Password: userPassword})
			hasPhones(t, ctx, n, "bob", 1)
			talk := func() {
				t.Helper()
				must(t, bob.Hears(ctx, tone.Caller(0), time.Second))
				must(t, ann.Hears(ctx, tone.Caller(1), time.Second))
				must(t, ann.Hangup(ctx))
				must(t, bob.Closed(ctx))
			}
			must(t, bob.Answer(ctx, func() error { return ann.Dial(ctx, "bob", n.SIP()) }))
			talk()
			must(t, bob.Call(ctx, "ann", "127.0.0.1"))
			talk()
		})
	}
}

// A user's phones are registered at nodes of two sites, one of which dies. A colleague at a fourth node reaches them all.
func TestTelephonesAtSeveralNodes(t *testing.T) {
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	addUser(t, ctx, c.nodes["a1"], "ann", "acme-1")
	addUser(t, ctx, c.nodes["a1"], "bob", "acme-1")
	ann := deskPhone(t, ctx, 0, "ann", c.nodes["a1"].SIP(), baresip.Options{})
	bob := []*baresip.Phone{deskPhone(t, ctx, 1, "bob", c.nodes["a3"].SIP(), baresip.Options{}), deskPhone(t, ctx, 2, "bob", c.nodes["b1"].SIP(), baresip.Options{TCP: true})}
	for _, n := range c.nodes {
		hasPhones(t, ctx, n, "bob", 2)
	}
	must(t, ann.Dial(ctx, "bob", c.nodes["a1"].SIP()))
	picksUp(t, ctx, ann, 2, bob...)

	// The record of a call that one node has authorized is written by the node whose phone answers.
	mustPost(t, ctx, c.nodes["a1"], "/accounts/acme-1/calls", "", `{"to":{"user":"bob"},"verbs":[{"verb":"pause","length":1}]}`)
	rings(t, ctx, bob...)
	must(t, bob[1].Accept(ctx))
	for _, p := range bob {
		_, err := p.Closed(ctx)
		must(t, err)
	}
	await(t, ctx, "the call has its record", func() (made []v1.XDR, ok bool) {
		must(t, c.nodes["a1"].Read(ctx, &made, "xdrs", "list"))
		made = slices.DeleteFunc(made, func(x v1.XDR) bool { return x.Service != "outgoing" })
		return made, len(made) == 1 && made[0].Cause == "program" && made[0].DurationSeconds >= 1
	})

	c.nodes["a3"].Kill9()
	for _, name := range []string{"a1", "a2"} {
		await(t, ctx, name+" has found that a3 is gone", func() (string, bool) {
			list := command(t, ctx, c.nodes[name], "nodes", "list")
			return list, strings.Contains(list, "dead")
		})
	}
	must(t, ann.Dial(ctx, "bob", c.nodes["a1"].SIP()))
	picksUp(t, ctx, ann, 1, bob...)
}

// withTLS are the flags of nodes that take SIP over TLS.
func withTLS(t *testing.T) flags {
	cert, key := filepath.Join(t.TempDir(), "sip.crt"), filepath.Join(t.TempDir(), "sip.key")
	selfsigned.Write(t, cert, key, time.Now().AddDate(1, 0, 0))
	return flags{"--sip-tls-cert", cert, "--sip-tls-key", key}
}

// The node of a phone with TLS is killed. The phone has a second flow to another, and its call continues there.
func TestCallByTLSOutlivesItsNode(t *testing.T) {
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startClusterWith(t, ctx, withTLS(t), []string{"a1", "a2", "a3"})
	addUser(t, ctx, c.nodes["a1"], "ann", "acme-1")
	first, second := c.nodes["a2"].SIPTLS(), c.nodes["a3"].SIPTLS()
	ann, other := deskPhone(t, ctx, 0, "ann", first, baresip.Options{TLS: true, SecondRegistrar: second, Encryption: baresip.SDES}), c.call(1, "a1")
	hasPhones(t, ctx, c.nodes["a1"], "ann", 1)
	must(t, ann.Call(ctx, operatorNumber, first))
	must(t, ann.SendDigits(ctx, operatorCode+"#"))
	must(t, other.Hears(ctx, tone.Caller(0), time.Second))
	c.nodes["a2"].Kill9()
	must(t, c.nodes["a3"].AwaitMetric(ctx, "conclave_calls_taken_over_total", nil, func(v float64) bool { return v == 1 }))
	must(t, other.Hears(ctx, tone.Caller(0), time.Second))
	must(t, ann.Hears(ctx, tone.Caller(1), time.Second))
	must(t, ann.Hangup(ctx))
	must(t, other.Hangup(ctx))
	c.hungUp("a1", 2)
}

// Phones behind a NAT that blocks inbound traffic are called over their registration flows.
func TestTelephonesBehindANATRing(t *testing.T) {
	t.Parallel()
	const at = "198.51.100.2:5060"
	ctx := within(t, 3*time.Minute)
	office, server := behindNAT(t, ctx)
	n := node.Start(t, node.Options{In: server, RTPPorts: 4, Flags: []string{"--sip", at}})
	must(t, n.WaitReady(ctx))
	inOffice := baresip.Options{In: office, Local: "192.168.1.2"}
	byTCP := inOffice
	byTCP.TCP = true
	addUser(t, ctx, n, "ann", "conf1234")
	addUser(t, ctx, n, "bob", "conf1234")
	ann, bob := deskPhone(t, ctx, 0, "ann", at, inOffice), []*baresip.Phone{deskPhone(t, ctx, 1, "bob", at, inOffice), deskPhone(t, ctx, 2, "bob", at, byTCP)}
	for i := range bob {
		must(t, ann.Dial(ctx, "bob", at))
		picksUp(t, ctx, ann, i+1, bob...)
	}
}

// A phone in a web page registers by WebSocket, and is called.
func TestTelephoneInAPage(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	addUser(t, ctx, n, "ann", "conf1234")
	addUser(t, ctx, n, "bob", "conf1234")
	b := browser.Speaking(t, tone.Caller(1))
	b.Open(linkTo(t, ctx, n, "Demo room")) // for its JsSIP
	b.Listen()
	b.Evaluate(`window.agent = new JsSIP.UA({ sockets: [new JsSIP.WebSocketInterface('ws://' + location.host + '/sip')], uri: 'sip:bob@conclave', password: '` + userPassword + `' });
		agent.on('newRTCSession', ({ session }) => {
			session.answer({ mediaConstraints: { audio: true } });
			session.connection.addEventListener('track', ({ track }) => Object.assign(window.speaker = new Audio(), { srcObject: new MediaStream([track]) }).play());
		});
		agent.start(); 0`)
	hasPhones(t, ctx, n, "bob", 1)
	ann := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{})
	must(t, ann.Call(ctx, "bob", n.SIP()))
	must(t, ann.Hears(ctx, tone.Caller(1), time.Second))
	b.Hears(tone.Caller(0))
	b.Evaluate("agent.stop(); 0")
	closedByNode(t, ctx, ann)
	hasPhones(t, ctx, n, "bob", 0)
}

// The API calls a user who has two phones. That is one call of the account, with one record. A blocked account makes none.
func TestCallsToUsersBelongToTheAccount(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	addUser(t, ctx, n, "bob", "conf1234")
	desk, mobile := deskPhone(t, ctx, 0, "bob", n.SIP(), baresip.Options{}), deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{})
	command(t, ctx, n, "accounts", "edit", "conf1234", "--calls-at-once", "1")
	const path, toBob = "/accounts/conf1234/calls", `{"to":{"user":"bob"},"verbs":[{"verb":"conference","name":"x"}]}`
	refused := func(why string) {
		t.Helper()
		if status, answer := postAPI(t, ctx, n, path, "", toBob); status != http.StatusConflict || !strings.Contains(answer, why) {
			t.Errorf("%d %s, want a refusal with %q", status, answer, why)
		}
	}
	mustPost(t, ctx, n, path, "", toBob)
	rings(t, ctx, desk, mobile)
	must(t, mobile.Accept(ctx))
	live(t, ctx, n, "bob is in", func(calls []v1.LiveCall) bool { return len(calls) == 1 && calls[0].ConferenceID != "" })
	refused("limit of concurrent outbound calls")
	must(t, mobile.Hangup(ctx))
	paid(t, ctx, n, map[string]string{"bob": "0.00 hangup"})
	command(t, ctx, n, "accounts", "edit", "conf1234", "--blocked")
	refused("blocked")
}
