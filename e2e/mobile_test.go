package e2e

import (
	"slices"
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

// bob's mobile answers every call at once, as its voice mail would. Behind an edge, another node than the fork's calls it.
func TestMobileRingsWithThePhones(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	const number = "491711234567"
	for _, last := range []string{"a3", "edge"} {
		t.Run(last, func(t *testing.T) {
			t.Parallel()
			ctx, w := within(t, 3*time.Minute), loadWords(t)
			c := startClusterWith(t, ctx, flags{"--country", "DE"}, []string{"a1", "a2", last})
			first, other := c.nodes["a1"], c.nodes[last]
			mobile := baresip.Start(t, baresip.Options{Name: "+" + number, Tone: tone.Caller(2), Answers: true})
			addUser(t, ctx, first, "ann", "acme-1")
			addUser(t, ctx, first, "bob", "acme-1")
			for _, args := range [][]string{
				{"tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "600", "--next", "60"},
				{"carriers", "set", "Mobile", mobile.Address()},
				{"routes", "add", "Mobile", "--number", "49171"},
				{"users", "forwarding", "bob", "--mobile", "0171 1234567"},
			} {
				command(t, ctx, first, args...)
			}
			if _, err := first.Command(ctx, "users", "forwarding", "bob", "--mobile", "ann"); err == nil {
				t.Error("a colleague is taken for a mobile")
			}
			ann, desk := deskPhone(t, ctx, 0, "ann", first.SIP(), baresip.Options{}), deskPhone(t, ctx, 1, "bob", other.SIP(), baresip.Options{})
			hasPhones(t, ctx, first, "bob", 1)

			t.Log("without the key, the desk gets the call")
			must(t, ann.Dial(ctx, "bob", first.SIP()))
			w.hears(ctx, mobile, prompt.MobileAccept)
			picksUp(t, ctx, ann, 1, desk)
			closedByNode(t, ctx, mobile)

			t.Log("with it, the mobile does, and keeps it when a node fails")
			must(t, ann.Dial(ctx, "bob", first.SIP()))
			rings(t, ctx, desk)
			w.hears(ctx, mobile, prompt.MobileAccept)
			must(t, mobile.SendDigits(ctx, "1"))
			must(t, ann.Answered(ctx))
			closedByNode(t, ctx, desk)
			must(t, ann.Hears(ctx, tone.Caller(2), time.Second))
			first.Kill9()
			must(t, ann.Hears(ctx, tone.Caller(2), 3*time.Second))
			must(t, mobile.Hears(ctx, tone.Caller(0), time.Second))
			must(t, ann.Hangup(ctx))
			closedByNode(t, ctx, mobile)

			if strings.Contains(ann.Log(), number[2:]) {
				t.Error("the caller has seen the number")
			}
			await(t, ctx, "both answers are charged once", func() (records []v1.XDR, ok bool) {
				must(t, other.Read(ctx, &records, "xdrs", "list"))
				records = slices.DeleteFunc(records, func(x v1.XDR) bool { return x.Called != number })
				return records, len(records) == 2 && records[0].Amount.String() == "0.50" && records[1].Amount.String() == "0.50"
			})
		})
	}
}
