package e2e

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Callers wait at two nodes, and the first one's node is killed. It keeps its position, and its application is notified of the failover.
// An agent gets the urgent caller, and then the first. An event reader at the killed node resumes at another.
func TestQueueOutlivesItsNode(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	c := startClusterWith(t, ctx, localAppFlags(t), []string{"a1", "a2", "a3"})
	a1, a2, a3 := c.nodes["a1"], c.nodes["a2"], c.nodes["a3"]
	p := startProgram(t, ctx, map[string]string{
		"/usual":  `[{"verb":"enqueue","name":"help","waitHook":"/waits","actionHook":"/left"}]`,
		"/urgent": `[{"verb":"enqueue","name":"help","priority":1}]`,
		"/waits":  `[{"verb":"play","url":"/tone/5"}]`,
		"/agent":  `[{"verb":"dequeue","name":"help","timeout":60},{"verb":"dequeue","name":"help","timeout":60},{"verb":"hangup"}]`})
	for number, path := range map[string]string{"4930111": "/usual", "4930112": "/urgent", "4930113": "/agent"} {
		routeToApp(t, ctx, a1, "acme-1", number, "--url", p.ws(path))
	}
	whole, broken := follow(t, ctx, "queue,call", a1), follow(t, ctx, "queue,call", a2, a3)
	first, second, urgent, agent := phone(t, 0, baresip.Options{}), phone(t, 1, baresip.Options{}), phone(t, 2, baresip.Options{}), phone(t, 3, baresip.Options{})
	must(t, first.Call(ctx, "4930111", a2.SIP()))
	waiting(t, ctx, a1, "acme-1", 1)
	must(t, second.Call(ctx, "4930111", a3.SIP()))
	p.awaitHook("/waits", "from", second.Name(), "queue_position", "1")
	must(t, urgent.Call(ctx, "4930112", a1.SIP()))
	before := waiting(t, ctx, a1, "acme-1", 3)
	must(t, first.Hears(ctx, tone.Caller(5), time.Second))

	a2.Kill9()
	p.awaitHook("session:reconnect", "from", first.Name())
	if after := waiting(t, ctx, a1, "acme-1", 3); !slices.EqualFunc(after.Callers, before.Callers, func(a, b v1.QueuedCall) bool { return a == b }) {
		t.Errorf("the queue was %+v, and is %+v", before, after)
	}
	must(t, agent.Call(ctx, "4930113", a3.SIP()))
	talk(t, ctx, urgent, 2, agent, 3)
	must(t, urgent.Hangup(ctx))
	talk(t, ctx, first, 0, agent, 3)
	mustPost(t, ctx, a1, "/accounts/acme-1/queues/help/next", "", `{"verbs":[{"verb":"play","url":"/tone/6"},{"verb":"hangup"}]}`)
	must(t, second.Hears(ctx, tone.Caller(6), 500*time.Millisecond))
	must(t, first.Hangup(ctx))
	p.awaitHook("/left", "from", first.Name(), "queue_result", "bridged")
	closedByNode(t, ctx, agent)

	all := whole.until("call.ended", 4)
	if got := broken.until("call.ended", 4); !slices.EqualFunc(got, all, sameEvent) {
		t.Errorf("the reader who has lost its node has\n%v\nand the other one\n%v", got, all)
	}
	inOrder(t, all, first.Name(), "call.started", "call.answered", "queue.entered", "call.joined", "queue.left", "call.ended")
	if records := charges(t, func(args ...string) string { return command(t, ctx, a1, args...) }, 4); len(records) != 4 {
		t.Errorf("the records: %+v", records)
	}
	c.balanced()
}

// A caller times out. The next is taken by a phone that is called for it, and the last by SIPp, which calls in.
func TestAgentsOfAllKinds(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	p := startProgram(t, ctx, map[string]string{"/brief": `[{"verb":"enqueue","name":"help","timeout":1,"actionHook":"/left"}]`, "/left": `[{"verb":"enqueue","name":"help"}]`,
		"/agent": `[{"verb":"dequeue","name":"help","timeout":30}]`})
	routeToApp(t, ctx, n, "conf1234", "4930111", "--url", p.http("/brief"))
	routeToApp(t, ctx, n, "conf1234", "4930112", "--url", p.http("/agent"))
	ann, bob, cyd := phone(t, 0, baresip.Options{}), phone(t, 1, baresip.Options{}), outside(t, ctx, n, "conf1234", "49891234567", 2, true)
	for i, caller := range []*baresip.Phone{ann, bob} {
		must(t, caller.Call(ctx, "4930111", n.SIP()))
		p.awaitHook("/left", "queue_result", "timeout", "from", caller.Name())
		waiting(t, ctx, n, "conf1234", i+1)
	}
	awaitMusic(t, ctx, loadWords(t), ann, true)
	for range 2 {
		mustPost(t, ctx, n, "/accounts/conf1234/queues/help/next", "once", `{"verbs":[{"verb":"dial","target":[{"type":"phone","number":"+49891234567"}]}]}`)
	}
	talk(t, ctx, ann, 0, cyd, 2)
	agent := sipp.Start(t, sipp.Caller{Target: n.SIP(), Number: "4930112", Echo: true, End: sipp.AwaitBye, Timeout: time.Hour})
	must(t, bob.Hears(ctx, tone.Caller(1), 500*time.Millisecond))
	must(t, bob.Hangup(ctx))
	if result, err := agent.Wait(ctx); err != nil || result.EndedBy(sipp.There) != 1 {
		t.Errorf("the agent: %v, %v", result, err)
	}
}

// Hundreds of callers wait and hear their positions. They leave no state after hanging up.
func TestLongQueue(t *testing.T) {
	testenv.Long(t)
	const callers = 300
	ctx := within(t, 3*time.Minute)
	n, phones := startRun(t, ctx, localAppFlags(t)...), crowd(t)
	p := startProgram(t, ctx, map[string]string{"/": `[{"verb":"enqueue","name":"help","waitHook":"/waits"}]`, "/waits": `[{"verb":"play","url":"/tone/5"}]`})
	routeToApp(t, ctx, n, "conf1234", "4930111", "--url", p.ws("/"))
	before, err := n.Goroutines(ctx)
	must(t, err)
	for range callers {
		_, err := phones.Call(ctx, caller.Dial{To: netip.MustParseAddrPort(n.SIP()), Number: "4930111"})
		must(t, err)
	}
	p.awaitHook("/waits", "queue_position", fmt.Sprint(callers-1), "queue_size", fmt.Sprint(callers))
	memory, err := n.Memory()
	must(t, err)
	t.Logf("the node has %d MB", memory>>20)
	for _, call := range phones.Calls() {
		must(t, call.HangUp(ctx))
	}
	waiting(t, ctx, n, "conf1234", 0)
	await(t, ctx, "the goroutines have ended", func() (int, bool) { now, err := n.Goroutines(ctx); return now, err == nil && now < before+20 })
}
