package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// receptionNumber is forwarded to the user bob, who transfers calls.
const receptionNumber = "4989777"

// furnishReception adds the users bob and cat, and bob's number.
func furnishReception(t *testing.T, ctx context.Context, n *node.Node, account string) {
	t.Helper()
	addUser(t, ctx, n, "bob", account)
	addUser(t, ctx, n, "cat", account)
	command(t, ctx, n, "numbers", "add", receptionNumber, "--forward", "sip:bob@conclave", "--account", account)
}

// hearEachOther expects two phones to hear the nth and the mth tone, which are each other's.
func hearEachOther(t *testing.T, ctx context.Context, first *baresip.Phone, n int, second *baresip.Phone, m int) {
	t.Helper()
	must(t, first.Hears(ctx, tone.Caller(m), 500*time.Millisecond))
	must(t, second.Hears(ctx, tone.Caller(n), 500*time.Millisecond))
}

// A baresip transfers an outside caller to a colleague, who is shown the caller. Its transfer to a busy number fails with that status.
func TestBaresipTransfers(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, "--country", "DE")
	furnishReception(t, ctx, n, "conf1234")
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing")
	command(t, ctx, n, "carriers", "set", "Busy", sipp.Answer(t, sipp.Answerer{Status: 486}).Address())
	command(t, ctx, n, "routes", "add", "Busy")
	caller := phone(t, 0, baresip.Options{})
	bob, cat := deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{Answers: true}), deskPhone(t, ctx, 2, "cat", n.SIP(), baresip.Options{})

	must(t, caller.Call(ctx, receptionNumber, n.SIP()))
	hearEachOther(t, ctx, caller, 0, bob, 1)
	must(t, bob.Transfer(ctx, "sip:cat@"+n.SIP()))
	incoming, err := cat.Await(ctx, baresip.Incoming)
	must(t, err)
	if !strings.Contains(incoming.Peer, caller.Name()) || !strings.Contains(cat.Log(), "Referred-By: <sip:bob@conclave>") {
		t.Errorf("the call is from %s:\n%s", incoming.Peer, cat.Log())
	}
	must(t, cat.Accept(ctx))
	hearEachOther(t, ctx, caller, 0, cat, 2)

	must(t, cat.Transfer(ctx, "sip:+49301234567@"+n.SIP()))
	failed, err := cat.Await(ctx, baresip.TransferFailed)
	must(t, err)
	if !strings.HasPrefix(failed.Param, "486") {
		t.Errorf("the transfer has failed with %q", failed.Param)
	}
	// baresip hangs up after a failure. It is called back, unless the machine has delayed its BYE by a second.
	if _, err = cat.Await(within(t, 10*time.Second), baresip.Incoming); err == nil {
		must(t, cat.Accept(ctx))
		hearEachOther(t, ctx, caller, 0, cat, 2)
		must(t, cat.Hangup(ctx))
	}
	closedByNode(t, ctx, caller)
}

// Linphone makes a blind transfer, and attended ones to a colleague and into a room, in which it is the moderator.
func TestLinphoneTransfers(t *testing.T) {
	testenv.Long(t)
	for _, kind := range []string{"blind", "attended", "room"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			ctx := within(t, 2*time.Minute)
			n := startRun(t, ctx)
			furnishReception(t, ctx, n, "conf1234")
			caller, cat := phone(t, 0, baresip.Options{}), deskPhone(t, ctx, 2, "cat", n.SIP(), baresip.Options{Answers: true})
			bob := linphone.Start(t, linphone.Options{Name: "bob", Tone: tone.Caller(1), Registrar: n.SIP(), Password: userPassword})
			hasPhones(t, ctx, n, "bob", 1)
			must(t, bob.Answer(ctx, func() error { return caller.Dial(ctx, receptionNumber, n.SIP()) }))
			must(t, caller.Hears(ctx, tone.Caller(1), time.Second))
			must(t, bob.Hold(ctx))
			switch kind {
			case "blind":
				must(t, bob.Transfer(ctx, "sip:cat@127.0.0.1"))
			case "attended":
				must(t, bob.Call(ctx, "cat", "127.0.0.1"))
			case "room":
				addRoom(t, ctx, n, "Board", "1111", "2222")
				dialIn(t, ctx, n, cat, "1111#")
				must(t, bob.Call(ctx, number, "127.0.0.1"))
				must(t, bob.SendDigits("2222#"))
			}
			if kind != "blind" {
				must(t, cat.Hears(ctx, tone.Caller(1), time.Second))
				must(t, bob.TransferToCall(1, 2))
				must(t, bob.Closed(ctx))
			}
			must(t, bob.Closed(ctx))
			hearEachOther(t, ctx, caller, 0, cat, 2)
			must(t, cat.HearsNone(ctx, time.Second, tone.Caller(1)))
		})
	}
}

// A baresip has its two calls at two sites, and connects an outside caller with an outside number. The node of one of them is killed
// afterwards. They talk on, and the account pays for both.
func TestTransferAcrossSitesOutlivesANode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	a1, a2, b1 := c.nodes["a1"], c.nodes["a2"], c.nodes["b1"]
	furnishReception(t, ctx, a1, "acme-1")
	target := baresip.Start(t, baresip.Options{Name: "+49301234567", Tone: tone.Caller(2), Answers: true})
	command(t, ctx, a1, "users", "edit", "bob", "--calls-out")
	command(t, ctx, a1, "accounts", "edit", "acme-1", "--calls-to", "*")
	command(t, ctx, a1, "carriers", "set", "Carrier", target.Address())
	command(t, ctx, a1, "routes", "add", "Carrier")
	for service, price := range map[string]string{"outgoing": "0.05", "incoming": "0.02"} {
		command(t, ctx, a1, "tariffs", "set-rate", "Standard", price, "--service", service, "--first", "60", "--next", "60")
	}
	caller, bob := phone(t, 0, baresip.Options{}), deskPhone(t, ctx, 1, "bob", a1.SIP(), baresip.Options{Answers: true})
	hasPhones(t, ctx, a2, "bob", 1)

	must(t, bob.Call(ctx, "+49301234567", b1.SIP()))
	must(t, target.Hears(ctx, tone.Caller(1), 500*time.Millisecond))
	replaces, err := bob.Replaces()
	must(t, err)
	must(t, caller.Call(ctx, receptionNumber, a2.SIP()))
	must(t, bob.Answered(ctx))
	must(t, bob.Transfer(ctx, "<sip:target@"+b1.SIP()+"?"+replaces+">"))
	hearEachOther(t, ctx, caller, 0, target, 2)

	a2.Kill9()
	live(t, ctx, a1, "the caller has failed over", func(calls []v1.LiveCall) bool { return len(calls) == 2 })
	hearEachOther(t, ctx, caller, 0, target, 2)
	must(t, target.Hangup(ctx))
	closedByNode(t, ctx, caller)
	must(t, a2.Restart(ctx))
	must(t, a2.WaitReady(ctx))
	paid(t, ctx, a1, map[string]string{receptionNumber: "0.02 hangup", "49301234567": "0.05 hangup"})
	c.balanced()
}

// The focus is killed while the target of a transfer rings. The next focus calls it again, and the account pays for that call.
func TestNodeIsKilledDuringATransfer(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	a1 := c.nodes["a1"]
	furnishReception(t, ctx, a1, "acme-1")
	target := baresip.Start(t, baresip.Options{Name: "+49301234567", Tone: tone.Caller(2)})
	command(t, ctx, a1, "accounts", "edit", "acme-1", "--calls-to", "*")
	command(t, ctx, a1, "carriers", "set", "Carrier", target.Address())
	command(t, ctx, a1, "routes", "add", "Carrier")
	command(t, ctx, a1, "tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60")
	caller, bob := phone(t, 0, baresip.Options{}), deskPhone(t, ctx, 1, "bob", a1.SIP(), baresip.Options{Answers: true})
	hasPhones(t, ctx, c.nodes["a2"], "bob", 1)
	must(t, caller.Call(ctx, receptionNumber, c.nodes["a2"].SIP()))
	hearEachOther(t, ctx, caller, 0, bob, 1)

	must(t, bob.Transfer(ctx, "sip:+49301234567@"+a1.SIP()))
	rings(t, ctx, target)
	must(t, caller.Mute(ctx, true))
	must(t, bob.HearsNone(ctx, 2*time.Second, tone.Caller(0))) // meanwhile the ringing call is replicated
	calls := live(t, ctx, a1, "the target rings", func(calls []v1.LiveCall) bool { return len(calls) == 3 })
	focus := c.nodes[calls[2].Node.Node]
	focus.Kill9()
	_, err := target.Closed(within(t, time.Minute)) // after two minutes of ringing it would give up by itself
	must(t, err)
	rings(t, ctx, target)
	must(t, target.Accept(ctx))
	must(t, caller.Mute(ctx, false))
	hearEachOther(t, ctx, caller, 0, target, 2)
	_, err = bob.Closed(ctx)
	must(t, err)
	must(t, target.Hangup(ctx))
	closedByNode(t, ctx, caller)
	must(t, focus.Restart(ctx))
	must(t, focus.WaitReady(ctx))
	await(t, ctx, "the records", func() (string, bool) {
		records := command(t, ctx, a1, "xdrs", "list")
		return records, strings.Count(records, "49301234567") == 2 && strings.Count(records, " 0.05 ") == 1
	})
	c.balanced()
}
