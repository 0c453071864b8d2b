package e2e

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// forwardToGroup adds the group desk, and sends the calls to the office's number there.
func (r reception) forwardToGroup(n *node.Node, account string, flags ...string) {
	command(r.T, r.ctx, n, append([]string{"groups", "add", "desk", "--account", account, "--extension", "200"}, flags...)...)
	command(r.T, r.ctx, n, "numbers", "remove", receptionNumber, "--yes")
	command(r.T, r.ctx, n, "numbers", "add", receptionNumber, "--forward", "sip:200@conclave", "--account", account)
}

// waitInQueue returns an outside caller who hears the music.
func (r reception) waitInQueue(at *node.Node) *caller.Call {
	c, err := r.phone().Call(r.ctx, caller.Dial{To: netip.MustParseAddrPort(at.SIP()), Number: receptionNumber, Tone: parkTones["outside"]})
	must(r.T, err)
	r.hears(c, "music")
	return c
}

func (r reception) awaitQueue(n *node.Node, condition string, holds func(v1.GroupStatus) bool) {
	r.Helper()
	await(r.T, r.ctx, condition, func() (group struct{ Status v1.GroupStatus }, _ bool) {
		must(r.T, n.Read(r.ctx, &group, "groups", "show", "desk"))
		return group, holds(group.Status)
	})
}

func (r reception) dialCode(line *caller.Line, code string) {
	c, err := line.Call(r.ctx, code)
	must(r.T, err)
	must(r.T, c.HangUp(r.ctx))
}

// takes has a user answer its next call, which must be that of the outside caller, and end it.
func (r reception) takes(line *caller.Line, outside *caller.Call) {
	r.Helper()
	c, err := line.Ringing(r.ctx)
	must(r.T, err)
	must(r.T, c.Answer(r.ctx))
	r.hears(outside, line.Account().User)
	r.hears(c, "outside")
	must(r.T, c.HangUp(r.ctx))
	<-outside.Done()
}

func TestGroupRingsAndThenQueues(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	r := newReception(t, ctx, n, "conf1234")
	r.forwardToGroup(n, "conf1234", "--members", "bob,cat")
	bob, cat := r.register("bob", n), r.register("cat", n)
	ringing, answered := r.ring(n, bob)
	c, err := cat.Ringing(ctx)
	must(t, err)
	must(t, c.Answer(ctx))
	outside := answered()
	r.wasAnsweredElsewhere(ringing)
	r.hears(outside, "cat")
	must(t, outside.HangUp(ctx))

	command(t, ctx, n, "groups", "edit", "desk", "--kind", "queue")
	first, second := r.waitInQueue(n), r.waitInQueue(n)
	r.awaitQueue(n, "two callers wait", func(s v1.GroupStatus) bool { return len(s.Waiting) == 2 })
	r.dialCode(bob, "*54")
	r.takes(bob, first)
	r.takes(bob, second)
	r.dialCode(bob, "*55")
	r.awaitQueue(n, "all agents are logged out", func(s v1.GroupStatus) bool {
		return !slices.ContainsFunc(s.Members, func(m v1.GroupMember) bool { return m.LoggedIn })
	})
	r.charged(n, 3)
}

// The first caller's node is killed, and the second waits at another site. An agent there still gets them in order.
func TestOfficeQueueOutlivesItsNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	b1 := c.nodes["b1"]
	r := newReception(t, ctx, b1, "acme-1")
	r.forwardToGroup(b1, "acme-1", "--kind", "queue", "--members", "bob")
	first := r.waitInQueue(c.nodes["a1"])
	must(t, first.AwaitTone(ctx, parkTones["music"], 3*time.Second)) // meanwhile the call is replicated
	var lost *node.Node
	for _, call := range live(t, ctx, b1, "the caller and the hairpin", func(calls []v1.LiveCall) bool { return len(calls) == 3 }) {
		if call.To == "desk" {
			lost = c.nodes[call.Node.Node]
		}
	}
	second := r.waitInQueue(b1)
	lost.Kill9()
	must(t, first.AwaitNoTone(ctx, parkTones["music"], 200*time.Millisecond))
	must(t, first.AwaitTone(ctx, parkTones["music"], 3*time.Second))
	r.awaitQueue(b1, "two callers wait", func(s v1.GroupStatus) bool { return len(s.Waiting) == 2 })

	bob := r.register("bob", b1)
	r.dialCode(bob, "*54")
	r.takes(bob, first)
	r.takes(bob, second)
	must(t, lost.Restart(ctx))
	must(t, lost.WaitReady(ctx))
	r.charged(b1, 2)
	c.balanced()
}
