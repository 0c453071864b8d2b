package sites

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/fax"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// faxCall is a call from an adapter behind a NAT, at alpha-1, to another adapter.
type faxCall struct {
	name         string
	node         string // of the callee
	account      string // likewise; the caller's is "lab"
	t38          bool
	calleeHabits caller.Habits
	before       func(w *world, sender string) // may be nil
}

// The nodes have too few ports for video, or for a port for each leg.
func TestFaxArrives(t *testing.T) {
	testenv.Long(t)
	fax.Need(t)
	t.Parallel()
	jitter := wan.Impairment{Delay: 20 * time.Millisecond, Jitter: 30 * time.Millisecond, Reorder: 0.005, HoldBack: 60 * time.Millisecond}
	flags := []string{"--rtp", fmt.Sprintf("%d-%d", lab.FirstRTPPort, lab.FirstRTPPort+3)}
	w := newWorldWith(t, node.Several(t), lab.Spec{Public: true, WAN: jitter}, flags, 1, 1)
	w.do("alpha-1", "customers", "add", "Other")
	w.do("alpha-1", "accounts", "add", "other", "--customer", "Other", "--tariff", "Lab", "--balance", "100.00")
	w.do("alpha-1", "tariffs", "set-rate", "Lab", "0.60", "--service", "incoming")
	var pages sync.WaitGroup
	defer pages.Wait()
	for i, c := range []faxCall{
		{"T.38 across sites", "beta-1", "lab", true, caller.Habits{T38: true}, nil},
		{"T.38 between customers", "alpha-1", "other", true, caller.Habits{T38: true}, nil},
		{"T.38 between customers across sites", "beta-1", "other", true, caller.Habits{T38: true}, nil},
		{"G.711 across sites", "beta-1", "lab", false, caller.Habits{NoEvents: true}, nil},
		{"G.711 between customers", "alpha-1", "other", false, caller.Habits{NoEvents: true}, nil},
		{"G.711 recorded", "beta-1", "lab", false, caller.Habits{NoEvents: true}, (*world).recordCall},
		{"G.711 after a third party", "beta-1", "lab", false, caller.Habits{}, (*world).visitCall},
		{"T.38 after a third party", "beta-1", "lab", true, caller.Habits{T38: true}, (*world).visitCall},
	} {
		from, to := w.connectAdapters(i, c)
		if c.before != nil {
			c.before(w, fmt.Sprint("sender", i))
		}
		pages.Go(func() {
			t.Run(c.name, func(t *testing.T) {
				own := *w
				own.T = t
				own.sendPage(from, to, c.t38)
			})
		})
	}
}

// callOf returns the live call of a user at alpha-1.
func (w *world) callOf(user string) v1.LiveCall {
	w.Helper()
	var calls []v1.LiveCall
	w.must(json.Unmarshal([]byte(w.do("alpha-1", "calls", "live", "-o", "json")), &calls))
	i := slices.IndexFunc(calls, func(c v1.LiveCall) bool { return c.User == user })
	if i < 0 {
		w.Fatalf("want a call of %s, got %+v", user, calls)
	}
	return calls[i]
}

// recordCall starts a recording. Its announcement is over before the fax machines have exchanged their capabilities.
func (w *world) recordCall(user string) {
	w.Helper()
	w.do("alpha-1", "recordings", "start", w.callOf(user).ConferenceID)
}

// visitCall has a third party join a user's call, and leave it.
func (w *world) visitCall(user string) {
	w.Helper()
	visitor, users := "visitor-"+user, filepath.Join(w.TempDir(), "visitor.csv")
	w.must(os.WriteFile(users, fmt.Appendf(nil, "username,account,password\n%s,lab,%s\n", visitor, password), 0o600))
	w.do("alpha-1", "users", "import", users)
	line := w.adapter(visitor, "alpha-1", caller.Habits{})
	w.do("alpha-1", "calls", "make", visitor, "--account", "lab", "--join", w.callOf(user).ID)
	call, err := line.Ringing(w.ctx)
	w.must(err)
	w.must(call.Answer(w.ctx))
	awaitParticipants := func(want int) {
		w.until(fmt.Sprint("the conference has ", want, " participants"), func() bool {
			var c v1.ConferenceState
			out, err := w.operator.Do(w.ctx, w.Lab, "alpha-1", "conferences", "show", w.callOf(user).ConferenceID, "-o", "json")
			return err == nil && json.Unmarshal([]byte(out), &c) == nil && len(c.Participants) == want
		})
	}
	awaitParticipants(3)
	w.must(call.HangUp(w.ctx))
	awaitParticipants(2)
}

func (w *world) sendPage(from, to *caller.Call, t38 bool) {
	if t38 {
		w.must(to.OfferFax(w.ctx, true))
	} else {
		refused, is := errors.AsType[*caller.Refused](from.OfferFax(w.ctx, true))
		if !is || refused.Status != 488 {
			w.Fatalf("an offer of T.38 to an adapter without it gets %v", refused)
		}
	}
	w.must(fax.Send(w.T, from, to))
	w.must(to.OfferFax(w.ctx, false))
	w.until("the caller has audio", func() bool { return !from.Faxes() })
	w.must(from.HangUp(w.ctx))
}

func (w *world) connectAdapters(n int, c faxCall) (from, to *caller.Call) {
	w.Helper()
	sender, receiver := fmt.Sprint("sender", n), fmt.Sprint("receiver", n)
	users := filepath.Join(w.TempDir(), "users.csv")
	rows := fmt.Sprintf("username,account,password,calls out\n%s,lab,%s,true\n%s,%s,%[2]s,false\n", sender, password, receiver, c.account)
	w.must(os.WriteFile(users, []byte(rows), 0o600))
	w.do("alpha-1", "users", "import", users)
	dial := receiver
	if c.account != "lab" {
		dial = fmt.Sprint("+493055500", n)
		w.do("alpha-1", "numbers", "add", dial[1:], "--forward", "sip:"+receiver+"@conclave", "--account", c.account)
	}
	calling, called := w.adapter(sender, "alpha-1", caller.Habits{T38: true}), w.adapter(receiver, c.node, c.calleeHabits)
	ctx, cancel := context.WithTimeout(w.ctx, waitTimeout)
	defer cancel()
	var callee errgroup.Group
	callee.Go(func() (err error) {
		to, err = called.Ringing(ctx)
		if err != nil {
			return err
		}
		return to.Answer(ctx)
	})
	from, err := calling.Call(ctx, dial)
	w.must(err)
	w.must(callee.Wait())
	w.openNATs(from, to)
	return from, to
}

// openNATs sends silence until each call receives audio.
func (w *world) openNATs(calls ...*caller.Call) {
	w.Helper()
	for _, c := range calls {
		voice := caller.NewVoice([]byte{0xff})
		w.until("audio passes a NAT", func() bool {
			_, err := c.Media().WriteToUDPAddrPort(voice.Next(nil, 0), c.Remote())
			w.must(err, c.Media().SetReadDeadline(time.Now().Add(20*time.Millisecond)))
			_, err = c.Media().Read(make([]byte, 2048))
			return err == nil
		})
		w.must(c.Media().SetReadDeadline(time.Time{}))
	}
}

func (w *world) adapter(user, at string, habits caller.Habits) (line *caller.Line) {
	w.Helper()
	options, err := w.PhoneOptions(w.ctx, lab.Public, endpoint.NAT)
	w.must(err)
	options.Habits = habits
	phone, err := caller.Open(options)
	w.must(err)
	w.Cleanup(func() { phone.Close() })
	w.until(user+" has registered", func() bool {
		line, err = phone.Register(w.ctx, caller.Account{Server: w.process(at).SIP(endpoint.NAT), User: user, Password: password, Apart: true})
		return err == nil
	})
	return line
}
