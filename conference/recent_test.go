package conference

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// The recording node is lost. The next one continues from its buffered audio, whether its own callers or others rejoin first.
func TestRecordingHasNoGap(t *testing.T) {
	for _, first := range []string{"p2", "p3"} {
		t.Run("first comes "+first, func(t *testing.T) {
			hs := newHallsWith(t, recordingInto(t, t.TempDir(), nil), "1", "2", "3")
			hs.join("p1", "1", "1", 7, nil)
			callers := map[store.ParticipantID]*remoteCaller{"p2": hs.join("p2", "2", "1", 7, nil), "p3": hs.join("p3", "3", "1", 7, nil)}
			one := hs.all[store.Place{Site: "a", Node: "1"}].host.Conferences()[0]
			if err := one.Do(Command{Verb: Record, By: By{API: "test"}}); err != nil {
				t.Fatal(err)
			}
			for _, w := range callers {
				w.knows(t, "it is recorded", func(r *roster.Roster) bool { return r.Recording().On() })
			}
			two := hs.all[store.Place{Site: "a", Node: "2"}]
			two.ticks(50)
			hs.mute["1"]()
			line, err := two.host.config.Voices.Link("a/1")
			if err != nil {
				t.Fatal(err)
			}
			for deadline := time.Now().Add(30 * time.Second); line.Lost() < signOfLife; time.Sleep(time.Millisecond) {
				if time.Now().After(deadline) {
					t.Fatal("the node is not missed")
				}
			}
			began := two.clock.Now()
			at := map[store.ParticipantID]string{"p2": "2", "p3": "3"}
			hs.join(store.ParticipantID(first), at[store.ParticipantID(first)], "2", 8, callers[store.ParticipantID(first)])
			_, segments := two.kept()
			for deadline := time.Now().Add(30 * time.Second); len(segments) == 0 && time.Now().Before(deadline); time.Sleep(time.Millisecond) {
				_, segments = two.kept()
			}
			if len(segments) != 1 || segments[0].Number != 2 {
				t.Fatalf("%+v", segments)
			}
			// The ticks run in real time.
			if before := began.Sub(segments[0].StartedAt); before < signOfLife || before > 20*time.Second {
				t.Errorf("it begins %v before the node goes on with it", before)
			}
		})
	}
}
