package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// callKind is one way to have a phone called, with its two phones.
type callKind struct {
	name           string
	caller, callee *baresip.Phone
	// place makes the callee ring, by way of a node.
	place func(node string)
	// early is set if the caller is not answered before the callee is, and toUser if the callee's node is the registrar's.
	early, toUser bool
	// room is set if the callee confirms by a key, and the caller stays in a conference without it.
	room bool
}

// exchange is a site of three with a call of each kind.
type exchange struct {
	*cluster
	kinds    []callKind
	commands sync.WaitGroup // that last until their calls are connected
}

// registrar is the node at which the SIP users have registered.
const registrar = "a2"

func startExchange(t *testing.T, ctx context.Context) *exchange {
	x := &exchange{cluster: startCluster(t, ctx, []string{"a1", "a2", "edge"})}
	t.Cleanup(x.commands.Wait)
	n, o := x.nodes[registrar], baresip.Options{TalkTime: 8 * time.Minute}
	user := func(voice int, name string) *baresip.Phone {
		addUser(t, ctx, n, name, "acme-1")
		return deskPhone(t, ctx, voice, name, n.SIP(), o)
	}
	plain := func(voice int, name string) *baresip.Phone {
		o := o
		o.Name, o.Tone = name, tone.Caller(voice)
		return baresip.Start(t, o)
	}
	outside := func(voice int, number string) *baresip.Phone {
		p := plain(voice, "+"+number)
		command(t, ctx, n, "carriers", "set", number, p.Address())
		command(t, ctx, n, "routes", "add", number, "--number", number)
		return p
	}
	dialling := func(name string, caller, callee *baresip.Phone, number string, toUser bool) callKind {
		place := func(node string) { must(t, caller.Dial(ctx, number, x.nodes[node].SIP())) }
		return callKind{name: name, caller: caller, callee: callee, place: place, early: true, toUser: toUser}
	}
	background := func(node string, args ...string) {
		x.commands.Go(func() { _, _ = x.nodes[node].Command(ctx, args...) }) // it fails with its node
	}
	ann, bob, cid, dan := user(0, "ann"), user(1, "bob"), user(0, "cid"), user(1, "dan")
	desk, first, host := plain(1, "desk"), outside(0, "49892234567"), plain(0, "host")
	script := filepath.Join(t.TempDir(), "dial.yaml")
	must(t, os.WriteFile(script, []byte(`hooks: {/: [{verb: dial, answerOnBridge: true, target: [{type: user, name: dan}]}]}`), 0o600))
	routeToApp(t, ctx, n, "acme-1", "4930222", "--script", script)
	for _, args := range [][]string{
		{"accounts", "edit", "acme-1", "--calls-to", "*", "--calls-at-once", "10"},
		{"tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60"},
		{"tariffs", "set-rate", "Standard", "0.02", "--service", "incoming", "--first", "60", "--next", "60"},
		{"users", "edit", "cid", "--calls-out"},
		{"numbers", "add", "4930111", "--forward", "sip:desk@" + desk.Address(), "--account", "acme-1"},
	} {
		command(t, ctx, n, args...)
	}
	x.kinds = []callKind{
		dialling("phone to phone", ann, bob, "bob", true),
		dialling("phone to outside", cid, outside(1, "49891234567"), "+49891234567", false),
		dialling("forwarded", plain(0, "stranger"), desk, "4930111", false),
		dialling("dial verb", plain(0, "customer"), dan, "4930222", true),
		{name: "click to call", caller: first, callee: outside(1, "49893234567"), place: func(node string) {
			background(node, "calls", "connect", "+49892234567", "+49893234567", "--account", "acme-1")
			rings(t, ctx, first)
			must(t, first.Accept(ctx))
		}},
		{name: "dial-out", caller: host, callee: outside(1, "49894234567"), room: true, place: func(node string) {
			must(t, host.Call(ctx, operatorNumber, x.nodes[node].SIP()))
			must(t, host.SendDigits(ctx, operatorCode+"#"))
			background(node, "rooms", "call", "Weekly", "+49894234567")
		}},
	}
	return x
}

// ring places the calls by way of a node, and returns when each callee has rung for long enough to be replicated.
func (x *exchange) ring(node string, kinds []callKind) {
	x.Helper()
	for _, k := range kinds {
		k.place(node)
		rings(x.T, x.ctx, k.callee)
	}
	for _, k := range kinds {
		if !k.room {
			must(x.T, k.caller.Hears(x.ctx, 425, 900*time.Millisecond))
		}
	}
	await(x.T, x.ctx, "the newest call is 2 s old", func() (calls []v1.LiveCall, ok bool) {
		must(x.T, x.nodes[node].Read(x.ctx, &calls, "calls", "live"))
		return calls, !slices.ContainsFunc(calls, func(c v1.LiveCall) bool { return time.Since(c.StartedAt) < 2*time.Second })
	})
}

// ringWithFocusAt rings by way of the edge, because any other node would be the focus of its own bridges. A hash of their random ids
// places the conferences, so it repeats the calls if none is at the node.
func (x *exchange) ringWithFocusAt(node string) {
	x.Helper()
	for range 3 {
		x.ring("edge", x.kinds)
		if slices.ContainsFunc(x.open(registrar), func(c conference) bool { return c.Focus.Node == node }) {
			return
		}
		x.answer()
		x.hangUp(registrar)
	}
	x.Fatalf("%s gets no conference", node)
}

func (x *exchange) answer() {
	x.Helper()
	for _, k := range x.kinds {
		must(x.T, k.callee.Accept(x.ctx))
		must(x.T, k.callee.Answered(x.ctx))
		if k.room {
			must(x.T, k.callee.SendDigits(x.ctx, "1"))
		}
	}
	x.talk()
}

func (x *exchange) talk() {
	x.Helper()
	for _, k := range x.kinds {
		must(x.T, k.caller.Hears(x.ctx, tone.Caller(1), 500*time.Millisecond))
		must(x.T, k.callee.Hears(x.ctx, tone.Caller(0), 500*time.Millisecond))
	}
}

func (x *exchange) hangUp(by string) {
	x.Helper()
	for _, k := range x.kinds {
		must(x.T, k.callee.Hangup(x.ctx))
	}
	x.ended(by, x.kinds, "")
}

// ended waits until both phones of each call are idle, and until the cluster has nothing left of them. A caller who was not answered
// must get the status. It allows less time than a phone rings, so that no timeout can end the calls.
func (x *exchange) ended(by string, kinds []callKind, status string) {
	x.Helper()
	ctx, cancel := context.WithTimeout(x.ctx, 25*time.Second)
	defer cancel()
	for _, k := range kinds {
		for _, p := range []*baresip.Phone{k.callee, k.caller} {
			if k.room && p == k.caller {
				x.leaveRoom(ctx, by, p)
			}
			why, err := p.Closed(ctx)
			if err != nil {
				x.Fatalf("%s: %v", k.name, err)
			}
			if k.early && p == k.caller && !strings.HasPrefix(why, status) {
				x.Errorf("%s: the caller gets %q, want %s", k.name, why, status)
			}
		}
	}
	await(x.T, x.ctx, "each call has a complete record", func() (open []v1.Call, ok bool) {
		must(x.T, x.nodes[by].Read(x.ctx, &open, "calls", "list", "--outcome", "in-progress"))
		return open, len(open) == 0
	})
	x.balanced()
}

// leaveRoom hangs up a phone in the room, once a live node has its call.
func (x *exchange) leaveRoom(ctx context.Context, by string, p *baresip.Phone) {
	x.Helper()
	await(x.T, ctx, "a live node has the caller in the room", func() (calls []v1.LiveCall, ok bool) {
		must(x.T, x.nodes[by].Read(ctx, &calls, "calls", "live"))
		return calls, slices.ContainsFunc(calls, func(c v1.LiveCall) bool { return c.From == p.Name() && c.ConferenceID != "" })
	})
	must(x.T, p.Hangup(ctx))
}

// unpaid wants a usage record without a charge for each call that has only rung.
func (x *exchange) unpaid(by string, cause string) {
	x.Helper()
	for _, called := range []string{"49891234567", "49893234567", "49894234567", "4930111", "4930222", "dan"} {
		await(x.T, x.ctx, "the call to "+called+" has its usage record", func() (records []v1.XDR, ok bool) {
			must(x.T, x.nodes[by].Read(x.ctx, &records, "xdrs", "list"))
			records = slices.DeleteFunc(records, func(r v1.XDR) bool { return r.Called != called || r.Service == "conferencing" })
			return records, len(records) == 1 && fmt.Sprint(records[0].Amount, " ", records[0].Cause) == "0.00 "+cause
		})
	}
}

func (x *exchange) restart(node string) {
	x.Helper()
	must(x.T, x.nodes[node].Restart(x.ctx))
	must(x.T, x.nodes[node].WaitReady(x.ctx))
	for _, n := range x.nodes {
		await(x.T, x.ctx, "all nodes are alive", func() (string, bool) {
			list := command(x.T, x.ctx, n, "nodes", "list")
			return list, strings.Count(list, "alive") == len(x.nodes)
		})
	}
	for _, user := range []string{"bob", "dan"} {
		hasPhones(x.T, x.ctx, x.nodes[node], user, 1)
	}
}

// Nodes are killed and stopped during each kind of call. A call that rings at the node ends at both phones, and costs nothing. One
// that is answered continues, and so does one that loses only its focus.
func TestNodeIsLostInEachKindOfCall(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 8*time.Minute)
	x := startExchange(t, ctx)

	t.Log("the callers' node is killed while the callees ring")
	x.ring("a1", x.kinds)
	x.nodes["a1"].Kill9()
	x.ended("edge", x.kinds, "503")
	x.unpaid("edge", "node-failure")
	x.restart("a1")

	t.Log("it is killed after the answers")
	x.ring("a1", x.kinds)
	x.answer()
	x.nodes["a1"].Kill9()
	await(t, ctx, "all calls are back in their conferences", func() (calls []v1.LiveCall, ok bool) {
		must(t, x.nodes["edge"].Read(ctx, &calls, "calls", "live"))
		return calls, len(slices.DeleteFunc(calls, func(c v1.LiveCall) bool { return c.ConferenceID == "" })) == 2*len(x.kinds)
	})
	x.talk()
	x.hangUp("edge")
	x.restart("a1")

	t.Log("a focus is killed while the callees ring")
	const focus = "a1"
	x.ringWithFocusAt(focus)
	x.nodes[focus].Kill9()
	await(t, ctx, "the conferences have moved", func() ([]conference, bool) {
		open := x.open(registrar)
		return open, !slices.ContainsFunc(open, func(c conference) bool { return c.Focus.Node == focus })
	})
	x.answer()
	x.hangUp(registrar)
	x.restart(focus)

	t.Log("the callers' node stops while the callees ring")
	x.ring("a1", x.kinds)
	must(t, x.nodes["a1"].Stop(ctx))
	x.ended("edge", x.kinds, "503")
	x.restart("a1")

	t.Log("the node that rings the users' phones is killed")
	toUsers := slices.DeleteFunc(slices.Clone(x.kinds), func(k callKind) bool { return !k.toUser })
	x.ring("a1", toUsers)
	x.nodes[registrar].Kill9()
	x.ended("a1", toUsers, "480")
}

// The focus, which rings the target of a transfer, is killed just before the target answers.
func TestTransferTargetAnswersAsItsFocusDies(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"edge", "a2", "a3"})
	edge := c.nodes["edge"]
	var phones []*baresip.Phone
	for i, name := range []string{"ann", "bob", "cat"} {
		addUser(t, ctx, edge, name, "acme-1")
		phones = append(phones, deskPhone(t, ctx, i, name, edge.SIP(), baresip.Options{Answers: name == "bob"}))
		for _, n := range c.nodes {
			hasPhones(t, ctx, n, name, 1)
		}
	}
	ann, bob, cat := phones[0], phones[1], phones[2]
	must(t, ann.Call(ctx, "bob", edge.SIP()))
	must(t, ann.Hears(ctx, tone.Caller(1), 300*time.Millisecond))
	focus := c.open("edge")[0].Focus.Node
	must(t, bob.Transfer(ctx, "sip:cat@"+edge.SIP()))
	rings(t, ctx, cat)
	c.nodes[focus].Kill9()
	must(t, cat.Accept(ctx))
	must(t, ann.Hears(ctx, tone.Caller(2), 3*time.Second))
	must(t, cat.Hears(ctx, tone.Caller(0), time.Second))
	if n := len(slices.DeleteFunc(cat.Events(), func(e baresip.Event) bool { return e.Type != baresip.Incoming })); n != 1 {
		t.Errorf("the target has rung %d times", n)
	}
	must(t, ann.Hangup(ctx))
	c.balanced()
}
