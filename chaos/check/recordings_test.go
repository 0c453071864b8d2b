package check

import (
	"testing"

	"github.com/conclave-voice/conclave/chaos/history"
)

func TestARecordingIsEmptyOnlyIfItsNodeDiesAtOnce(t *testing.T) {
	for name, c := range map[string]struct {
		kind, node string
		after      float64
		failure    string
		broken     int
	}{
		"killed at once":         {"kill", "a-1", 0.5, history.NoAudio, 0},
		"killed later":           {"kill", "a-1", 2, history.NoAudio, 1},
		"a power cut loses more": {"power-cut", "a-1", 4, history.NoAudio, 0},
		"but not everything":     {"power-cut", "a-1", 6, history.NoAudio, 1},
		"another node is killed": {"kill", "a-2", 0.5, history.NoAudio, 1},
		"a stop loses nothing":   {"stop", "a-1", 0, history.NoAudio, 1},
		"the recording is gone":  {"kill", "a-1", 0.5, "not found", 1},
	} {
		r := failedOver()
		r.Tenures = []history.Tenure{{Room: "1", Kind: "main", Site: "a", Node: "a-1", From: at(45)}}
		r.Recordings[0].Failure = c.failure
		withFault(c.kind, 45+c.after, 58, c.node)(&r, nil)
		if got := newWorld(r, Budgets{}).recordings().Broken; len(got) != c.broken {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
