package journal

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/revision"
)

// Conferences begin and end while the store fails at random, before and after writing, and the node keeps restarting. Everything arrives
// once.
func TestEverythingArrivesOnce(t *testing.T) {
	w := newWorld(t)
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	w.gate.chance, w.gate.short = rand.New(rand.NewPCG(seed, 0)), true
	ctx := t.Context()
	const lives, conferences, stays = 6, 4, 5
	for life := range lives {
		w.set(life%2 == 1) // every second run is without the store
		w.run()
		w.must(w.journal.StartRun(ctx, store.NodeRun{Place: store.Place{Node: "n"}, Incarnation: int64(life), StartedAt: t0}))
		for range conferences {
			c := w.conference(uint64(1 + life))
			w.must(w.journal.OpenConference(ctx, c))
			for i := range stays {
				p, x := w.stay(c)
				w.must(w.journal.RecordStay(ctx, p, money.Unit/2, 0))
				w.must(w.journal.AppendConferenceEvents(ctx, []store.ConferenceEvent{{ConferenceID: c.ID, Seq: int64(i + 1), At: t0, Kind: "joined"}}))
				if _, err := w.journal.SettleStay(ctx, x); err != nil {
					t.Fatal(err)
				}
			}
			w.must(w.journal.CloseConference(ctx, c.ID, t0.Add(time.Hour), "empty"))
			call := store.Call{ID: store.NewCallID(), StartedAt: t0}
			w.must(w.journal.PutCall(ctx, call))
			call.EndedAt = t0.Add(time.Minute)
			w.must(w.journal.PutCall(ctx, call))
			w.must(w.journal.AppendCallSteps(ctx, []store.CallStep{{CallID: call.ID, Seq: 1, At: t0, Step: "end"}}))
			w.must(w.journal.Heartbeat(ctx, "n", int64(life), t0.Add(time.Minute)))
			w.must(w.journal.PutTrailEntry(ctx, store.TrailEntry{ID: store.NewTrailID(), At: t0, Operation: "end-conference"}))
		}
		w.stop()
		w.open()
	}
	w.set(false)
	w.run()
	w.until(w.empty)
	if n := w.xdrs(); n != lives*conferences*stays {
		t.Errorf("%d records of %d stays", n, lives*conferences*stays)
	}
	all, err := w.Store.ListConferences(ctx, store.Scope{}, "", true, store.Page{Limit: 1000})
	if err != nil || len(all) != lives*conferences {
		t.Errorf("%d conferences, %v", len(all), err)
	}
	for _, c := range all {
		events, err := w.Store.ConferenceEvents(ctx, store.Scope{}, c.ID, time.Time{})
		if err != nil || len(events) != stays || c.EndReason != "empty" {
			t.Errorf("%+v, %d events, %v", c, len(events), err)
		}
	}
	calls, _, err := w.Store.SearchCalls(ctx, store.Scope{}, store.CallFilter{}, store.Page{Limit: 1000})
	if err != nil || len(calls) != lives*conferences || calls[0].EndedAt.IsZero() {
		t.Errorf("%d calls, %v", len(calls), err)
	}
	trail, err := w.Store.ListTrail(ctx, store.Scope{}, store.TrailFilter{}, store.Page{Limit: 1000})
	if err != nil || len(trail) != lives*conferences {
		t.Errorf("%d entries of the audit trail, %v", len(trail), err)
	}
	if s := w.journal.Stats(); s.DeadLetters != 0 || !s.Oldest.IsZero() {
		t.Errorf("%+v", s)
	}
	w.must(w.journal.Drained(ctx))
}

// A stay in a conference that another node hosts may arrive first. It waits, and does
// not keep others back.
func TestStayBeforeItsConference(t *testing.T) {
	w := newWorld(t)
	ctx := t.Context()
	c := w.conference(1)
	p, x := w.stay(c)
	w.must(w.journal.RecordStay(ctx, p, money.Unit, 0))
	_, err := w.journal.SettleStay(ctx, x)
	w.must(err)
	w.must(w.journal.PutCall(ctx, store.Call{ID: store.NewCallID(), StartedAt: t0}))
	w.run()
	w.until(func() bool { s := w.journal.Stats(); return s.Delivered == 1 && s.Failed > 3 })
	w.must(w.Store.OpenConference(ctx, c))
	w.until(w.empty)
	if n := w.xdrs(); n != 1 || w.journal.Stats().Died != 0 {
		t.Errorf("%d records, %+v", n, w.journal.Stats())
	}
}

// The focus has lost its disk, with the record of a conference opened during an outage. A node with a stay in it delivers both.
func TestStayOfAConferenceThatOnlyALostDiskKnew(t *testing.T) {
	w := newWorld(t)
	c := w.conference(1)
	p, x := w.stay(c)
	c.Seat(&p)
	w.must(w.journal.RecordStay(t.Context(), p, money.Unit, 0))
	_, err := w.journal.SettleStay(t.Context(), x)
	w.must(err)
	w.run()
	w.until(w.empty)
	if got, err := w.Store.Conference(t.Context(), store.Scope{}, c.ID); err != nil || !reflect.DeepEqual(got, c) {
		t.Errorf("the store has the conference %+v, %v; want %+v", got, err, c)
	}
	w.must(w.Store.OpenConference(t.Context(), c)) // it had its disk after all
	if n := w.xdrs(); n != 1 || w.journal.Stats().Died != 0 {
		t.Errorf("%d records, %+v", n, w.journal.Stats())
	}
}

// A stay may begin on this node's authority in a remote conference that the store does not know yet. This node's own conferences must be
// known.
func TestStayOfAConferenceThatIsNotKnownYet(t *testing.T) {
	w := newWorld(t)
	elsewhere := w.conference(1)
	p, _ := w.stay(elsewhere)
	if err := w.journal.BeginStay(t.Context(), p, money.Unit); err == nil || store.Answered(err) {
		t.Errorf("a conference of another node: %v", err)
	}
	w.must(w.Store.OpenConference(t.Context(), elsewhere))
	w.must(w.journal.BeginStay(t.Context(), p, money.Unit))
}

// A conference that was opened without a query and has lost to a higher epoch is stored as history, and its focus is notified.
func TestSuperseded(t *testing.T) {
	w := newWorld(t)
	ctx := t.Context()
	w.set(true)
	stale := w.conference(1)
	w.must(w.journal.OpenConference(ctx, stale))
	p, x := w.stay(stale)
	w.must(w.journal.RecordStay(ctx, p, money.Unit, 0))
	_, err := w.journal.SettleStay(ctx, x)
	w.must(err)
	winner := w.conference(2)
	w.must(w.Store.OpenConference(ctx, winner))
	w.set(false)
	w.run()
	w.until(w.empty)
	w.stop()
	if !reflect.DeepEqual(w.superseded, []store.ConferenceID{stale.ID}) {
		t.Errorf("told of %v", w.superseded)
	}
	open, err := w.Store.ListConferences(ctx, store.Scope{}, w.room.ID, false, store.Page{})
	if err != nil || len(open) != 1 || open[0].ID != winner.ID || w.xdrs() != 1 {
		t.Errorf("%+v %v", open, err)
	}
}

// A query waits until earlier records are delivered. Until then the store counts as unavailable.
func TestQueriesWaitForEarlierRecords(t *testing.T) {
	w := newWorld(t)
	ctx := t.Context()
	c := w.conference(1)
	w.must(w.journal.OpenConference(ctx, c))
	w.must(w.journal.CloseConference(ctx, c.ID, t0, "empty")) // not delivered: Run is not running
	short, cancel := context.WithTimeout(ctx, time.Millisecond)
	defer cancel()
	next := w.conference(1)
	if err := w.journal.OpenConference(short, next); err == nil || store.Answered(err) {
		t.Errorf("%v", err)
	}
	p, _ := w.stay(next)
	if err := w.journal.BeginStay(short, p, 0); err == nil || store.Answered(err) {
		t.Errorf("%v", err)
	}
	w.run()
	w.must(w.journal.OpenConference(ctx, next))
	w.until(func() bool { return w.journal.BeginStay(ctx, p, 0) == nil })
	w.until(func() bool { return w.journal.ExtendReservation(ctx, p.ID, money.Unit) == nil })
}

// Delivering earlier records does not use up a query's timeout, or the store would seem dead.
func TestQueriesHaveTheirOwnTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		told := tally{}
		told.add("room")
		b := breaker.New(breaker.DefaultConfig(), nil, clockwork.NewRealClock(), hclog.NewNullLogger())
		j := &Journal{guard: b, ahead: told}
		budget := breaker.DefaultConfig().Budget
		time.AfterFunc(budget*3/4, func() {
			j.mu.Lock()
			defer j.mu.Unlock()
			told.drop("room")
		})
		answer := func(ctx context.Context) error {
			select {
			case <-time.After(budget * 3 / 4):
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		if err := j.direct(t.Context(), "room", answer); err != nil || b.Open() {
			t.Errorf("%v; the store is taken for dead: %v", err, b.Open())
		}
	})
}

// A room's queued history does not delay reservations.
func TestHistoriesAreNotWaitedFor(t *testing.T) {
	w := newWorld(t)
	ctx := t.Context()
	c := w.conference(1)
	w.must(w.journal.OpenConference(ctx, c))
	w.must(w.journal.AppendConferenceEvents(ctx, []store.ConferenceEvent{{ConferenceID: c.ID, Seq: 1, At: t0, Kind: "joined"}})) // not delivered: Run is not running
	p, _ := w.stay(c)
	w.must(w.journal.BeginStay(ctx, p, money.Unit))
	w.must(w.journal.ExtendReservation(ctx, p.ID, 2*money.Unit))
}

// Billing learns of earlier promises at the next start.
func TestPromises(t *testing.T) {
	w := newWorld(t)
	ctx := t.Context()
	w.set(true)
	c := w.conference(1)
	w.must(w.journal.OpenConference(ctx, c))
	open, _ := w.stay(c)
	ended, x := w.stay(c)
	w.must(w.journal.RecordStay(ctx, open, money.Unit, 0))
	w.must(w.journal.RecordStay(ctx, open, 3*money.Unit, 0))
	w.must(w.journal.RecordStay(ctx, ended, 5*money.Unit, 0))
	_, err := w.journal.SettleStay(ctx, x)
	w.must(err)
	w.stop()
	w.open()
	got := map[store.ParticipantID]Promise{}
	for _, p := range w.journal.Promises() {
		got[p.Participant.ID] = p
	}
	if !reflect.DeepEqual(got, map[store.ParticipantID]Promise{
		open.ID:  {Participant: open, Total: 3 * money.Unit},
		ended.ID: {Participant: ended, Total: 5 * money.Unit, Settled: true, Cost: money.Unit},
	}) {
		t.Errorf("%+v", got)
	}
	if got[open.ID].Owed() != 3*money.Unit || got[ended.ID].Owed() != money.Unit {
		t.Errorf("owed: %s and %s", got[open.ID].Owed(), got[ended.ID].Owed())
	}
}

// Each kind of record survives a round trip.
func TestRecordsAreReadBack(t *testing.T) {
	w := newWorld(t)
	c := w.conference(7)
	p, x := w.stay(c)
	p.Rate = store.Rate{TariffID: "t", Service: store.ServiceConferencing, Price: store.Price{PerMinute: 3, First: time.Minute, Next: time.Second}}
	quality := x
	quality.Quality = json.RawMessage(`{"loss":0.5}`)
	bodies := []body{
		&conferenceOpened{c}, &conferenceClosed{ID: c.ID, At: t0, Reason: "empty"},
		&conferenceEvents{[]store.ConferenceEvent{{ConferenceID: c.ID, Seq: 1, At: t0, Kind: "x", Detail: json.RawMessage(`{"a":1}`)}, {ConferenceID: c.ID, Seq: 2, At: t0, Kind: "y"}}},
		&roleChanged{ID: p.ID, Role: store.RoleModerator, Owner: true},
		&participantMoved{ID: p.ID, To: c.ID, Focus: store.Place{Site: "b", Node: "n"}, Epoch: 7, Opened: &c},
		&callPut{store.Call{ID: "c", StartedAt: t0, SIPStatus: 200}},
		&callSteps{[]store.CallStep{{CallID: "c", Seq: 1, At: t0, Step: "s", Outcome: "ok", Detail: "\u2028<&>"}}},
		&stayRecorded{p, money.Unit, 1}, &stayTaken{p, money.Unit}, &staySettled{x}, &staySettled{quality}, &stayRefused{p}, &stayDiscarded{x},
		&runStarted{store.NodeRun{Place: store.Place{Site: "a", Node: "n"}, Incarnation: 1 << 60, StartedAt: t0}}, &runBeat{"n", 1, t0, time.Minute}, &runStopped{"n", 1, t0},
		&recordingPut{store.Recording{ID: "r", Format: store.FormatOgg, Tracks: true, StartedAt: t0, StartedBy: "api:desk"}},
		&segmentPut{store.RecordingSegment{ID: "s", RecordingID: "r", Number: 2, Path: "a/b", StartedAt: t0, GapTime: time.Second, Tracks: []store.ParticipantID{"p"}}},
		&lineSpoken{store.Transcript{ID: "t", StartedAt: t0}, store.TranscriptLine{ID: "1", StartedAt: t0, EndedAt: t0, Text: "<ü>"}},
		&trailEntered{store.TrailEntry{ID: "t", At: t0, By: store.Author{Name: "alice"}, Operation: "edit-room", Fields: []store.FieldChange{{Name: "music", Old: "true"}, {Name: "hostCode", Secret: true}}}},
		&entryPosted{store.LedgerEntry{ID: "e", AccountID: "a", At: t0, Kind: store.EntryRefund, Amount: -1, Author: "alice"}},
		&reservationRaised{p.ID, money.Unit, new(money.Amount(0))}, &watermarked{7},
		&exportBatched{Number: 2, Places: map[store.ParticipantID]int64{"p": 1 << 60}}, &accountCreated{Account: w.account},
		&revised{Revision: revision.Revision{Header: revision.Header{ID: "r", Number: 1 << 60, At: t0, Author: "alice"}, Rows: []byte{0, 255}}},
		&replayOrdered{Holds: []Hold{{"h", "alice", t0}}, Released: []string{"g"}, LeftOut: []revision.Header{{ID: "r", At: t0}}},
	}
	seen := map[string]bool{}
	for _, b := range bodies {
		text, err := encode("key", t0, b)
		w.must(err)
		r, err := decode(text)
		if err != nil || !reflect.DeepEqual(r.body, b) || r.Key != "key" || !r.At.Equal(t0) {
			t.Errorf("%s: %+v, %v", text, r.body, err)
		}
		seen[r.Kind] = true
	}
	if len(seen) != len(kinds) {
		t.Errorf("%d of %d kinds are tested", len(seen), len(kinds))
	}
}

// The store opens a conference, but the caller times out before the response. The journal keeps tracking it, so that its end is delivered
// too.
func TestConferenceWhoseOpenerGaveUp(t *testing.T) {
	w := newWorld(t)
	w.run()
	ctx, cancel := context.WithCancel(t.Context())
	w.gate.opened = cancel
	c := w.conference(1)
	w.must(w.journal.OpenConference(ctx, c))
	w.must(w.journal.CloseConference(t.Context(), c.ID, t0, "empty"))
	w.until(w.empty)
	if open, err := w.Store.ListConferences(t.Context(), store.Scope{}, "", false, store.Page{}); err != nil || len(open) != 0 || w.journal.Stats().Died != 0 {
		t.Errorf("open: %+v, %v; %+v", open, err, w.journal.Stats())
	}
}
