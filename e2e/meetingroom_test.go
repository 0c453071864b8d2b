package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// chooseFor chooses from a participant's menu in the open list of people.
func chooseFor(b *browser.Browser, name, action string) {
	activate(b, `[title^="Options for `+name+`"]`)
	b.Click(fmt.Sprintf("li[contains(., %q)]", name), action)
}

// showsHands waits for a queue of raised hands, such as "1 Ben, 2 Ann".
func showsHands(b *browser.Browser, queue string) {
	b.Holds(fmt.Sprintf(`[...document.querySelectorAll('#hands li')]
		.map(row => row.firstChild.dataset.turn + ' ' + row.textContent.split(' ')[0]).join(', ') === %q`, queue))
}

// slowNetwork has the page measure a round trip of a second.
const slowNetwork = `RTCPeerConnection.prototype.getStats = async () => [{ nominated: true, currentRoundTripTime: 1 }]; 0`

// The pages are at two nodes, and the focus is a third, which dies.
func TestMeetingStateOutlivesTheFocus(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 6*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	c.call(2, "a1")
	focus, others := c.focus("a1", "a1", "a2", "a3")
	ann := joinBy(browser.Speaking(t, tone.Caller(0)), linkTo(t, ctx, c.nodes[others[0]], "Weekly", "--role", "host", "--name", "Ann"))
	ann.Click("main", "People")
	link := linkTo(t, ctx, c.nodes[others[1]], "Weekly", "--name", "Ben")
	ben := joinBy(browser.Speaking(t, tone.Caller(1)), link)
	ben.Click("main", "Raise hand")
	showsHands(ann, "1 Ben")
	ann.Click("main", "Raise hand")
	ben.Shows("Ann (browser) has raised a hand.")
	activate(ann, `[title^="Mute Ben"]`)
	ben.Shows("You have been muted.")
	chooseFor(ann, "Ben", "Make moderator")
	ann.Click("dialog", "Make moderator")
	ben.Shows("Moderation")
	ann.Evaluate(slowNetwork)
	ann.Shows("Weak connection", "weak connection")

	c.nodes[focus].Kill9()
	ben.Reload()
	ben.Click("main", "People")
	ben.Shows("Ann", "weak connection", "Moderation", "Unmute")
	showsHands(ben, "1 Ben, 2 Ann")
	ben.Hears(tone.Caller(0))
	ann.HearsNone(tone.Caller(1))
	ben.Click("main", "Unmute")
	ann.Hears(tone.Caller(1))
	ann.Click("main", "Lower")
	showsHands(ben, "1 Ann")
	ben.Click("main", "Lower all")
	ann.Shows("Raise hand")
	chooseFor(ann, "Ben", "Make guest")
	ben.Hides("Moderation")

	ben.Open("about:blank")
	ann.Shows("Connection lost", "connection lost")
	ben.Open(link)
	ben.Click("main", "Unmute")
	ann.Hides("Connection lost")
	ann.Hears(tone.Caller(1))
}

// soundingTab has the page share a tab that plays a tone.
const soundingTab = `navigator.mediaDevices.getDisplayMedia = async ({ audio }) => {
	const context = new AudioContext(), note = new OscillatorNode(context, { frequency: HZ }), output = context.createMediaStreamDestination();
	note.connect(new GainNode(context, { gain: audio ? 0.1 : 0 })).connect(output);
	note.start();
	output.stream.addTrack((await navigator.mediaDevices.getUserMedia({ video: { width: 160, frameRate: 2 } })).getTracks()[0]);
	return window.shared = output.stream;
}; 0`

func TestSoundOfASharedTab(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n, voice, tab := startNode(t, ctx), tone.Caller(1), tone.Caller(2)
	ann := joinBy(browser.Speaking(t, tone.Caller(0)), linkTo(t, ctx, n, "Demo room", "--role", "host", "--name", "Ann"))
	ben := joinBy(browser.Speaking(t, voice), linkTo(t, ctx, n, "Demo room", "--name", "Ben"))
	hearsOnlyTheTab := func() {
		t.Helper()
		ann.Shows("sharing sound")
		ann.Hears(tab)
		ann.HearsNone(voice)
	}
	ann.Click("main", "People")
	ben.Evaluate(strings.Replace(soundingTab, "HZ", fmt.Sprint(tab), 1))
	ben.Click("main", "Mute")
	ben.Click("main", "Share screen")
	hearsOnlyTheTab()
	ben.Click("main", "Unmute")
	ann.Hears(voice)
	ann.Hears(tab)

	activate(ann, `[title^="Mute Ben"]`)
	ann.HearsNone(tab)
	ben.Click("main", "Share its sound")
	hearsOnlyTheTab()
	chooseFor(ann, "Ben", "Block microphone")
	ben.Shows("The sound of your shared tab is muted.")
	ann.HearsNone(tab)
	activate(ann, `[title^="Let Ben"]`)
	ben.Hides("You can only listen.")
	ben.Click("main", "Unmute")
	ann.Hears(voice)
	ben.Click("main", "Mute")
	hearsOnlyTheTab()

	ben.Click("main", "Stop sharing")
	ben.Holds("shared.getTracks().every(track => track.readyState === 'ended')")
	ann.Shows("muted")
	ben.Click("main", "Unmute")
	ann.Hears(voice)
	ann.HearsNone(tab)
}

func TestPagesOfTiles(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 4*time.Minute)
	n := startNode(t, ctx)
	b := joinBy(browser.Speaking(t, tone.Caller(0)), linkTo(t, ctx, n, "Demo room", "--role", "host", "--name", "Ann"))
	for i := range 6 {
		dialIn(t, ctx, n, phone(t, i, baresip.Options{}), hostCode)
	}
	b.As(390, "light")
	b.Shows("7 people", "1 / 2")
	b.Holds("document.querySelectorAll('.tile').length === 6")
	activate(b, "#page-next")
	b.Reload()
	b.Shows("2 / 2")
	b.Holds("document.querySelectorAll('.tile').length === 1")
	activate(b, ".tile .pin")
	activate(b, ".large .enlarge")
	b.Holds("document.querySelectorAll('.tile').length === 1 && document.querySelector('.tile').clientWidth === innerWidth")
}

func TestToolbarInOtherBrowsers(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n, b := startNode(t, ctx), browser.Speaking(t, tone.Caller(0))
	b.OnLoad("for (const name of ['togglePopover', 'showPopover', 'hidePopover']) delete HTMLElement.prototype[name]") // Safari 16
	joinBy(b, linkTo(t, ctx, n, "Demo room", "--role", "host", "--name", "Ann"))
	b.Click("main", "Mute")
	b.Shows("Unmute")
	b.Evaluate("dispatchEvent(new KeyboardEvent('keydown', { key: 'ь', code: 'KeyM' }))")
	b.Hides("Unmute")
	for _, width := range []int64{300, 390, 600, 900} {
		b.As(width, "light")
		b.Holds("[...document.querySelectorAll('#toolbar, #toolbar .action')].every(e => e.scrollWidth <= e.clientWidth)")
		b.Shows("Invite")
	}
	b.Open(n.API() + "/console/")
	b.Click("nav[@id='tabs']", "More")
	b.Click("nav[@id='menu']", "Rooms")
	b.Shows("Demo room")
}
