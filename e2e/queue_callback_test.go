package e2e

import (
	"encoding/json"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The first caller of an office queue asks for a callback, and its node is killed. It is still served before the second, who hears its
// position and whose number the account may not call.
func TestOfficeQueueCallsBackAfterAFailover(t *testing.T) {
	t.Parallel()
	const number = "49891234567"
	ctx, words := within(t, 2*time.Minute), loadWords(t)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	a1, a2 := c.nodes["a1"], c.nodes["a2"]
	r := newReception(t, ctx, a1, "acme-1")
	r.forwardToGroup(a1, "acme-1", "--kind", "queue", "--members", "bob", "--callback", "--announce-position")
	mobile, reader := outside(t, ctx, a1, "acme-1", number, 2, true), follow(t, ctx, "queue", a1)
	for range 2 { // it gets one place
		first, err := r.phone().Call(ctx, caller.Dial{To: netip.MustParseAddrPort(a2.SIP()), Number: receptionNumber, From: "+" + number})
		must(t, err)
		r.hears(first, "music")
		must(t, first.Press("1"))
		r.awaitQueue(a1, "the place is kept", func(s v1.GroupStatus) bool { return len(s.Waiting) == 1 && s.Waiting[0].Callback })
	}

	second := phone(t, 0, baresip.Options{})
	must(t, second.Call(ctx, receptionNumber, a1.SIP()))
	words.hears(ctx, second, prompt.QueuePosition, prompt.Number2)
	must(t, second.SendDigits(ctx, "1"))
	words.hears(ctx, second, prompt.NotCallable)
	must(t, second.Hears(ctx, float64(parkTones["music"]), 500*time.Millisecond))
	r.charged(a1, 2)

	a2.Kill9()
	bob := r.register("bob", a1)
	command(t, ctx, a1, "groups", "login", "desk", "bob")
	for _, turn := range []struct {
		phone *baresip.Phone
		tone  int
	}{{mobile, 2}, {second, 0}} {
		agent, err := bob.Ringing(ctx)
		must(t, err)
		must(t, agent.Answer(ctx))
		must(t, agent.AwaitTone(ctx, int(tone.Caller(turn.tone)), 300*time.Millisecond))
		must(t, turn.phone.Hears(ctx, float64(parkTones["bob"]), 300*time.Millisecond))
		must(t, agent.HangUp(ctx))
	}
	must(t, r.waitInQueue(a1).HangUp(ctx))

	var results []string
	for _, e := range reader.until("queue.left", 4) {
		var data events.Queue
		must(t, json.Unmarshal(e.Message.Data, &data))
		if data.Queue == "desk" && data.GroupID != "" {
			results = append(results, data.Result)
		}
	}
	if !slices.Equal(results, []string{"", "callback", "", "callback", "", "answered", "", "abandoned"}) {
		t.Errorf("the events have the results %q", results)
	}
	await(t, ctx, "four calls and one callback are paid", func() (paid []string, _ bool) {
		var records []v1.XDR
		must(t, a1.Read(ctx, &records, "xdrs", "list", "--account", "acme-1"))
		for _, x := range records {
			if x.Amount != 0 {
				paid = append(paid, x.Service+" "+x.Amount.String())
			}
		}
		slices.Sort(paid)
		return paid, slices.Equal(paid, []string{"incoming 0.20", "incoming 0.20", "incoming 0.20", "incoming 0.20", "outgoing 0.05"})
	})
	c.balanced()
}
