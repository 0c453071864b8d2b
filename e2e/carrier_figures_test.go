package e2e

import (
	"context"
	"net/netip"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// watchedCarrier is the carrier Cheap, which one customer calls through two nodes in turn.
type watchedCarrier struct {
	reception
	nodes   []*node.Node
	lines   []*caller.Line
	gateway *caller.Line
	calls   int
}

func startWatchedCarrier(t *testing.T, ctx context.Context) *watchedCarrier {
	c := startCluster(t, ctx, []string{"a1", "a2"})
	w := &watchedCarrier{reception: reception{t, ctx}, nodes: []*node.Node{c.nodes["a1"], c.nodes["a2"]}}
	n, carrier := w.nodes[0], w.phone()
	w.gateway = carrier.Gateway(caller.Account{Server: netip.MustParseAddrPort(n.SIP()), Apart: true})
	command(t, ctx, n, "carriers", "set", "Cheap", carrier.Local().String())
	command(t, ctx, n, "routes", "add", "Cheap")
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.01", "--service", "outgoing")
	addCustomer(t, ctx, n, "Only")
	command(t, ctx, n, "accounts", "edit", "Only", "--calls-to", "49")
	for i, name := range []string{"bob", "cat"} {
		addUser(t, ctx, n, name, "Only")
		w.lines = append(w.lines, w.register(name, w.nodes[i]))
	}
	return w
}

// call places a call that the carrier answers with a status. It then speaks for some packets, of which every fifth is lost.
func (w *watchedCarrier) call(status, packets int) {
	w.calls++
	var placed *caller.Call
	dialled := make(chan error, 1)
	go func() {
		var err error
		placed, err = w.lines[w.calls%2].Call(w.ctx, "+493012345678")
		dialled <- err
	}()
	call, err := w.gateway.Ringing(w.ctx)
	if err != nil {
		w.Fatalf("call %d has not reached the carrier: %v", w.calls, <-dialled)
	}
	if status != 200 {
		must(w.T, call.Reject(w.ctx, status))
		<-dialled
		return
	}
	must(w.T, call.Answer(w.ctx))
	must(w.T, <-dialled)
	voice, tick := caller.NewVoice(make([]byte, 8000)), time.Tick(20*time.Millisecond)
	for i := range packets {
		<-tick
		to, event, _ := call.Wants()
		if packet := voice.Next(nil, event); i%5 != 4 {
			_, err := call.Media().WriteToUDPAddrPort(packet, to)
			must(w.T, err)
		}
	}
	must(w.T, placed.HangUp(w.ctx))
}

func (w *watchedCarrier) figures() (report v1.CarrierReport) {
	must(w.T, w.nodes[0].Read(w.ctx, &report, "carriers", "figures"))
	return report
}

// Neither node has enough attempts to judge by itself.
func TestFallingAnswerRatioRaisesAnAlarm(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 2*time.Minute)
	w := startWatchedCarrier(t, ctx)
	for _, status := range []int{200, 503} {
		for range 100 {
			w.call(status, 0)
		}
	}
	for _, n := range w.nodes {
		for name, want := range map[string]float64{"attempts_total": 100, "call_duration_seconds": 50, "answer_ratio_low": 1} {
			must(t, n.AwaitMetric(ctx, "conclave_carrier_"+name, node.Labels{"carrier": "Cheap"}, func(got float64) bool { return got == want }))
		}
	}
	await(t, ctx, "one alarm is raised", func() (string, bool) {
		out, _ := w.nodes[0].Command(ctx, "cluster", "alarms") // its exit status tells of alarms
		return out, strings.Count(out, "carrier Cheap has fallen from") == 1
	})
}

func TestCarrierFigures(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	w := startWatchedCarrier(t, ctx)
	n := w.nodes[0]
	command(t, ctx, n, "carriers", "set", "Idle", w.phone().Local().String())
	w.call(200, 350)
	for _, status := range []int{503, 503, 404, 486, 503, 500, 486} {
		w.call(status, 0)
	}
	await(t, ctx, "a fifth of the packets shows as lost", func() (string, bool) {
		f := w.figures().Items[0].Total
		return command(t, ctx, n, "carriers", "figures"), f.LossFrom != nil && *f.LossFrom > 0.15 && *f.MOS < 3.6 && f.DurationSeconds != nil
	})
	for carrier, want := range map[string]string{
		"Cheap": `total +8 +12% .* 503 \(3\), 500 \(1\) +busy \(2\), no-such-number \(1\)`,
		"Idle":  `total +0( +unknown){6}`,
	} {
		if out := command(t, ctx, n, "carriers", "figures", carrier, "--hours", "1"); !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("the figures lack %s:\n%s", want, out)
		}
	}

	before := w.figures()
	must(t, w.nodes[1].Stop(ctx))
	if got := w.figures(); len(got.Silent) != 1 || got.Items[0].Total.Attempts != 4 {
		t.Errorf("without a2: got %+v, want 4 attempts and a silent node", got)
	}
	must(t, w.nodes[1].StartAgain())
	await(t, ctx, "the figures are back", func() (v1.CarrierReport, bool) {
		got := w.figures()
		return got, reflect.DeepEqual(got.Items, before.Items) && got.CompleteSince.Equal(before.CompleteSince)
	})

	t.Run("portal", func(t *testing.T) {
		a := signInOperator(t, ctx, n)
		a.Click("nav", "Carriers")
		a.Shows("503 (3), 500 (1)")
		a.inspect("carriers")
		a.Click("main", "Cheap")
		a.Holds("document.querySelectorAll('.plot:has(.bar)').length === 7")
		a.Click("main", "1 hour")
		a.Holds("document.querySelectorAll('.plot .space').length === 7 * 12")
		a.Evaluate("document.querySelector('.plots > :nth-child(3)').scrollIntoView()")
		a.inspect("carrier-charts")
		a.Click("main", "← Carriers")
		a.Click("main", "Idle")
		a.Shows("Unknown for this period.")
	})
}

func signInOperator(t *testing.T, ctx context.Context, n *node.Node) officeAdmin {
	command(t, ctx, n, "people", "add", "olga@example.com", "--name", "Olga", "--role", "operator")
	var invited struct{ Link string }
	must(t, n.Read(ctx, &invited, "people", "invite", "olga@example.com"))
	a := officeAdmin{browser.Start(t), t, ctx, browser.Axe(t)}
	a.As(1280, "light")
	a.Open(invited.Link)
	a.Type("[name=password]", "four words are enough")
	a.Click("form", "Continue")
	a.Shows("Carriers")
	return a
}
