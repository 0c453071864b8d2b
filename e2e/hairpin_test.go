package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// connectToOwnNumber has a node connect a phone with the conference number, and enters the room. The phone's route matches that
// number too, so the phone would be called twice if the route were used.
func (c *cluster) connectToOwnNumber(by string, n int) *baresip.Phone {
	c.Helper()
	p := baresip.Start(c.T, baresip.Options{Name: "+49891234567", Tone: tone.Caller(n), Answers: true})
	for _, args := range [][]string{
		{"carriers", "set", "Person", p.Address()},
		{"routes", "add", "Person", "--number", "4989"},
		{"accounts", "edit", "acme-1", "--calls-to", "*"},
		{"tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60"},
		{"calls", "connect", "+49891234567", "+" + operatorNumber, "--account", "acme-1"},
	} {
		command(c.T, c.ctx, c.nodes[by], args...)
	}
	must(c.T, p.SendDigits(c.ctx, operatorCode+"#"))
	return p
}

// hairpinNode returns the node that has the calls between the phone and the room.
func (c *cluster) hairpinNode(by string) string {
	c.Helper()
	return await(c.T, c.ctx, "the internal call is in the room", func() (string, bool) {
		var calls []v1.LiveCall
		must(c.T, c.nodes[by].Read(c.ctx, &calls, "calls", "live"))
		for _, call := range calls {
			if call.Direction == "out" && strings.HasSuffix(call.To, operatorNumber) {
				return call.Node.Node, true
			}
		}
		return "", false
	})
}

// A phone that has reached a room by one of our own numbers stays in it when the node with the internal call is lost.
func TestHairpinFailsOver(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(context.Context, *node.Node) error{
		"killed":  func(_ context.Context, n *node.Node) error { n.Kill9(); return nil },
		"stopped": func(ctx context.Context, n *node.Node) error { return n.Stop(ctx) },
	} {
		t.Run(name, func(t *testing.T) {
			testenv.Long(t)
			t.Parallel()
			node.Several(t)
			ctx := within(t, 3*time.Minute)
			c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
			inRoom, connected := c.call(0, "a2"), c.connectToOwnNumber("a1", 1)
			must(t, inRoom.Hears(ctx, tone.Caller(1), time.Second))
			must(t, connected.Hears(ctx, tone.Caller(0), time.Second))
			gone := c.hairpinNode("a1")
			left := map[bool]string{true: "a2", false: "a1"}[gone == "a1"]
			must(t, end(ctx, c.nodes[gone]))
			newcomer := c.call(2, left) // no audio from before the failover can pass for its tone, or be in its recording
			must(t, newcomer.Hears(ctx, tone.Caller(1), time.Second))
			must(t, connected.Hears(ctx, tone.Caller(2), time.Second))
			must(t, newcomer.Hears(ctx, tone.Caller(0), time.Second))
			must(t, connected.SendDigits(ctx, "*6"))
			must(t, newcomer.HearsNone(ctx, time.Second, tone.Caller(1)))
			for _, p := range []*baresip.Phone{connected, inRoom, newcomer} {
				must(t, p.Hangup(ctx))
			}
			c.hungUp(left, 5) // each phone, and both ends of the internal call
			c.balanced()
		})
	}
}

// An edge relays its end of an internal call to the focus, and a node behind it makes such a call without the edge.
func TestHairpinWithAnEdge(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 3*time.Minute)
	c := startClusterWith(t, ctx, nil, []string{"inside1", "inside2", "edge"})
	inside := c.nodes["inside1"]
	connected := c.connectToOwnNumber("inside1", 0)
	desk := baresip.Start(t, baresip.Options{Name: "desk", Tone: tone.Caller(1), Answers: true})
	command(t, ctx, inside, "numbers", "add", "4989111222", "--forward", "sip:desk@"+desk.Address(), "--account", "acme-1")
	called := make(chan string, 1)
	go func() {
		out, _ := inside.Command(ctx, "rooms", "call", "Weekly", "+4989111222")
		called <- out
	}()
	must(t, desk.HearsNone(ctx, time.Second))
	must(t, desk.SendDigits(ctx, "1"))
	if out := <-called; !strings.Contains(out, "in the conference") {
		t.Error(out)
	}
	must(t, connected.Hears(ctx, tone.Caller(1), time.Second))
	must(t, desk.Hears(ctx, tone.Caller(0), time.Second))
}
