package sites

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Ann's browser shares a breakout room with a video phone and an audio caller of the other site. Ben's browser stays in the main room,
// where two callers interpret. The node that has Ann and the focus dies, and later the sites are cut off from each other.
func TestBreakoutAndInterpretersAtTwoSites(t *testing.T) {
	testenv.Long(t)
	w := newMeetingWorld(t, 3, 1)
	const room = "Room " + code
	w.do("alpha-1", "rooms", "edit", room, "--after-cut", "bridge", "--interpretation", "es,fr")
	inRoom := w.call("beta-1")
	focus := w.theOne("beta-1").Focus.Node
	survivors := w.nodesOf("alpha", focus)
	conferences := func(verb string, args ...string) {
		t.Helper()
		w.do(survivors[0], append([]string{"conferences", verb, room}, args...)...)
	}
	annsTone := tone.Caller(w.callers)
	ann := w.meet("Ann", browser.Red, 180, "alpha", focus, survivors[0])
	phone := w.videoPhone(baresip.Yellow, "beta-1")
	ann.Sees(browser.Yellow)
	conferences("breakout", "1", "--distribute")

	ben := w.meet("Ben", browser.Green, 180, "beta", "beta-1")
	spanish, french := w.call(survivors[0]), w.call(survivors[1])
	w.hear(spanish, french)
	conferences("language", survivors[0], "es", "--interpreter")
	conferences("language", survivors[1], "fr", "--interpreter")
	w.until("both interpreters are appointed", func() bool {
		return strings.Count(w.do("beta-1", "conferences", "show", room, "-o", "json"), `"interpreter": true`) == 2
	})
	w.deaf([]participant{spanish, french}, []participant{spanish, french})
	ben.Click("main", "More")
	ben.Click("main", "Keypad")
	ben.Press("#9")
	w.must(spanish.Press("*6"), french.Press("*6"))

	apart := func() {
		t.Helper()
		w.deaf([]participant{inRoom, spanish, french}, []participant{inRoom, spanish, french})
		ben.HearsNone(annsTone)
		ben.HearsNone(float64(inRoom.tone))
		ben.HearsNone(float64(french.tone))
		ann.HearsNone(float64(spanish.tone))
		ben.Sees()
	}
	connected := func() {
		t.Helper()
		ann.Hears(float64(inRoom.tone))
		ann.Sees(browser.Yellow)
		ben.Hears(float64(spanish.tone))
		w.must(phone.Sees(w.ctx, baresip.Red), inRoom.AwaitTone(w.ctx, int(annsTone), steady))
		apart()
	}
	connected()
	w.process(focus).Kill()
	w.until("another node is the focus", func() bool { return w.theOne(survivors[0]).Focus.Node != focus })
	connected()

	w.cut("alpha", "beta")
	w.wantKinds("main at alpha", "local at beta")
	w.must(phone.SeesNothing(w.ctx, 2*time.Second))
	apart()
	w.heal("alpha", "beta")
	w.wantKinds("main at alpha")
	connected()

	conferences("recall")
	ben.Sees(browser.Red, browser.Yellow)
	w.heard([]participant{spanish, french}, inRoom)
}
