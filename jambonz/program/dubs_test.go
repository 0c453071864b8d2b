package program

import "testing"

func TestDub(t *testing.T) {
	dub := func(action, track, more string) string {
		return `{"verb": "dub", "action": "` + action + `", "track": "` + track + `"` + more + `},`
	}
	pause := `{"verb": "pause", "length": 3}`
	run(t, map[string]scenario{
		"the sounds of a track play in order, and a new one ends a loop": {
			verbs: "[" + dub("addTrack", "a", `, "say": "one", "gain": -1`) + dub("sayOnTrack", "a", `, "say": "two", "gain": -2, "loop": true`) +
				pause + "," + dub("sayOnTrack", "a", `, "say": {"text": "three"}, "gain": "-3dB"`) + pause + "]",
			want: `
				0s answer
				0s overlay at -1
				1s overlay at -2
				3s stop overlay at -2
				3s overlay at -3
				6s end program`,
		},
		"only a loop starts again after a failover": {
			verbs: "[" + dub("sayOnTrack", "a", `, "say": "one", "gain": -1`) + dub("sayOnTrack", "b", `, "say": "two", "gain": -2, "loop": true`) +
				pause + "," + dub("silenceTrack", "b", "") + pause + "]",
			during: failsOver(0.5), concurrent: true,
			want: `
				0s answer
				0s overlay at -1
				0s overlay at -2
				0.5s failover
				0.5s overlay at -2
				3.5s stop overlay at -2
				6.5s end program`,
		},
	})
}
