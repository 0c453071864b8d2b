package sites

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
)

// A site that is cut off from the room's home and from the database keeps captioning. After the heal, one transcript has both sides.
func TestCaptionsThroughACut(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorldBy(t, node.Several(t), lab.Spec{}, func(n lab.Node, c *lab.Command) {
		c.Args = append(c.Args, "--recognizer", "echo spoken at "+n.Name)
	}, 1, 1)
	const room = "Room " + code
	w.do("alpha-1", "rooms", "edit", room, "--after-cut", "bridge")
	home, remote, other := w.call("alpha-1"), w.call("beta-1"), w.call("beta-1")
	w.hear(home, remote, other)
	for _, c := range []participant{home, remote, other} {
		c.Mute(true)
	}
	w.do("beta-1", "conferences", "captions", room, "on")
	say := func(speaker participant, at string) {
		recognized := func() float64 { return w.metrics(at)["conclave_recognizer_utterances_total"] }
		before := recognized()
		speaker.Mute(false)
		w.until("the utterance has begun", func() bool { return w.metrics(at)["conclave_recognizer_sessions"] > 0 })
		speaker.Mute(true)
		w.until("it is recognized", func() bool { return recognized() > before })
	}
	spokenAt := func(at string) int {
		var list []v1.Transcript
		w.must(json.Unmarshal([]byte(w.do("alpha-1", "transcripts", "list", "--output", "json")), &list))
		if len(list) != 1 {
			return 0
		}
		return strings.Count(w.do("alpha-1", "transcripts", "download", list[0].ID), "spoken at "+at)
	}
	say(remote, "beta-1")
	w.until("the line is stored", func() bool { return spokenAt("beta-1") > 0 })
	before := spokenAt("beta-1")

	w.cut("alpha", "beta")
	w.wantKinds("main at alpha", "local at beta")
	w.cut("beta", "db")
	say(home, "alpha-1")
	say(remote, "beta-1")
	w.heal("beta", "db")
	w.heal("alpha", "beta")
	w.wantKinds("main at alpha")
	say(other, "beta-1")
	w.until("the transcript has all lines", func() bool { return spokenAt("alpha-1") > 0 && spokenAt("beta-1") >= before+2 })
	w.hangUp(home, remote, other)
}
