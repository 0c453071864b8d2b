package conference

import (
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/store"
)

func TestWhoMayWriteToWhomInPrivate(t *testing.T) {
	now, host := time.Unix(1, 0), By{Participant: "host"}
	r, _ := roster.Start(now, roster.Settings{})
	apply := func(_ []roster.Event, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	apply(r.Join(now, "host", store.RoleModerator, store.BrowserMark))
	apply(r.Join(now, "phone", store.RoleSpeaker, "+49891234567"))
	for _, id := range []store.ParticipantID{"ann", "ben", "apart"} {
		apply(r.Join(now, id, store.RoleSpeaker, store.BrowserMark))
	}
	apply(r.OpenBreakout(now, roster.BreakoutPlan{Groups: 1}, host))
	apply(r.MoveTo(now, "apart", 1, host))
	apply(r.SetLobby(now, true, host))
	apply(r.Join(now, "waiting", store.RoleSpeaker, store.BrowserMark))
	for _, try := range []struct {
		from, to store.ParticipantID
		want     error
	}{
		{"ann", "ben", nil}, {"host", "apart", nil}, {"apart", "host", nil},
		{"ann", "apart", roster.ErrNotIn}, {"ann", "", roster.ErrNotIn}, {"host", "waiting", roster.ErrNotIn},
		{"waiting", "host", ErrWaiting}, {"ann", "phone", roster.ErrUnsuitable}, {"ann", "ann", roster.ErrUnsuitable},
	} {
		var c chat
		err := c.post(r, now, Command{Verb: Signal, By: By{Participant: try.from}, Signals: []textlog.Signal{{Kind: textlog.Private, To: try.to}}})
		passed, logged := c.signals.After(now, 0, nil).Signals, c.log.After(0, textlog.MaxBytes).Messages
		if !errors.Is(err, try.want) || (len(passed) == 1) != (err == nil) || len(logged) > 0 {
			t.Errorf("%s to %q: %v, want %v; passed on %v, logged %v", try.from, try.to, err, try.want, passed, logged)
		}
	}
}
