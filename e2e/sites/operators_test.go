package sites

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

// While the database is cut off from both sites, operators see a conference that another site hosts, and
// what they order is done.
func TestOperatorsWithoutTheDatabase(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, 1)
	home, remote := w.call("alpha-1"), w.call("beta-1")
	w.hear(home, remote)
	w.cut("alpha", "db")
	w.cut("beta", "db")
	cut := time.Now()
	show := func() (state v1.ConferenceState) { // what comes after the JSON says that it is from the nodes
		w.must(json.NewDecoder(strings.NewReader(w.do("beta-1", "conferences", "show", "Room "+code, "-o", "json"))).Decode(&state))
		return state
	}
	s := show()
	w.took("database cut: another site shows the conference", time.Since(cut))
	if s.FromNodes == nil || len(s.Participants) != 2 || s.Focus.Node != "alpha-1" {
		t.Errorf("%+v", s)
	}
	if media := w.do("beta-1", "conferences", "quality", "Room "+code); strings.Count(media, "PCM") != 2 {
		t.Errorf("the nodes that answered the callers do not tell how they hear: %s", media)
	}
	w.do("beta-1", "conferences", "mute", "Room "+code, "alpha-1")
	w.deaf([]participant{remote}, []participant{home})
	w.do("beta-1", "conferences", "lock", "Room "+code)
	muted := func(m v1.Member) bool { return m.Caller == "alpha-1" && m.MutedByModerator }
	if s := show(); !s.Locked || !slices.ContainsFunc(s.Participants, muted) {
		t.Errorf("%+v", s)
	}
	asked := time.Now()
	_, err := w.operator.Do(w.ctx, w.Lab, "beta-1", "conferences", "history", s.ID)
	if err == nil || !strings.Contains(err.Error(), "the database does not answer") || time.Since(asked) > 5*time.Second {
		t.Errorf("after %v: %v", time.Since(asked), err)
	}
	w.do("beta-1", "conferences", "end", "Room "+code)
	w.until("both callers are let go", func() bool {
		_, one := home.Ended()
		_, other := remote.Ended()
		return one && other
	})
}
