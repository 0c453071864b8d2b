package crowd

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/node"
)

const number = "18665552637"

var localhost = netip.MustParseAddr("127.0.0.1")

// fixture is a node with rooms, and a crowd on it.
type fixture struct {
	*testing.T
	ctx   context.Context
	node  *node.Node
	crowd *Crowd
}

func newFixture(t *testing.T) *fixture {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	f := &fixture{T: t, ctx: ctx, node: node.Start(t, node.Options{})}
	var err error
	f.crowd, err = New(Options{Log: hclog.NewNullLogger(), MediaTimeout: 5 * time.Second, Phone: onLoopback})
	f.must(err)
	t.Cleanup(func() { f.must(f.crowd.Close()) })
	f.must(f.node.WaitReady(ctx))
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// room creates a room whose guests have a role. Its moderators dial 9 before the code.
func (f *fixture) room(code, guests string) {
	f.Helper()
	body := fmt.Sprintf(`{"account": "conf1234", "name": "Room %[1]s", "guestCode": "%[1]s", "hostCode": "9%[1]s", "guestRole": %[2]q,
		"entrySound": "none", "exitSound": "none", "announceCount": false, "music": false}`, code, guests)
	request, err := http.NewRequestWithContext(f.ctx, http.MethodPost, f.node.API()+"/api/v1/rooms", strings.NewReader(body))
	f.must(err)
	request.Header.Set("Content-Type", "application/json")
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	f.must(err)
	f.must(response.Body.Close())
	if response.StatusCode != http.StatusCreated {
		f.Fatalf("make room %s: %s", code, response.Status)
	}
}

func (f *fixture) seat(code string, role history.Role) Seat {
	s := Seat{Site: "here", Node: "node", Target: netip.MustParseAddrPort(f.node.SIP()), Number: number, Code: code, Room: code, Role: role}
	if role == history.Moderator {
		s.Code = "9" + code
	}
	return s
}

// call has callers take seats, all at once.
func (f *fixture) call(seats ...Seat) []*Caller {
	f.Helper()
	callers := make([]*Caller, len(seats))
	var calls errgroup.Group
	for i, s := range seats {
		calls.Go(func() (err error) {
			callers[i], err = f.crowd.Call(f.ctx, s)
			return err
		})
	}
	f.must(calls.Wait())
	return callers
}

// steady is how long the expected state must hold.
const steady = 500 * time.Millisecond

// awaitHeard waits until each caller hears exactly whom it should, and has for a while.
func (f *fixture) awaitHeard(should func(listener, speaker history.Call) bool) {
	f.Helper()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		wrong := mismatches(f.crowd.Calls(), time.Now().Add(-steady), should)
		if wrong == "" {
			return
		}
		select {
		case <-tick.C:
		case <-f.ctx.Done():
			f.Fatalf("it is still not as it should be:\n%s", wrong)
		}
	}
}

// mismatches describes the callers wrongly heard or missed since a time.
func mismatches(calls []history.Call, since time.Time, should func(listener, speaker history.Call) bool) string {
	var wrong strings.Builder
	for _, listener := range calls {
		if !listener.Ended.IsZero() {
			continue
		}
		var heard []int
		for _, s := range listener.Hears {
			if s.To.After(since) {
				heard = append(heard, s.Who)
			}
		}
		for _, speaker := range calls {
			hears := slices.Contains(heard, speaker.ID)
			if should := speaker.Ended.IsZero() && should(listener, speaker); hears != should {
				fmt.Fprintf(&wrong, "caller %d (%s in %s) hears %d (%s in %s): %v\n", listener.ID, listener.Role, listener.Room, speaker.ID, speaker.Role, speaker.Room, hears)
			}
		}
		if slices.Contains(heard, 0) {
			fmt.Fprintf(&wrong, "caller %d hears a stranger\n", listener.ID)
		}
	}
	return wrong.String()
}

// wellHeard is the expectation for a healthy room: all but listen-only callers are heard.
func wellHeard(listener, speaker history.Call) bool {
	return listener.ID != speaker.ID && listener.Room == speaker.Room && speaker.Role != history.Listener
}

// Dozens of callers in several rooms hear exactly the expected callers, also after a mute, a hang-up and a kick. All notice when the node
// dies.
func TestEverybodyHearsWhomTheyShould(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t)
	var seats []Seat
	for n, size := range []int{2, 3, 4, 11} { // in the last one they speak by turns
		code := fmt.Sprint(81000 + n)
		f.room(code, "speaker")
		for range size {
			seats = append(seats, f.seat(code, history.Speaker))
		}
	}
	f.room("82000", "listen-only")
	seats = append(seats, f.seat("82000", history.Moderator), f.seat("82000", history.Moderator))
	for range 6 {
		seats = append(seats, f.seat("82000", history.Listener))
	}
	callers := f.call(seats...)
	f.awaitHeard(wellHeard)

	call := func(seat int) history.Call { return f.crowd.Calls()[callers[seat].ID()-1] }
	muted, gone, kicked := call(0), callers[2], call(5)
	callers[0].Mute()
	gone.HangUp()
	_, err := f.node.Command(f.ctx, "conferences", "kick", "Room "+kicked.Room, kicked.From)
	f.must(err)
	<-callers[5].Ended()
	f.awaitHeard(func(listener, speaker history.Call) bool {
		return wellHeard(listener, speaker) && speaker.ID != muted.ID
	})

	for _, c := range f.crowd.Calls() {
		end := ""
		switch c.ID {
		case gone.ID():
			end = "hung up"
		case kicked.ID:
			end = "released"
		}
		if c.End != end || c.Muted.IsZero() != (c.ID != muted.ID) || c.Ended.IsZero() != (end == "") || c.Answered.Before(c.Dialed) || c.Joined.Before(c.Answered) || c.Status != 200 || c.SIPCallID == "" {
			t.Errorf("call %+v", c)
		}
		for _, s := range c.Hears {
			if s.Who == 0 || s.Who == c.ID || !wellHeard(c, f.crowd.Calls()[s.Who-1]) {
				t.Errorf("caller %d in %s has heard %d from %v to %v", c.ID, c.Room, s.Who, s.From, s.To)
			}
		}
	}

	f.node.Kill9()
	for i, c := range callers {
		<-c.Ended()
		got := f.crowd.Calls()[c.ID()-1]
		if got.End == "hung up" || got.End == "released" {
			continue
		}
		if n := len(got.Silent); got.End != "lost" || n == 0 || got.Silent[n-1].To != got.Ended {
			t.Errorf("seat %d: the call ended %v: %s; silent: %v", i, got.Ended, got.End, got.Silent)
		}
	}
}

func onLoopback(context.Context, string, endpoint.Kind) (caller.Options, error) {
	return caller.Options{Address: localhost, Listen: func(local netip.AddrPort) (*net.UDPConn, error) {
		return net.ListenUDP("udp4", net.UDPAddrFromAddrPort(local))
	}}, nil
}
