package sites

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/frontdoor"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// meet has a browser at a site join by the first of some nodes that runs, and turn its camera on.
func (w *world) meet(name string, camera browser.Colour, height int, site string, nodes ...string) *browser.Browser {
	w.Helper()
	return w.meetAs("guest", name, camera, height, site, nodes...)
}

func (w *world) meetAs(role, name string, camera browser.Colour, height int, site string, nodes ...string) *browser.Browser {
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
	link := strings.TrimSpace(w.do(nodes[0], "rooms", "link", "Room "+code, "--name", name, "--role", role))
	b.Open(strings.Replace(link, urls[0], "http://"+door, 1))
	b.Listen()
	b.Film(camera, height)
	b.KeepResolution()
	b.Click("main", "Join")
	b.Toggle("camera")
	return b
}

// videoPhone has a silent baresip with a camera dial in.
func (w *world) videoPhone(camera baresip.Colour, at string) *baresip.Phone {
	w.Helper()
	n := w.process(at)
	site, err := w.Site(n.Site)
	w.must(err)
	there, err := w.Callers(n.Site)
	w.must(err)
	p := baresip.Start(w.T, baresip.Options{Local: site.Callers.String(), In: there, Camera: camera, TalkTime: 8 * time.Minute})
	w.must(p.Call(w.ctx, number, n.At(lab.SIPPort).String()))
	w.must(p.HearsNone(w.ctx, 200*time.Millisecond), p.SendDigits(w.ctx, code+"#"))
	w.stays++
	return p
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

// watch logs what a browser receives in some seconds.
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
	ann, ben := w.meet("Ann", browser.Red, 360, "alpha", "alpha-1"), w.meet("Ben", browser.Green, 180, "beta", "beta-1")
	cy := w.meet("Cy", browser.Blue, 360, home, "beta-1")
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

// Three browsers, a video phone and an audio caller meet at two sites. The node that has Ann and the focus dies, and later
// the sites are cut off from each other.
func TestVideoThroughAKillAndACut(t *testing.T) {
	testenv.Long(t)
	w := newMeetingWorld(t, 3, 2)
	w.do("alpha-1", "rooms", "edit", "Room "+code, "--after-cut", "bridge")
	audioOnly := w.call("beta-1")
	focus := w.theOne("beta-1").Focus.Node
	survivors := w.nodesOf("alpha", focus)
	ann := w.meet("Ann", browser.Red, 180, "alpha", focus, survivors[0])
	ben, cy := w.meet("Ben", browser.Green, 180, "beta", "beta-1"), w.meet("Cy", browser.Blue, 180, "beta", "beta-2")
	phone := w.videoPhone(baresip.Yellow, "beta-2")
	together := func() {
		t.Helper()
		ann.Sees(browser.Green, browser.Blue, browser.Yellow)
		ben.Sees(browser.Red, browser.Blue, browser.Yellow)
		cy.Sees(browser.Red, browser.Green, browser.Yellow)
	}
	together()
	for _, b := range []*browser.Browser{ben, cy} { // so that Ann is the speaker
		b.Click("main", "Mute")
	}
	w.must(audioOnly.Press("*6"), phone.Sees(w.ctx, baresip.Red))
	w.took("before: the longest freeze", max(ann.Freeze(browser.Green), ben.Freeze(browser.Red), ben.Freeze(browser.Blue)))

	w.process(focus).Kill()
	together()
	w.took("node killed: its caller sees nothing for", ann.Freeze(browser.Green))
	w.took("node killed: its caller is not seen for", ben.Freeze(browser.Red))
	w.took("node killed: the longest freeze between callers of other nodes", ben.Freeze(browser.Blue))
	w.must(phone.Sees(w.ctx, baresip.Red))

	w.cut("alpha", "beta")
	w.wantKinds("main at alpha", "local at beta")
	w.pass(16 * time.Second) // until the nodes have forgotten the main conference
	ann.Sees()
	ben.Sees(browser.Blue, browser.Yellow)
	cy.Sees(browser.Green, browser.Yellow)
	w.took("home site cut off: the longest freeze at the other site", ben.Freeze(browser.Blue))
	cy.Click("main", "Unmute")
	w.must(phone.Sees(w.ctx, baresip.Blue), audioOnly.AwaitTone(w.ctx, int(tone.Caller(3)), steady))

	w.heal("alpha", "beta")
	together()
	w.stillConnected(audioOnly)
}
