package e2e

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Callers, dial-out callees and forwarding targets see only the edge, even if a node behind it originates the call.
func TestOnlyTheEdgeIsSeen(t *testing.T) {
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startClusterWith(t, ctx, flags{"--country", "DE"}, []string{"inside1", "inside2", "edge"})
	edge, inside := c.nodes["edge"], c.nodes["inside1"]
	person := baresip.Start(t, baresip.Options{Name: "+49891234567", Tone: tone.Caller(1), Answers: true})
	desk := baresip.Start(t, baresip.Options{Name: "desk", Tone: tone.Caller(2)})
	for _, args := range [][]string{
		{"tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing"},
		{"carriers", "set", "Person", person.Address()},
		{"routes", "add", "Person", "--number", "4989"},
		{"carriers", "set", "Busy", sipp.Answer(t, sipp.Answerer{Status: 486}).Address()},
		{"routes", "add", "Busy", "--number", "4930"},
		{"numbers", "add", "4989111", "--forward", "sip:desk@" + desk.Address(), "--account", "acme-1"},
	} {
		command(t, ctx, inside, args...)
	}
	first := c.call(0, "edge")
	if focus, _ := c.focus("edge"); focus == "edge" {
		t.Error("the edge hosts the conference")
	}
	called := make(chan string, 1)
	go func() {
		out, _ := inside.Command(ctx, "rooms", "call", "Weekly", "089 1234567", "030 1234567")
		called <- out
	}()
	must(t, person.HearsNone(ctx, time.Second))
	must(t, person.SendDigits(ctx, "1"))
	if out := <-called; !strings.Contains(out, "089 1234567: in the conference") || !strings.Contains(out, "030 1234567: busy") {
		t.Error(out)
	}
	must(t, first.Hears(ctx, tone.Caller(1), time.Second))
	must(t, person.Hears(ctx, tone.Caller(0), time.Second))

	other := phone(t, 3, baresip.Options{Encryption: baresip.DTLS})
	must(t, other.Dial(ctx, "4989111", edge.SIP()))
	rings(t, ctx, desk)
	must(t, desk.Accept(ctx))
	must(t, other.Hears(ctx, tone.Caller(2), time.Second))
	must(t, desk.Hears(ctx, tone.Caller(3), time.Second))

	for _, p := range []*baresip.Phone{first, person, desk, other} {
		seen := p.Log()
		for name, n := range c.nodes {
			if strings.Contains(seen, n.SIP()) != (n == edge) {
				t.Errorf("%s has seen %s: %v", p.Name(), name, n != edge)
			}
		}
	}
}

// One node behind an edge has a large conference. New ones go to the other.
func TestEdgeBalancesByLoad(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	c := startClusterWith(t, ctx, flags{"--max-participants", "100"}, []string{"inside1", "inside2", "edge"})
	edge, phones := c.nodes["edge"], crowd(t)
	command(t, ctx, edge, "accounts", "top-up", "acme-1", "100")
	call := func(code string) {
		_, err := phones.Call(ctx, caller.Dial{To: netip.MustParseAddrPort(edge.SIP()), Number: operatorNumber, Keys: code + "#"})
		must(t, err)
	}
	for range 20 {
		call(operatorCode)
	}
	loaded, _ := c.focus("edge")
	await(t, ctx, "the edge knows the load", func() (nodes []v1.Node, known bool) {
		must(t, edge.Read(ctx, &nodes, "nodes", "list"))
		return nodes, slices.ContainsFunc(nodes, func(n v1.Node) bool { return n.Node == loaded && n.Participants >= 15 })
	})
	for i := range 8 {
		code := fmt.Sprint(5000000 + i)
		command(t, ctx, edge, "rooms", "add", code, "--account", "acme-1", "--guest-code", code)
		call(code)
	}
	open := await(t, ctx, "all conferences are open", func() ([]conference, bool) { list := c.open("edge"); return list, len(list) == 9 })
	if there := slices.DeleteFunc(open, func(c conference) bool { return c.Focus.Node != loaded }); len(there) != 1 {
		t.Errorf("the loaded node has %d conferences", len(there))
	}
}
