package e2e

import (
	"context"
	"errors"
	"net/netip"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The tones of an outside caller, of the users and of the customer's music.
var parkTones = map[string]int{
	"outside": int(tone.Caller(0)), "bob": int(tone.Caller(1)), "cat": int(tone.Caller(2)), "music": int(tone.Caller(3)),
	"ann": int(tone.Caller(4)),
}

// reception is an office whose number rings bob, and whose other user is cat.
type reception struct {
	*testing.T
	ctx context.Context
}

func newReception(t *testing.T, ctx context.Context, n *node.Node, account string) reception {
	furnishReception(t, ctx, n, account)
	music := filepath.Join(t.TempDir(), "music.wav")
	must(t, tone.Sine(8000, float64(parkTones["music"]), -20, 2*time.Second).WriteWAV(music))
	command(t, ctx, n, "prompts", "upload", "music", music, "--customer", "Acme")
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.02", "--service", "incoming", "--first", "600", "--next", "60")
	return reception{t, ctx}
}

func (r reception) phone() *caller.Phone {
	p, err := caller.Open(caller.Options{Address: netip.MustParseAddr("127.0.0.1")})
	must(r.T, err)
	r.Cleanup(func() { must(r.T, p.Close()) })
	return p
}

func (r reception) register(user string, at *node.Node) *caller.Line {
	account := caller.Account{Server: netip.MustParseAddrPort(at.SIP()), User: user, Password: userPassword, Tone: parkTones[user]}
	line, err := r.phone().Register(r.ctx, account)
	must(r.T, err)
	return line
}

func (r reception) lamp(of *caller.Line, target string) *caller.Subscription {
	lamp, err := of.Subscribe(r.ctx, caller.DialogEvent, target)
	must(r.T, err)
	return lamp
}

// ring calls the office at a node, and returns when bob's phone rings. answered waits for the caller's side.
func (r reception) ring(at *node.Node, bob *caller.Line) (ringing *caller.Call, answered func() *caller.Call) {
	var outside *caller.Call
	phone, result := r.phone(), make(chan error, 1)
	go func() {
		var err error
		outside, err = phone.Call(r.ctx, caller.Dial{To: netip.MustParseAddrPort(at.SIP()), Number: receptionNumber, Tone: parkTones["outside"]})
		result <- err
	}()
	ringing, err := bob.Ringing(r.ctx)
	must(r.T, err)
	return ringing, func() *caller.Call { must(r.T, <-result); return outside }
}

func (r reception) hears(c *caller.Call, whom string) {
	r.Helper()
	must(r.T, c.AwaitTone(r.ctx, parkTones[whom], 300*time.Millisecond))
}

// dialAtOnce returns the calls that are answered. All others must be refused as too late.
func (r reception) dialAtOnce(number string, lines []*caller.Line) (answered []*caller.Call) {
	var mu sync.Mutex
	var dialling sync.WaitGroup
	for _, line := range lines {
		dialling.Go(func() {
			c, err := line.Call(r.ctx, number)
			mu.Lock()
			defer mu.Unlock()
			if refused, is := errors.AsType[*caller.Refused](err); err == nil {
				answered = append(answered, c)
			} else if !is || refused.Status != 486 && refused.Status != 404 {
				r.Errorf("a loser gets %v", err)
			}
		})
	}
	dialling.Wait()
	return answered
}

// charged waits until so many calls to the office, and nothing else, have cost money.
func (r reception) charged(n *node.Node, calls int) {
	await(r.T, r.ctx, "the usage records", func() (records []v1.XDR, _ bool) {
		must(r.T, n.Read(r.ctx, &records, "xdrs", "list"))
		paid := 0
		for _, x := range records {
			if x.Amount == 0 {
				continue
			}
			paid++
			if x.Called != receptionNumber || x.Amount.String() != "0.20" {
				return records, false
			}
		}
		return records, paid == calls
	})
}

// sippPicker is cat's phone, which hangs up a second after the answer.
func sippPicker(at *node.Node, number string, headers ...string) sipp.Caller {
	return sipp.Caller{
		Target: at.SIP(), Number: number, From: "cat", Username: "cat", Password: userPassword, Headers: headers,
		Steps: []sipp.Step{sipp.Wait(time.Second)},
	}
}

func (r reception) wasAnsweredElsewhere(ringing *caller.Call) {
	r.Helper()
	select {
	case <-ringing.Done():
	case <-r.ctx.Done():
	}
	if why, _ := ringing.Ended(); !strings.HasPrefix(why, caller.Cancelled+", SIP;cause=200") {
		r.Errorf("the ringing has ended with %q", why)
	}
}

var lampDialog = regexp.MustCompile(`call-id="([^"]+)"(?: local-tag="([^"]*)")? remote-tag="([^"]+)"`)

// replacesOf returns the header that a phone builds when the key of a blinking lamp is pressed.
func (r reception) replacesOf(lamp *caller.Subscription) string {
	must(r.T, lamp.Await(r.ctx, caller.Blinking))
	d := lampDialog.FindStringSubmatch(lamp.Shown().Body)
	if d == nil {
		r.Fatalf("the lamp names no dialog: %s", lamp.Shown().Body)
	}
	return "Replaces: " + d[1] + ";to-tag=" + d[3] + ";from-tag=" + d[2] + ";early-only"
}

func TestSIPpPicksUpByALamp(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	r := newReception(t, ctx, n, "conf1234")
	bob := r.register("bob", n)
	lamp := r.lamp(r.register("cat", n), "bob")
	ringing, answered := r.ring(n, bob)
	picker := sippPicker(n, "caller", r.replacesOf(lamp), "Require: replaces")
	if got := sipp.Call(t, ctx, picker); got.Only().Status() != 200 || got.Successful != 1 {
		t.Fatalf("the picker: %+v", got)
	}
	r.wasAnsweredElsewhere(ringing)
	<-answered().Done()
	must(t, lamp.Await(ctx, caller.Dark))
	picker.Expect = 481
	if got := sipp.Call(t, ctx, picker); got.Only().Status() != 481 {
		t.Errorf("a picker of the ended call: %+v", got)
	}
	r.charged(n, 1)
}

// The caller, the ringing phone and two crowds of pickers each have a node of their own.
func TestOnePickerOfManyWins(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	a1, a2, a3, b1 := c.nodes["a1"], c.nodes["a2"], c.nodes["a3"], c.nodes["b1"]
	r := newReception(t, ctx, a1, "acme-1")
	bob := r.register("bob", a2)
	hasPhones(t, ctx, a1, "bob", 1)
	var pickers []*caller.Line
	for range 5 {
		pickers = append(pickers, r.register("cat", a3), r.register("cat", b1))
	}
	lamps := []*caller.Subscription{r.lamp(pickers[0], "bob"), r.lamp(pickers[1], "bob")}
	show := func(state caller.Lamp) {
		for _, lamp := range lamps {
			must(t, lamp.Await(ctx, state))
		}
	}

	ringing, answered := r.ring(a1, bob)
	show(caller.Blinking)
	var crowd []*sipp.Running
	replaces := r.replacesOf(lamps[1])
	for range 3 {
		crowd = append(crowd, sipp.Start(t, sippPicker(a3, "**bob")), sipp.Start(t, sippPicker(b1, "bob", replaces)))
	}
	statuses := map[int]int{}
	for _, picker := range crowd {
		got, err := picker.Wait(ctx)
		must(t, err)
		statuses[got.Only().Status()]++
	}
	if statuses[200] != 1 || statuses[486]+statuses[481]+statuses[404] != len(crowd)-1 {
		t.Fatalf("the pickers get %v", statuses)
	}
	r.wasAnsweredElsewhere(ringing)
	<-answered().Done()

	// In every other round bob's phone takes part. It may get its 200 out and lose, and is then hung up on.
	const rounds = 10
	for round := range rounds {
		show(caller.Dark)
		ringing, answered = r.ring(a1, bob)
		show(caller.Blinking)
		var lifting sync.WaitGroup
		if round%2 == 1 {
			lifting.Go(func() { _ = ringing.Answer(ctx) }) // it fails if the CANCEL was first
		}
		winners, winner := r.dialAtOnce("**bob", pickers), "cat"
		lifting.Wait()
		if len(winners) > 1 || len(winners) == 0 && round%2 == 0 {
			t.Fatalf("round %d: %d pickers are answered", round, len(winners))
		}
		if len(winners) == 0 {
			winners, winner = append(winners, ringing), "bob"
		} else {
			<-ringing.Done()
		}
		outside := answered()
		r.hears(outside, winner)
		r.hears(winners[0], "outside")
		must(t, outside.HangUp(ctx))
		<-winners[0].Done()
	}
	noCalls(t, ctx, a1)
	r.charged(a1, 1+rounds)
	c.balanced()
}

// The node of a parked call is killed. The call rings back in time, and one of many retrievers at two sites gets it.
func TestParkedCallOutlivesItsNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	b1 := c.nodes["b1"]
	r := newReception(t, ctx, b1, "acme-1")
	command(t, ctx, b1, "office", "set", "Acme", "--park-time", "15s")
	bob, cat := r.register("bob", b1), r.register("cat", b1)
	slot := r.lamp(cat, "*701")
	ringing, answered := r.ring(c.nodes["a1"], bob)
	must(t, ringing.Answer(ctx))
	outside := answered()
	must(t, ringing.Transfer(ctx, "*701"))
	must(t, slot.Await(ctx, caller.Lit))
	must(t, outside.AwaitTone(ctx, parkTones["music"], 3*time.Second)) // longer than the music is; meanwhile the call is replicated

	var lost, left *node.Node
	for _, call := range live(t, ctx, b1, "the caller and the hairpin are left", func(calls []v1.LiveCall) bool { return len(calls) == 3 }) {
		if call.To == "*701" {
			lost = c.nodes[call.Node.Node]
		}
	}
	if left = c.nodes["a2"]; left == lost {
		left = c.nodes["a3"]
	}
	lost.Kill9()
	ringing, err := bob.Ringing(ctx)
	must(t, err)
	r.hears(outside, "music")

	winners := r.dialAtOnce("*701", []*caller.Line{cat, r.register("cat", b1), r.register("cat", left), r.register("cat", left)})
	if len(winners) != 1 {
		t.Fatalf("%d retrievers are answered", len(winners))
	}
	r.wasAnsweredElsewhere(ringing)
	r.hears(outside, "cat")
	r.hears(winners[0], "outside")
	must(t, slot.Await(ctx, caller.Dark))
	must(t, winners[0].Hold(ctx))
	r.hears(outside, "music")
	must(t, winners[0].HangUp(ctx))
	<-outside.Done()
	must(t, lost.Restart(ctx))
	must(t, lost.WaitReady(ctx))
	r.charged(b1, 1)
	c.balanced()
}
