package roster

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// In each case "a" has begun to transfer "b" to "c", in a bridge with two seats.
func TestTransfer(t *testing.T) {
	began := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	join := func(r *Roster, id store.ParticipantID) {
		if _, err := r.Join(began, id, store.RoleSpeaker, string(id)); err != nil {
			t.Fatal(err)
		}
		r.CompleteTransfer(began)
	}
	rejoin := func(r *Roster, id store.ParticipantID) {
		if _, err := r.Return(began, id, string(id), ParticipantState{Role: store.RoleSpeaker}); err != nil {
			t.Fatal(err)
		}
		r.CompleteTransfer(began)
	}
	hangUp := func(r *Roster, id store.ParticipantID, after time.Duration) {
		r.Leave(began.Add(after), id, store.CauseHangup, By{})
	}
	lose := func(r *Roster, id store.ParticipantID) { r.Leave(began, id, store.CauseNodeFailure, By{}) }
	vacate := func(r *Roster) {
		r.Vacate(began, "a")
		r.Vacate(began, "b")
	}
	fail := func(r *Roster) { r.FailTransfer(began, store.CauseBusy) }
	for name, c := range map[string]struct {
		does func(r *Roster)
		want string // the members an hour later, or "ended"
	}{
		"the target rings":                    {func(*Roster) {}, "ab"},
		"the target joins":                    {func(r *Roster) { join(r, "c") }, "bc"},
		"the transferor hangs up":             {func(r *Roster) { hangUp(r, "a", 0) }, "b"},
		"the target joins after that":         {func(r *Roster) { hangUp(r, "a", 0); join(r, "c") }, "bc"},
		"the target is busy after that":       {func(r *Roster) { hangUp(r, "a", 0); fail(r) }, "ended"},
		"the target is busy":                  {fail, "ab"},
		"the transferor hangs up after that":  {func(r *Roster) { fail(r); hangUp(r, "a", time.Minute) }, "ended"},
		"the transferee hangs up":             {func(r *Roster) { hangUp(r, "b", 0) }, "ended"},
		"the target hangs up":                 {func(r *Roster) { join(r, "c"); hangUp(r, "c", 0) }, "ended"},
		"the transferor fails over too late":  {func(r *Roster) { join(r, "c"); rejoin(r, "a") }, "bc"},
		"the transferee fails over":           {func(r *Roster) { lose(r, "b"); join(r, "c"); rejoin(r, "b") }, "cb"},
		"both come to a vacant bridge":        {func(r *Roster) { vacate(r); rejoin(r, "b"); rejoin(r, "a") }, "ba"},
		"the target is there before them":     {func(r *Roster) { vacate(r); join(r, "c"); rejoin(r, "b"); rejoin(r, "a") }, "cb"},
		"the transferor comes and goes first": {func(r *Roster) { vacate(r); rejoin(r, "a"); hangUp(r, "a", 0); rejoin(r, "b") }, "b"},
		"only the transferor comes and goes":  {func(r *Roster) { vacate(r); rejoin(r, "a"); hangUp(r, "a", 0) }, "ended"},
		"nobody comes to a vacant bridge":     {vacate, "ended"},
	} {
		r, _ := Start(began, Settings{Pair: true, MaxParticipants: 2})
		join(r, "a")
		join(r, "b")
		r.BeginTransfer("a")
		c.does(r)
		got := "ended"
		r.Tick(began.Add(time.Hour))
		if !r.Ended() {
			got = ""
			for _, m := range r.Members() {
				got += string(m.ID)
			}
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// The transferee is told of the failure if the transferor's phone hangs up on it, and not if the two have talked again.
func TestHangupAfterAFailedTransfer(t *testing.T) {
	began := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for after, want := range map[time.Duration]store.ReleaseCause{crossingTime / 2: store.CauseBusy, crossingTime: store.CauseHangup} {
		r, _ := Start(began, Settings{Pair: true})
		for _, id := range []store.ParticipantID{"a", "b"} {
			if _, err := r.Join(began, id, store.RoleSpeaker, string(id)); err != nil {
				t.Fatal(err)
			}
		}
		r.BeginTransfer("a")
		r.FailTransfer(began, store.CauseBusy)
		events := r.Leave(began.Add(after), "a", store.CauseHangup, By{})
		if last := events[len(events)-1]; last.Kind != Ended || last.Cause != want {
			t.Errorf("after %v: %+v, want the end by %s", after, last, want)
		}
	}
}

func TestReopenTransfer(t *testing.T) {
	began := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		by    store.ParticipantID
		after time.Duration
		want  bool
	}{{"a", crossingTime / 2, true}, {"a", crossingTime, false}, {"b", 0, false}} {
		r, _ := Start(began, Settings{Pair: true})
		for _, id := range []store.ParticipantID{"a", "b"} {
			if _, err := r.Join(began, id, store.RoleSpeaker, string(id)); err != nil {
				t.Fatal(err)
			}
		}
		r.BeginTransfer("a")
		r.FailTransfer(began, store.CauseBusy)
		now := began.Add(c.after)
		reopened := r.ReopenTransfer(now, c.by)
		r.Leave(now, c.by, store.CauseHangup, By{})
		if reopened != c.want || r.Ended() == c.want {
			t.Errorf("%+v: reopened %v, ended %v", c, reopened, r.Ended())
		}
	}
}
