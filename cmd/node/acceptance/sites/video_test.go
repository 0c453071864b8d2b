package sites

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/frontdoor"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// meet has a browser at a site join by the first of some nodes that runs, and turn its camera on.
func (w *world) meet(name string, camera browser.Colour, site string, nodes ...string) *browser.Browser {
	w.Helper()
	there, err := w.Callers(site)
	w.must(err)
	var urls []string
	for _, n := range nodes {
		urls = append(urls, w.process(n).URL())
	}
	door, _ := frontdoor.Open(w.T, there, urls...)
	b := browser.SpeakingIn(w.T, there, tone.Caller(w.callers))
	w.callers++
	w.stays++
	link := strings.TrimSpace(w.do(nodes[0], "rooms", "link", "Room "+code, "--name", name))
	b.Open(strings.Replace(link, urls[0], "http://"+door, 1))
	b.Listen()
	b.Film(camera, 360)
	b.Click("main", "Join")
	b.Toggle("camera")
	return b
}

func newMeetingWorld(t *testing.T, nodes ...int) *world {
	t.Helper()
	w := newWorld(t, nodes...)
	w.do("alpha-1", "rules", "add", "digest", "--position", "5", "--transport", "ws")
	return w
}

// impairMedia changes both directions between two sites.
func (w *world) impairMedia(a, b string, i wan.Impairment) {
	w.Helper()
	link := wan.Link{From: a, To: b}
	i.Delay = 20 * time.Millisecond
	w.must(w.WAN().Impair(link, "rtp", i), w.WAN().Impair(link.Reverse(), "rtp", i))
}

// watch logs what a browser receives in some seconds, for the table in BENCHMARKS.md.
func (w *world) watch(what string, b *browser.Browser, c browser.Colour) {
	w.Helper()
	const period = 15 * time.Second
	fields := [][2]string{{"video", "framesDecoded"}, {"video", "keyFramesDecoded"}, {"video", "bytesReceived"},
		{"audio", "packetsReceived"}, {"audio", "packetsLost"}}
	var before []float64
	for _, f := range fields {
		before = append(before, b.Statistic(f[0], f[1]))
	}
	b.Freeze(c)
	w.pass(period)
	text := fmt.Sprintf("measured: %s, in %v: longest freeze %v", what, period, b.Freeze(c))
	for i, f := range fields {
		text += fmt.Sprintf(", %s %s %.0f", f[0], f[1], b.Statistic(f[0], f[1])-before[i])
	}
	w.Log(text)
}

// Ann and Ben are at two sites. Cy has a line of its own to Ben's site, which loses packets, and then is slow.
func TestVideoOnBadNetworks(t *testing.T) {
	testenv.Long(t)
	w := newMeetingWorld(t, 1, 1)
	const home = "db" // a place without nodes
	ann, ben := w.meet("Ann", browser.Red, "alpha", "alpha-1"), w.meet("Ben", browser.Green, "beta", "beta-1")
	cy := w.meet("Cy", browser.Blue, home, "beta-1")
	together := func() {
		t.Helper()
		ann.Sees(browser.Green, browser.Blue)
		ben.Sees(browser.Red, browser.Blue)
		cy.Sees(browser.Red, browser.Green)
	}
	together()
	cy.SeesAs(browser.Red, "Ann", 360, 360)
	w.watch("a good network", cy, browser.Red)

	w.impairMedia("alpha", "beta", wan.Impairment{Loss: 0.05})
	w.impairMedia(home, "beta", wan.Impairment{Loss: 0.05})
	w.watch("5 % loss on both hops", cy, browser.Red)
	together()
	if w.metrics("alpha-1")["conclave_video_retransmissions_total"] == 0 || cy.Statistic("video", "retransmittedPacketsReceived") == 0 {
		t.Error("a hop has repaired nothing")
	}

	w.impairMedia("alpha", "beta", wan.Impairment{})
	w.impairMedia(home, "beta", wan.Impairment{Rate: 300_000})
	cy.Evaluate(`document.querySelector('[data-name^=Ann] .pin').click()`)
	cy.SeesAs(browser.Red, "Ann", 180, 180)
	ben.SeesAs(browser.Blue, "Cy", 180, 180)
	w.watch("beside a receiver with 300 kbit/s", ben, browser.Red)
	w.watch("a receiver with 300 kbit/s", cy, browser.Red)
	ben.SeesAs(browser.Red, "Ann", 360, 360)
	cy.Hears(tone.Caller(0))

	w.impairMedia(home, "beta", wan.Impairment{})
	cy.SeesAs(browser.Red, "Ann", 360, 360)
	together()
}

// The node that has Ann and the focus dies, and later the sites are cut off from each other.
func TestVideoThroughAKillAndACut(t *testing.T) {
	testenv.Long(t)
	w := newMeetingWorld(t, 3, 2)
	w.do("alpha-1", "rooms", "edit", "Room "+code, "--after-cut", "bridge")
	audioOnly := w.call("beta-1")
	focus := w.theOne("beta-1").Focus.Node
	survivors := w.nodesOf("alpha", focus)
	ann := w.meet("Ann", browser.Red, "alpha", focus, survivors[0])
	ben, cy := w.meet("Ben", browser.Green, "beta", "beta-1"), w.meet("Cy", browser.Blue, "beta", "beta-2")
	together := func() {
		t.Helper()
		ann.Sees(browser.Green, browser.Blue)
		ben.Sees(browser.Red, browser.Blue)
		cy.Sees(browser.Red, browser.Green)
	}
	together()
	w.took("before: the longest freeze", max(ann.Freeze(browser.Green), ben.Freeze(browser.Red), ben.Freeze(browser.Blue)))

	w.process(focus).Kill()
	together()
	w.took("node killed: its caller sees nothing for", ann.Freeze(browser.Green))
	w.took("node killed: its caller is not seen for", ben.Freeze(browser.Red))
	w.took("node killed: the longest freeze between callers of other nodes", ben.Freeze(browser.Blue))

	w.cut("alpha", "beta")
	w.wantKinds("main at alpha", "local at beta")
	w.pass(16 * time.Second) // until the nodes have forgotten the main conference
	ann.Sees()
	ben.Sees(browser.Blue)
	cy.Sees(browser.Green)
	w.took("home site cut off: the longest freeze at the other site", ben.Freeze(browser.Blue))

	w.heal("alpha", "beta")
	together()
	w.goesOn(audioOnly)
}
