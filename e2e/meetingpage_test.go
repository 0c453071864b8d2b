package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// activate presses the space bar on a switch, or on a button without text.
func activate(b *browser.Browser, selector string) { b.Type(selector, " ") }

// chooseOption selects an option by its position.
func chooseOption(b *browser.Browser, id string, index int) {
	b.Holds(fmt.Sprintf("document.getElementById(%q).length > %d", id, index))
	b.Evaluate(fmt.Sprintf("Object.assign(document.getElementById(%q), { selectedIndex: %d }).dispatchEvent(new Event('change'))", id, index))
}

// recordTracks collects the tracks that the page opens. While window.refuse is set, it gets no permission.
const recordTracks = `{
	const ask = navigator.mediaDevices.getUserMedia;
	window.tracks = [];
	navigator.mediaDevices.getUserMedia = async wanted => {
		if (window.refuse) throw new DOMException('', 'NotAllowedError');
		const stream = await ask(wanted);
		tracks.push(...stream.getTracks());
		return stream;
	};
}; 0`

func TestMeetingPageDevices(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 6*time.Minute)
	n := startNode(t, ctx)
	p, b := phone(t, 0, baresip.Options{}), browser.Speaking(t, tone.Caller(1))
	dialIn(t, ctx, n, p, hostCode)
	b.Open(linkTo(t, ctx, n, "Demo room", "--name", "Ann"))
	b.Listen()
	b.Evaluate(recordTracks)
	b.Shows("Demo room", "Join by phone")
	chooseOption(b, "language", 1)
	b.Shows("Ihr Name", "Per Telefon teilnehmen")
	chooseOption(b, "language", 0)
	b.Evaluate("setInterval(() => { window.chimed ||= [523, 659, 784].some(hears) }, 20)")
	b.Click("main", "Test speaker")
	b.Holds("chimed")
	chooseOption(b, "audioinput", 1)
	b.Holds("tracks.length === 0")
	b.Click("main", "Test microphone")
	b.Holds("document.querySelector('#level').value > 0.3")
	activate(b, "#preview-camera")
	b.Holds("document.querySelector('#preview').videoWidth === 1280")
	activate(b, "#preview-camera")
	b.Holds("tracks[1].readyState === 'ended'")

	activate(b, "#preview-mute")
	b.Click("main", "Join")
	b.Hears(tone.Caller(0))
	b.Click("main", "More")
	b.Click("main", "Settings")
	chooseOption(b, "audioinput", 2)
	b.Holds("tracks[0].readyState === 'ended' && tracks[2].label !== tracks[0].label && !tracks[2].enabled")
	hearsExactly(t, ctx, p, 2)
	b.Press("m")
	hearsExactly(t, ctx, p, 2, 1)
	b.Press("k*6")
	b.Shows("Unmute")
	hearsExactly(t, ctx, p, 2)
	b.Click("main", "Leave")
	b.Holds("tracks.every(track => track.readyState === 'ended')")

	b.Evaluate("window.refuse = true")
	b.Click("main", "Join again")
	b.Shows("may not use the microphone")
	b.Click("main", "Join without a microphone")
	b.Hears(tone.Caller(0))
	b.Evaluate("window.refuse = false")
	b.Click("main", "Unmute")
	hearsExactly(t, ctx, p, 2, 1)
}

// Wrong codes before the call lock the INVITE out too.
func TestMeetingPageSharesTheLockout(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n, b := startNode(t, ctx), browser.Speaking(t, tone.Caller(1))
	page, _, _ := strings.Cut(linkTo(t, ctx, n, "Demo room"), "#")
	b.Open(page + "?lang=es#123456")
	b.Shows("Demo room")
	b.Click("main", "Probar micrófono")
	b.Type("[name=name]", "Ann")
	b.Evaluate(`Promise.all(Array.from({ length: 7 }, (_, i) => fetch(location.pathname + '/details',
		{ method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ code: '111' + i }) })))
		.then(() => document.querySelector('#join').click())`)
	b.Shows("Tras varios intentos hay que esperar.")
}

// A moderator leads a meeting with the page alone.
func TestMeetingPageModeration(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 10*time.Minute)
	n := startNode(t, ctx)
	const name, markup = "<i>Bob</i> (browser)", `<img src=x> & {name} https://example.com/a.`
	host, guest := browser.Speaking(t, tone.Caller(0)), browser.Speaking(t, tone.Caller(1))
	looksWell := appearanceCheck(t, host)
	host.Open(linkTo(t, ctx, n, "Demo room", "--role", "host", "--name", "Ann"))
	host.Listen()
	host.Click("main", "Join")
	host.Click("main", "Moderation")
	activate(host, "#switch-lobby")
	host.Holds("document.querySelector('#switch-lobby').checked")

	guest.Open(linkTo(t, ctx, n, "Demo room"))
	guest.Listen()
	guest.Type("[name=name]", "<i>Bob</i>\r")
	guest.Shows("You are in the lobby.")
	host.Shows(name + " wants to join.")
	host.Click("main", "View")
	looksWell("lobby")
	host.Click("main", "Deny")
	guest.Shows("The moderator has not let you in.")
	host.Hides("Admit")
	guest.Click("main", "Join again")
	host.Click("main", "Admit")
	host.Hears(tone.Caller(1))
	guest.Shows("You are in.")
	guest.Hides("Moderation")

	chooseFor(host, "<i>Bob</i>", "Block microphone")
	guest.Shows("You can only listen.")
	host.HearsNone(tone.Caller(1))
	activate(host, `[title="Let `+name+` speak"]`)
	host.Hears(tone.Caller(1))

	writeChat(guest, markup+"\r")
	host.Holds("document.querySelector('#show-chat .symbol').dataset.badge === '1'")
	writeChat(host, "Good morning\r")
	guest.Shows("Good morning")
	host.Shows(markup, "Good morning")
	host.Holds("!document.querySelector('#room :is(img, i)') && document.querySelector('#messages a').href === 'https://example.com/a'")
	looksWell("chat")

	host.Click("main", "Moderation")
	host.Type("#call-number", "nobody\r")
	host.Shows("That is not a phone number.")
	host.Type("#call-number", "+49 89 1234560\r")
	guest.Shows("3 people")
	for _, verb := range []string{"mute-all", "record", "lock"} {
		activate(host, "#switch-"+verb)
	}
	guest.Shows("You can only listen.", "Recording", "Locked")
	looksWell("moderation")

	host.Click("main", "People")
	chooseFor(host, "<i>Bob</i>", "Remove from the conference")
	host.Click("dialog", "Remove")
	guest.Shows("The moderator has removed you")
	guest.Click("main", "Join again")
	guest.Shows("only if a moderator allows it")
	looksWell("bans")
	activate(host, "#bans button")
	host.Holds("document.querySelector('#bans-section').hidden")
	guest.Click("main", "Join again")
	guest.Shows("The conference is locked")
	host.Click("main", "Moderation")
	host.Click("main", "End the conference")
	host.Click("dialog", "End")
	host.Shows("The conference has ended.")
}

// Firefox, with its default ICE settings, talks through a node that listens on loopback only.
func TestFirefoxJoinsOnLoopback(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 6*time.Minute)
	f := browser.StartFirefox(t, tone.Caller(1))
	n, p := startNode(t, ctx), phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, p, hostCode)
	f.Open(linkTo(t, ctx, n, "Demo room", "--name", "Ann"))
	f.Listen()
	f.Click("#join")
	f.Shows("You are in.")
	must(t, p.Hears(ctx, tone.Caller(1), time.Second))
	f.HearsSound()
	for _, button := range []string{"#more", "#show-keypad", "#keys :nth-child(10)", "#keys :nth-child(6)"} { // *6
		f.Click(button)
	}
	f.Shows("Unmute")
	hearsExactly(t, ctx, p, 2)
	f.Click("#leave")
	joined(t, ctx, n, 1)
}

// The layout follows a shared screen and the user's choices, and a playing video keeps its element.
func TestMeetingPageTiles(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 10*time.Minute)
	n := startNode(t, ctx)
	join := func(name string) *browser.Browser {
		b := browser.Speaking(t, tone.Caller(1))
		b.Open(linkTo(t, ctx, n, "Demo room", "--name", name))
		b.Evaluate(`{ // small pictures spare the processor
			const devices = navigator.mediaDevices, ask = devices.getUserMedia.bind(devices);
			devices.getDisplayMedia = devices.getUserMedia = c => ask(c.video ? { video: { width: 320, height: 180, frameRate: 5 } } : c);
		}; 0`)
		activate(b, "#preview-mute")
		b.Click("main", "Join")
		return b
	}
	ann, bob := join("Ann"), join("Bob")
	dialIn(t, ctx, n, baresip.Start(t, baresip.Options{Name: "+4989123456", Tone: tone.Caller(0)}), hostCode)
	looksWell := appearanceCheck(t, ann)
	const camera, screen = "[data-name^=Bob][data-kind=camera]", "[data-name^=Bob][data-kind=screen]"
	has := func(selector string) string { return fmt.Sprintf("document.querySelector(%q)", selector) }

	bob.Click("main", "Start video")
	ann.Shows("3 people")
	ann.Holds("(window.video = " + has(camera+" video") + ").videoWidth > 0")
	looksWell("grid")
	bob.Click("main", "Share screen")
	ann.Holds(has(".large"+screen+" video") + ".videoWidth > 0")
	looksWell("screen")
	activate(ann, camera+" .pin")
	ann.Holds(has(".large" + camera))
	ann.Click("main", "Grid view")
	ann.Holds("!" + has(".large"))
	bob.Click("main", "Stop sharing")
	ann.Holds("!" + has(screen))
	ann.Click("main", "Speaker view")
	ann.Holds(has(".large[data-name$='456'] .avatar svg"))
	ann.Holds("video.isConnected && !video.paused")
	bob.Click("main", "Stop video")
	ann.Holds("video.hidden")
}
