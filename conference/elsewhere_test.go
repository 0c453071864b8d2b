package conference

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/store"
)

// halls are nodes of a cluster, which reach one another.
type halls struct {
	*testing.T
	all  map[store.Place]*hall
	mute map[string]func() // stops the audio from a node
}

// newHalls makes nodes of site "a" by their names.
func newHalls(t *testing.T, names ...string) *halls { return newHallsWith(t, nil, names...) }

func newHallsWith(t *testing.T, change func(*Config, *Spec), names ...string) *halls {
	hs := &halls{T: t, all: map[store.Place]*hall{}, mute: map[string]func(){}}
	hubs := map[string]*link.Hub{}
	for _, name := range names {
		at := store.Place{Site: "a", Node: name}
		hs.all[at] = newHall(t, func(c *Config, r *Spec) {
			conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
			if err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			hub := link.NewHub(link.Config{Conn: conn, Address: conn.LocalAddr().(*net.UDPAddr).AddrPort(), Logger: hclog.NewNullLogger(),
				SameSite: func(string) bool { return true }, Now: func() time.Duration { return time.Since(began) },
				Greet: func(_ context.Context, node string, ours link.Terms) (link.Terms, error) {
					return hubs[node].AnswerGreeting("a/"+name, ours)
				}})
			hubs["a/"+name] = hub
			ctx, stop := context.WithCancel(context.Background())
			hs.mute[name] = stop
			done := make(chan error, 1)
			go func() { done <- hub.Run(ctx) }()
			t.Cleanup(func() {
				stop()
				if err := <-done; err != nil {
					t.Error(err)
				}
			})
			c.Place, c.Voices, r.Music = at, hub, false
			c.Notify = func(_ context.Context, node store.Place, n Update) error { return hs.all[node].host.ApplyUpdate(at, n) }
			if change != nil {
				change(c, r)
			}
		})
	}
	return hs
}

// remoteCaller is a caller of one node in a conference at another.
type remoteCaller struct {
	id     store.ParticipantID
	caller *Caller
	seat   *Seat
	port   *mixer.Port
	local  bool // its conference counts as a local one
}

// join adds a caller of one node to the conference at another.
func (hs *halls) join(id store.ParticipantID, by, focus string, epoch uint64, from *remoteCaller) *remoteCaller {
	hs.Helper()
	here, there := store.Place{Site: "a", Node: by}, store.Place{Site: "a", Node: focus}
	a := Admission{Room: hs.all[there].room, Role: store.RoleSpeaker, Participant: id, Kind: store.KindMain, Epoch: epoch}
	if a.Room.TwoParty && len(hs.all[there].host.Conferences()) == 0 {
		a.Role = store.RoleModerator // the originator
	}
	w := &remoteCaller{id: id}
	if from != nil {
		st := *<-from.caller.StateUpdates()
		st.Bridged = from.local
		a.State, a.From, w.port = &st, from.caller, from.port
	} else {
		media, err := session.Open(hs.all[here].ports, codec.Standard())
		if err != nil {
			hs.Fatal(err)
		}
		hs.Cleanup(media.Close)
		w.port = mixer.NewPort(media, nil)
	}
	var err error
	if here != there {
		if w.caller, err = hs.all[here].host.Attend(a, there, func(k Command) error { return w.seat.Conference().Do(k) }); err != nil {
			hs.Fatal(err)
		}
		w.caller.Attach(w.port, nil)
		a.Mixer, a.From = here, nil
	}
	if w.seat, err = hs.all[there].host.Admit(hs.Context(), a); err != nil {
		hs.Fatal(err)
	}
	port := w.port
	if here != there {
		port = nil
	}
	if err := w.seat.Enter(port, nil); err != nil {
		hs.Fatal(err)
	}
	if here == there {
		w.caller = w.seat.Caller
	}
	return w
}

// knows waits until the roster at a caller's node meets a condition.
func (w *remoteCaller) knows(t *testing.T, what string, known func(r *roster.Roster) bool) {
	t.Helper()
	b := w.caller.branch
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(time.Millisecond) {
		b.mu.Lock()
		yes := known(w.caller.view.roster)
		b.mu.Unlock()
		if yes {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s: its node never knows that %s", w.id, what)
		}
	}
}

// mode returns the caller's mode in its node's mixer.
func (w *remoteCaller) mode() mixer.Mode {
	w.caller.branch.mu.Lock()
	defer w.caller.branch.mu.Unlock()
	return w.caller.branch.modeOf(w.caller)
}

// hearsRemote reports whether the caller's node expects audio from another node's participant.
func (w *remoteCaller) hearsRemote(id store.ParticipantID) bool {
	w.caller.branch.mu.Lock()
	defer w.caller.branch.mu.Unlock()
	_, heard := w.caller.branch.remoteSpeakers[id]
	return heard
}

// Callers of two nodes are in one conference. Each node mixes its own, and expects the others, as long as they may speak. A
// mute is in force at once where the caller is, and then everywhere.
func TestCallersOfTwoNodes(t *testing.T) {
	hs := newHalls(t, "1", "2", "3")
	one, two, three := hs.join("p1", "1", "1", 7, nil), hs.join("p2", "2", "1", 7, nil), hs.join("p3", "3", "1", 7, nil)
	for _, w := range []*remoteCaller{two, three} {
		w.knows(t, "three are in", func(r *roster.Roster) bool { return r.Len() == 3 })
	}
	if !one.hearsRemote("p2") || !one.hearsRemote("p3") || !two.hearsRemote("p1") || !two.hearsRemote("p3") || two.hearsRemote("p2") {
		t.Error("not all are expected where others are")
	}
	if m := two.mode(); !m.Speaks || !m.Hears {
		t.Errorf("%+v", m)
	}
	two.caller.Key('*')
	two.caller.Key('6')
	if two.mode().Speaks {
		t.Error("a caller is heard that has muted itself")
	}
	three.knows(t, "it is muted", func(r *roster.Roster) bool { return r.Member("p2").Muted })
	if three.hearsRemote("p2") || one.hearsRemote("p2") {
		t.Error("a muted caller is expected elsewhere")
	}
	two.knows(t, "it is muted", func(r *roster.Roster) bool { return r.Member("p2").Muted })
	two.caller.Key('*')
	two.caller.Key('6')
	two.knows(t, "it is heard again", func(r *roster.Roster) bool { return !r.Member("p2").Muted })
	if !two.mode().Speaks {
		t.Error("it is still muted")
	}
	if err := one.seat.Conference().Do(Command{Verb: Eject, Participant: "p3", By: By{API: "test"}}); err != nil {
		t.Fatal(err)
	}
	for _, w := range []*remoteCaller{two, three} {
		w.knows(t, "one has gone", func(r *roster.Roster) bool { return r.Len() == 2 })
	}
	if m := three.mode(); m != (mixer.Mode{}) {
		t.Errorf("who is out has %+v", m)
	}
	three.caller.Detach()
}

// The focus is lost. Callers at other nodes keep hearing one another while they rejoin, one by one, at the next focus, which may be one of
// their own nodes.
func TestTheConferenceOutlivesItsFocus(t *testing.T) {
	for _, next := range []string{"2", "3"} {
		t.Run("next is "+next, func(t *testing.T) {
			hs := newHalls(t, "1", "2", "3")
			hs.join("p1", "1", "1", 7, nil)
			a, b, c := hs.join("a", "2", "1", 7, nil), hs.join("b", "2", "1", 7, nil), hs.join("c", "3", "1", 7, nil)
			for _, w := range []*remoteCaller{a, b, c} {
				w.knows(t, "four are in", func(r *roster.Roster) bool { return r.Len() == 4 })
			}
			together := a.caller.branch
			heard := func(when string) {
				t.Helper()
				if a.caller.branch != together || b.caller.branch != together {
					t.Fatalf("%s: the callers of one node are in two mixers", when)
				}
				if !a.hearsRemote("c") || !c.hearsRemote("a") || !c.hearsRemote("b") || !a.mode().Speaks || !b.mode().Speaks || !c.mode().Speaks || !c.mode().Hears {
					t.Fatalf("%s: somebody is not heard", when)
				}
			}
			heard("before")
			a2 := hs.join("a", "2", next, 8, a)
			a.caller.Detach()
			a = a2
			a.knows(t, "it is there", func(r *roster.Roster) bool { return r.Len() == 1 })
			heard("when the first is there")
			c2 := hs.join("c", "3", next, 8, c)
			c.caller.Detach()
			c = c2
			b2 := hs.join("b", "2", next, 8, b)
			b.caller.Detach()
			b = b2
			for _, w := range []*remoteCaller{a, b, c} {
				w.knows(t, "all are there", func(r *roster.Roster) bool { return r.Len() == 3 })
			}
			heard("when all are there")
		})
	}
}

// After a short partition the main conference still has its callers' seats. A caller who has muted itself meanwhile is never heard while
// it rejoins.
func TestMuteOutlastsAShortCut(t *testing.T) {
	hs := newHalls(t, "home", "2")
	hs.join("p1", "home", "home", 7, nil)
	both := []*remoteCaller{hs.join("a", "2", "home", 7, nil), hs.join("b", "2", "home", 7, nil)}
	both[1].knows(t, "three are in", func(r *roster.Roster) bool { return r.Len() == 3 })
	for i, w := range both {
		both[i] = hs.join(w.id, "2", "2", 8, w)
		both[i].local = true
		w.caller.Detach()
	}
	muted := both[1]
	muted.caller.Key('*')
	muted.caller.Key('6')
	first := hs.join("a", "2", "home", 7, both[0])
	hs.join("p2", "home", "home", 7, nil)
	first.knows(t, "the seats were kept", func(r *roster.Roster) bool { return r.Len() == 4 })
	if muted.mode().Speaks {
		t.Error("it is heard as soon as another is back")
	}
	muted = hs.join("b", "2", "home", 7, muted)
	if muted.mode().Speaks {
		t.Error("it is heard when it is back")
	}
	muted.knows(t, "it is muted", func(r *roster.Roster) bool { return r.Member("b").Muted })
	muted.caller.Key('*')
	muted.caller.Key('6')
	muted.knows(t, "it may speak", func(r *roster.Roster) bool { return !r.Member("b").Muted })
	if !muted.mode().Speaks {
		t.Error("it cannot take its mute back")
	}
}

func TestRemoteFocusOfABridgeGetsAudioOnceAskedForSpeakers(t *testing.T) {
	hs := newHallsWith(t, func(_ *Config, r *Spec) { r.TwoParty, r.AppControlled = true, true }, "1", "2")
	one, _ := hs.join("p1", "2", "1", 7, nil), hs.join("p2", "2", "1", 7, nil)
	b := one.caller.branch
	one.knows(t, "it may forward", func(r *roster.Roster) bool { return r.Len() == 2 && b.selfContained() })
	one.seat.Conference().Speakers()
	one.knows(t, "it must mix", func(*roster.Roster) bool { return !b.selfContained() })
}

// returnsToKeptSeat takes a caller of node 2, in a breakout room, through a partition that the focus has not noticed.
func returnsToKeptSeat(t *testing.T, hs *halls, meanwhile func()) (back *remoteCaller, main *Conference) {
	main = hs.join("first", "home", "home", 7, nil).seat.Conference()
	w := hs.join("a", "2", "home", 7, nil)
	if err := main.Do(Command{Verb: OpenBreakout, Breakout: roster.BreakoutPlan{Groups: 1, Distribute: true}, By: By{API: "test"}}); err != nil {
		t.Fatal(err)
	}
	w.knows(t, "it is in a room", func(r *roster.Roster) bool { return r.PresentIn(1) == 2 })
	local := hs.join("a", "2", "2", 8, w)
	local.local = true
	w.caller.Detach()
	meanwhile()
	return hs.join("a", "2", "home", 7, local), main
}

// The return changes nothing in the roster, so no event tells the node about it.
func TestNodeGetsTheRosterWhenItsCallerReturnsToAKeptSeat(t *testing.T) {
	back, _ := returnsToKeptSeat(t, newHalls(t, "home", "2"), func() {})
	back.knows(t, "both are in", func(r *roster.Roster) bool { return r.Len() == 2 })
}

// newLossyHalls has the nodes "home" and "2", between which roster updates are lost while the flag is set.
func newLossyHalls(t *testing.T, lost *atomic.Bool) *halls {
	return newHallsWith(t, func(c *Config, _ *Spec) {
		tell := c.Notify
		c.Notify = func(ctx context.Context, node store.Place, n Update) error {
			if lost.Load() {
				return ErrNoSuch
			}
			return tell(ctx, node, n)
		}
	}, "home", "2")
}

// The caller's own key explains why the first roster lacks the mute that it has brought.
func TestCallerUnmutesBeforeItsNodeHasTheMainRoster(t *testing.T) {
	var lost atomic.Bool
	hs := newLossyHalls(t, &lost)
	first, w := hs.join("first", "home", "home", 7, nil), hs.join("a", "2", "2", 8, nil)
	w.local = true
	toggle := func() {
		w.caller.Key('*')
		w.caller.Key('6')
	}
	toggle()
	w.knows(t, "it is muted", func(r *roster.Roster) bool { return r.Member("a").Muted })
	lost.Store(true)
	w = hs.join("a", "2", "home", 7, w)
	for _, muted := range []bool{false, true, false} {
		toggle()
		first.knows(t, "the key toggles", func(r *roster.Roster) bool { return r.Member("a").Muted == muted })
	}
	lost.Store(false)
	hs.join("third", "home", "home", 7, nil)
	w.knows(t, "all are in", func(r *roster.Roster) bool {
		hs.all[first.seat.Conference().row.Focus].clock.Advance(notifyRetryPause)
		return r.Len() == 3
	})
	if !w.mode().Speaks {
		t.Error("it is not heard")
	}
}

// The first roster that the node gets may already differ from what the caller has brought, as if the focus had yet to learn that.
func TestReturningCallerIsNotSilencedForEver(t *testing.T) {
	var lost atomic.Bool
	hs := newLossyHalls(t, &lost)
	back, main := returnsToKeptSeat(t, hs, func() { lost.Store(true) })
	if err := main.Do(Command{Verb: CloseBreakout, By: By{API: "test"}}); err != nil {
		t.Fatal(err)
	}
	lost.Store(false)
	hs.join("third", "home", "home", 7, nil)
	back.knows(t, "the rooms are closed", func(r *roster.Roster) bool {
		hs.all[main.row.Focus].clock.Advance(notifyRetryPause) // the sender of a lost update may begin its pause at any time
		return r.PresentIn(0) == 3
	})
	node := hs.all[store.Place{Site: "a", Node: "2"}]
	node.clock.Advance(oldViewLifetime)
	node.host.tidy()
	if !back.mode().Speaks {
		t.Error("it is not heard")
	}
}
