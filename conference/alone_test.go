package conference

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/store"
)

const aloneTimeout = 10 * time.Minute

// outside is the cluster and the dial-outs of a hall.
type outside struct{ partitioned, old, ringing, cancelled atomic.Bool }

func (o *outside) Partitioned() bool                          { return o.partitioned.Load() }
func (o *outside) PassesQuestions() bool                      { return !o.old.Load() }
func (o *outside) Ringing(context.Context, store.RoomID) bool { return o.ringing.Load() }
func (*outside) Alive(store.Place) bool                       { return true }
func (o *outside) Cancel(context.Context, store.RoomID)       { o.cancelled.Store(true) }

// loner is the first participant of a room with aloneTimeout. Its tests run in a synctest bubble.
type loner struct {
	guest
	outside
	t    *testing.T
	host *Host
	room Spec
}

// idleEngine ticks no mixer, so that hours pass at once.
type idleEngine struct{}

func (idleEngine) Add(engine.Ticker)    {}
func (idleEngine) Remove(engine.Ticker) {}

func withLoner(t *testing.T, room store.Room, test func(*testing.T, *loner)) {
	prompts, err := builtIn()
	if err != nil {
		t.Fatal(err)
	}
	room.ID, room.AloneTimeout = "room", aloneTimeout
	synctest.Test(t, func(t *testing.T) {
		l := &loner{t: t, room: Spec{Room: room}}
		l.host = NewHost(Config{Place: store.Place{Site: "a", Node: "n"}, Engine: idleEngine{}, Store: newMemory(), Prompts: prompts,
			Surroundings: &l.outside, Invitees: &l.outside, Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
		done := make(chan error)
		go func() { done <- l.host.Run(t.Context()) }()
		t.Cleanup(func() { l.must(<-done) })
		l.guest = l.join("first", roster.Traits{})
		test(t, l)
	})
}

func (l *loner) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *loner) join(id store.ParticipantID, traits roster.Traits) guest {
	seat, err := l.host.Admit(l.t.Context(),
		Admission{Room: l.room, Role: store.RoleSpeaker, Participant: id, Kind: store.KindMain, Traits: traits})
	l.must(err)
	l.must(seat.Enter(mixer.NewWirePort(nil), nil))
	return guest{id: id, seat: seat}
}

// after lets a time and two more ticks pass. The participant must still be in.
func (l *loner) after(d time.Duration, wantAsked bool) {
	l.t.Helper()
	time.Sleep(d + 2*housekeeping)
	synctest.Wait()
	if asked := !l.seat.Latest(roster.ParticipantState{}).AnswerBy.IsZero(); asked != wantAsked || !l.seat.isIn() {
		l.t.Fatalf("after %v: asked %v, in %v", d, asked, l.seat.isIn())
	}
}

func (l *loner) isAskedInTime() {
	l.t.Helper()
	l.after(aloneTimeout-10*time.Second, false)
	l.after(10*time.Second, true)
}

func TestAloneIsAskedAndReleased(t *testing.T) {
	withLoner(t, store.Room{}, func(t *testing.T, l *loner) {
		l.join("note-taker", roster.Traits{Program: true})
		for _, keys := range []string{"1", "*6"} {
			l.isAskedInTime()
			l.press(keys)
		}
		if !l.seat.Latest(roster.ParticipantState{}).Muted {
			t.Error("*6 has lost its meaning")
		}
		l.isAskedInTime()
		l.after(maxAnswerTime-10*time.Second, true)
		if r := l.released(t); r.Cause != store.CauseAlone {
			t.Errorf("%+v", r)
		}
	})
}

func TestAloneStartsAgainAfterADoubt(t *testing.T) {
	api := By{API: "test"}
	flag := func(b *atomic.Bool) func() { b.Store(true); return func() { b.Store(false) } }
	for name, begin := range map[string]func(*loner) (end func()){
		"partition": func(l *loner) func() { return flag(&l.partitioned) },
		"old node":  func(l *loner) func() { return flag(&l.old) },
		"lobby": func(l *loner) func() {
			l.must(l.seat.Conference().Do(Command{Verb: SetLobby, On: true, By: api}))
			return l.join("second", roster.Traits{}).seat.Cancel
		},
		"breakout room": func(l *loner) func() {
			other := l.join("second", roster.Traits{})
			l.must(l.seat.Conference().Do(Command{Verb: OpenBreakout, Breakout: roster.BreakoutPlan{Groups: 2}, By: api}))
			l.must(l.seat.Conference().Do(Command{Verb: MoveTo, Participant: other.id, Group: 1, By: api}))
			return other.seat.Cancel
		},
	} {
		t.Run(name, func(t *testing.T) {
			withLoner(t, store.Room{}, func(_ *testing.T, l *loner) {
				l.isAskedInTime()
				end := begin(l)
				l.after(0, false)
				l.after(2*aloneTimeout, false)
				end()
				l.isAskedInTime()
			})
		})
	}
}

// A site that is lost, or whose link keeps failing, must not keep a forgotten call for ever.
func TestAloneInAPartitionWithoutEnd(t *testing.T) {
	withLoner(t, store.Room{}, func(t *testing.T, l *loner) {
		l.partitioned.Store(true)
		l.after(maxPartitionTime, false)
		l.isAskedInTime()
		l.press("1")
		l.after(maxPartitionTime/2, false)
		l.partitioned.Store(false)
		l.after(aloneTimeout/2, false)
		l.partitioned.Store(true)
		l.after(maxPartitionTime/2-aloneTimeout/2-4*housekeeping, false)
		l.isAskedInTime()
		l.after(maxAnswerTime-15*time.Second, true)
		if r := l.released(t); r.Cause != store.CauseAlone {
			t.Errorf("%+v", r)
		}
	})
}

func TestAloneWhileACallRings(t *testing.T) {
	withLoner(t, store.Room{}, func(_ *testing.T, l *loner) {
		l.ringing.Store(true)
		l.after(aloneTimeout, false)
		l.ringing.Store(false)
		l.isAskedInTime()
		l.ringing.Store(true)
		l.after(maxAnswerTime, false)
	})
}

func TestAloneWithoutAConnection(t *testing.T) {
	withLoner(t, store.Room{}, func(_ *testing.T, l *loner) {
		l.isAskedInTime()
		l.must(l.seat.submit(Command{Verb: ReportStatus, Status: Status{Lost: true}}))
		l.after(maxAnswerTime, false)
		l.must(l.seat.submit(Command{Verb: ReportStatus}))
		l.after(0, true)
	})
}

func TestAloneOnHold(t *testing.T) {
	withLoner(t, store.Room{}, func(_ *testing.T, l *loner) {
		l.seat.Hold(true)
		l.after(maxBusyTime-aloneTimeout, false)
		l.isAskedInTime()
	})
}

func TestAloneWhileWaiting(t *testing.T) {
	for _, room := range []store.Room{{Moderated: true}, {Lobby: true}} {
		withLoner(t, room, func(_ *testing.T, l *loner) { l.after(2*aloneTimeout, false) })
	}
	early := schedule.Schedule{Start: "2000-01-01T00:30", Length: time.Hour, Early: time.Hour} // a bubble begins at midnight
	withLoner(t, store.Room{Schedule: early}, func(_ *testing.T, l *loner) {
		l.after(30*time.Minute, false)
		l.isAskedInTime()
	})
}
