package e2e

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// A carrier that begins to say "unavailable" for every number is not down, but its figures and an alarm show it.
func TestFallingAnswerRatioRaisesAnAlarm(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n, office := startRun(t, ctx), reception{t, ctx}
	carrier := office.phone()
	gateway := carrier.Gateway(caller.Account{Server: netip.MustParseAddrPort(n.SIP())})
	command(t, ctx, n, "carriers", "set", "Cheap", carrier.Local().String())
	command(t, ctx, n, "routes", "add", "Cheap")
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.01", "--service", "outgoing")
	var lines []*caller.Line
	for _, name := range []string{"bob", "cat"} {
		addCustomer(t, ctx, n, name)
		command(t, ctx, n, "accounts", "edit", name, "--calls-to", "49")
		addUser(t, ctx, n, name, name)
		lines = append(lines, office.register(name, n))
	}
	for i := range 200 {
		ended := make(chan error, 1)
		go func() {
			call, err := lines[i%2].Call(ctx, "+493012345678")
			if err == nil {
				err = call.HangUp(ctx)
			}
			ended <- err
		}()
		call, err := gateway.Ringing(ctx)
		if err != nil {
			t.Fatalf("call %d has not reached the carrier: %v", i, <-ended)
		}
		if i < 100 {
			must(t, call.Answer(ctx))
			must(t, <-ended)
		} else {
			must(t, call.Reject(ctx, 480))
			<-ended
		}
	}

	await(t, ctx, "the alarm is raised", func() (string, bool) {
		out, _ := n.Command(ctx, "cluster", "alarms") // its exit status tells of alarms
		return out, strings.Contains(out, "carrier Cheap has fallen from 100 to 0 percent")
	})
	for name, want := range map[string]float64{"attempts_total": 200, "call_duration_seconds": 100, "answer_ratio_low": 1} {
		must(t, n.AwaitMetric(ctx, "conclave_carrier_"+name, node.Labels{"carrier": "Cheap"}, func(got float64) bool { return got == want }))
	}
	var shown v1.Carrier
	must(t, n.Read(ctx, &shown, "carriers", "show", "Cheap"))
	if f := shown.State.Figures; f.Attempts != 200 || f.Answered != 100 || f.Failed != 0 {
		t.Errorf("carriers show has %+v, want 100 of 200 answered and no failure", f)
	}
}
