package e2e

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A node is killed after calling three people: one has joined, one hears the invitation, and one's phone rings. The first stays, the
// second is asked again and joins, and the third costs nothing.
func TestNodeThatHasCalledPeopleIsKilled(t *testing.T) {
	t.Parallel()
	ctx := within(t, 180*time.Second)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	w := loadWords(t)
	host := c.call(0, "a1")
	_, others := c.focus("a1", "a1", "a2", "a3")
	by, left := others[1], others[0] // the host's call is not at the killed node, so its tone has no gap
	people := map[string]*baresip.Phone{}
	for i, number := range []string{"49891", "49892", "49893"} {
		people[number] = baresip.Start(t, baresip.Options{Name: "+" + number + "234567", Tone: tone.Caller(i + 1), Answers: number != "49893"})
		command(t, ctx, c.nodes[left], "carriers", "set", number, people[number].Address())
		command(t, ctx, c.nodes[left], "routes", "add", number, "--number", number)
	}
	in, asked, rings := people["49891"], people["49892"], people["49893"]
	command(t, ctx, c.nodes[left], "accounts", "edit", "acme-1", "--calls-to", "*")
	command(t, ctx, c.nodes[left], "tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60")

	told := make(chan error, 1)
	go func() { // it reports only the first, and then the node's failure
		_, err := c.nodes[by].Command(ctx, "rooms", "call", "Weekly", "+49891234567", "+49892234567", "+49893234567")
		told <- err
	}()
	w.hears(ctx, in, prompt.AcceptCall)
	must(t, in.SendDigits(ctx, "1"))
	must(t, host.Hears(ctx, tone.Caller(1), time.Second))
	_, err := rings.Await(ctx, baresip.Incoming)
	must(t, err)
	c.nodes[by].Kill9()
	w.hearsOver(ctx, in, 0, prompt.Reconnected)
	must(t, host.Hears(ctx, tone.Caller(1), time.Second))
	must(t, asked.SendDigits(ctx, "1"))
	must(t, host.Hears(ctx, tone.Caller(2), time.Second))
	if err := <-told; err == nil {
		t.Error("the command has not noticed that its node has gone")
	}
	for _, p := range []*baresip.Phone{in, asked, host} {
		must(t, p.Hangup(ctx))
	}
	must(t, c.nodes[by].Restart(ctx))
	must(t, c.nodes[by].WaitReady(ctx))
	var records []v1.XDR
	await(t, ctx, "six records", func() ([]v1.XDR, bool) {
		records = nil
		must(t, json.Unmarshal([]byte(command(t, ctx, c.nodes[left], "xdrs", "list", "--output", "json")), &records))
		return records, len(records) == 6
	})
	costs := map[string]string{}
	for _, r := range records {
		costs[r.Service+" "+r.Caller+" "+r.Called] = r.Amount.String() + " " + r.Cause
	}
	for _, number := range []string{"49891234567", "49892234567"} {
		if got := costs["outgoing "+operatorNumber+" "+number]; got != "0.05 hangup" {
			t.Errorf("the call to %s: %q", number, got)
		}
	}
	if got := costs["outgoing "+operatorNumber+" 49893234567"]; got != "0.00 node-failure" {
		t.Errorf("the call that rang: %q of %v", got, costs)
	}
	c.balanced()
}
