package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/stt"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// addJury adds a moderated room that ends as soon as its last moderator hangs up.
func addJury(t *testing.T, ctx context.Context, n *node.Node, more ...string) {
	t.Helper()
	command(t, ctx, n, append([]string{"rooms", "add", "Jury", "--account", "conf1234", "--moderated", "--video=false"}, more...)...)
}

// joinBy opens a link that has a name, and joins.
func joinBy(b *browser.Browser, link string) *browser.Browser {
	b.ListenOnLoad()
	b.Open(link)
	b.Click("main", "Join")
	return b
}

// joinJury has the moderator Ann and the guest Ben join, with the tones of callers 0 and 1.
func joinJury(t *testing.T, ctx context.Context, n *node.Node) (ann, ben *browser.Browser) {
	t.Helper()
	ann = joinBy(browser.Speaking(t, tone.Caller(0)).NewTab(), linkTo(t, ctx, n, "Jury", "--role", "host", "--name", "Ann"))
	ann.Shows("You are in.")
	return ann, joinBy(browser.Speaking(t, tone.Caller(1)).NewTab(), linkTo(t, ctx, n, "Jury", "--name", "Ben"))
}

// writeChat opens the chat by its shortcut, and types. The field takes text only a moment after the page says that its user is in.
func writeChat(b *browser.Browser, keys string) {
	b.Press("c")
	b.Holds("!document.querySelector('#chat-text').readOnly")
	b.Press(keys)
}

// recordsByCaller waits for a usage record of each of some browsers, and fails if there are others.
func recordsByCaller(t *testing.T, ctx context.Context, n *node.Node, names ...string) map[string]v1.XDR {
	t.Helper()
	joined(t, ctx, n, 0)
	list := await(t, ctx, "a record of each caller", func() (list []v1.XDR, _ bool) {
		must(t, n.Read(ctx, &list, "xdrs", "list"))
		return list, len(list) >= len(names)
	})
	records := map[string]v1.XDR{}
	for _, x := range list {
		records[strings.TrimSuffix(x.Caller, " (browser)")] = x
	}
	if len(list) != len(names) || slices.ContainsFunc(names, func(name string) bool { return records[name].ID == "" }) {
		t.Fatalf("want one record each of %v: %+v", names, list)
	}
	return records
}

func TestReloadKeepsTheSeat(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startNode(t, ctx)
	addJury(t, ctx, n)
	b := joinBy(browser.Speaking(t, tone.Caller(0)), linkTo(t, ctx, n, "Jury", "--role", "host", "--name", "Ann"))
	b.Click("main", "Mute")
	b.Click("main", "Raise hand")
	b.Shows("Lower hand")
	b.Reload()
	b.Shows("You are in.", "Unmute", "Lower hand")
	b.Click("main", "Leave")
	if x := recordsByCaller(t, ctx, n, "Ann")["Ann"]; x.Cause != "hangup" {
		t.Errorf("the cause is %s", x.Cause)
	}
}

// loseOneACK drops the tab's next ACK.
const loseOneACK = `{
	const send = WebSocket.prototype.send;
	WebSocket.prototype.send = function (data) {
		if (data.startsWith('ACK ') && !sessionStorage.lostACK) sessionStorage.lostACK = 'yes';
		else send.call(this, data);
	};
}`

func TestReloadInEachState(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 6*time.Minute)
	n := startNode(t, ctx)
	addJury(t, ctx, n, "--lobby")
	ann, ben := joinJury(t, ctx, n)
	ben.Shows("You are in the lobby.")
	ben.Reload()
	ben.Shows("You are in the lobby.")
	ann.Click("main", "View")
	ann.Click("main", "Admit")
	ben.Shows("You are in.")
	writeChat(ann, "Agenda\r")
	writeChat(ben, "Question\rUnfinished")
	ben.Shows("Agenda", "Question")

	ann.Reload() // the last moderator
	ann.Hears(tone.Caller(1))
	ben.Hears(tone.Caller(0))
	ann.Click("main", "Moderation")
	activate(ann, "#switch-lock")
	ben.Shows("Locked")
	ben.OnLoad(loseOneACK)
	ben.Reload()
	ben.Holds("sessionStorage.lostACK")
	ben.Reload() // while the node waits for it
	ben.Shows("You are in.", "Locked", "2 people")
	ben.Hears(tone.Caller(0))
	ann.Hears(tone.Caller(1))
	ben.Holds("!document.querySelector('#show-chat .symbol').dataset.badge")
	ben.Holds("document.querySelector('#chat-text').value.trim() === 'Unfinished'")

	ben.Click("main", "Mute")
	ben.Reload()
	ben.Shows("You are in.", "Unmute")
	ben.Holds("(track => track.label.includes('Fake') && !track.enabled)(connections[0].getSenders()[0].track)")
	ann.HearsNone(tone.Caller(1))
	ben.Click("main", "Unmute")
	ann.Hears(tone.Caller(1))

	command(t, ctx, n, "conferences", "mute", "Jury", "Ben (browser)")
	ben.Shows("You can only listen.")
	ben.Reload()
	ben.Shows("You are in. You can only listen.")
	ben.Hears(tone.Caller(0))
	ann.HearsNone(tone.Caller(1))

	command(t, ctx, n, "conferences", "breakout", "Jury", "1", "--distribute")
	ben.Shows("Room 1")
	ben.Reload()
	ben.Shows("You are in.", "Room 1", "1 person")
	ben.HearsNone(tone.Caller(0))
	ben.Click("main", "Chat")
	ben.Shows("Agenda", "Ben (you)", "Question")
	ben.Holds("document.querySelectorAll('.message').length === 2")

	command(t, ctx, n, "conferences", "end", "Jury")
	recordsByCaller(t, ctx, n, "Ann", "Ben")
}

// The moderator's seat expires, which ends the conference. The guest's tab is closed later, and its seat is still held then.
func TestClosedTabHangsUp(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	addJury(t, ctx, n)
	ann, ben := joinJury(t, ctx, n)
	ben.Hears(tone.Caller(0))
	cyd := joinBy(browser.Speaking(t, tone.Caller(2)), linkTo(t, ctx, n, "Jury", "--name", "Cyd"))
	cyd.Hears(tone.Caller(0))
	ann.CloseTab()
	cyd.HearsNone(tone.Caller(0))
	ben.CloseTab()
	cyd.Shows("The conference has ended.")
	records := recordsByCaller(t, ctx, n, "Ann", "Ben", "Cyd")
	for name, cause := range map[string]string{"Ann": "hangup", "Ben": "ended"} {
		if x := records[name]; x.Cause != cause || records["Cyd"].EndedAt.Sub(x.EndedAt) < 10*time.Second {
			t.Errorf("%s ended at %s by %s, and the conference at %s", name, x.EndedAt, x.Cause, records["Cyd"].EndedAt)
		}
	}
}

func TestAPageThatOnlyClaimsToBeClosedPays(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	b := joinBy(browser.Speaking(t, tone.Caller(0)), linkTo(t, ctx, n, "Demo room", "--role", "host", "--name", "Ann"))
	b.Shows("You are in.")
	b.Holds("connections[0].connectionState === 'connected'")
	claimed := time.Now()
	b.Evaluate(`RTCPeerConnection.prototype.close = WebSocket.prototype.close = MediaStreamTrack.prototype.stop = () => {};
		const send = WebSocket.prototype.send;
		WebSocket.prototype.send = function (data) { if (!data.startsWith('BYE ')) send.call(this, data); };
		dispatchEvent(new Event('pagehide'))`)
	if x := recordsByCaller(t, ctx, n, "Ann")["Ann"]; x.EndedAt.Sub(claimed) < 10*time.Second {
		t.Errorf("its stay has ended %v after its report, by %s", x.EndedAt.Sub(claimed), x.Cause)
	}
}

func TestOnlyOnePageHasTheSeat(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 4*time.Minute)
	n := startNode(t, ctx)
	link := linkTo(t, ctx, n, "Demo room", "--role", "host", "--name", "Ann")
	b := joinBy(browser.Speaking(t, tone.Caller(0)), link)
	b.Shows("You are in.")
	b.Evaluate("sessionStorage.copied = 'yes'")
	duplicate := b.Duplicate()
	duplicate.Shows("You will join with your microphone on.")
	duplicate.Holds("sessionStorage.copied === 'yes' && sessionStorage.length === 1")
	duplicate.CloseTab()
	b.Shows("You are in.", "1 person")
	b.Holds("connections.filter(c => c.localDescription.sdp.includes('m=audio')).length === 1")

	b.Open("about:blank") // and back, which is no reload
	b.OnLoad(recordTracks)
	b.Evaluate("history.back()")
	b.Shows("You are in.", "Unmute")
	b.Holds("tracks.length === 0")

	b.Open("about:blank")
	recordsByCaller(t, ctx, n, "Ann")
	b.Open(link)
	b.Shows("Your previous call has ended.")
	b.Holds("tracks.length === 0")
	b.Click("main", "Join")
	b.Shows("You are in.")
}

func TestVideoAndCaptionsAfterAReload(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := node.Start(t, node.Options{Flags: flags{"--recognizer", stt.Start(t).WebSocket()}})
	must(t, n.WaitReady(ctx))
	ann := joinWithCamera(t, ctx, n, 0, "Ann", browser.Red, "--role", "host")
	ben := joinWithCamera(t, ctx, n, 1, "Ben", browser.Green)
	command(t, ctx, n, "conferences", "captions", "Demo room", "on")
	ben.Sees(browser.Red)
	ben.ListenOnLoad()
	ben.FilmOnLoad(browser.Blue, 360)
	ben.Reload()
	ben.Sees(browser.Red)
	ann.Sees(browser.Blue)
	ben.Shows("Ann (browser): "+stt.Text(0), "Ben (you): "+stt.Text(1))
	ben.Holds("document.querySelector('#captions').offsetTop >= document.querySelector('#stage').getBoundingClientRect().bottom")
}

// The node dies between the old page and the new one. Later a second node stops while the tab shows another page.
func TestReloadOutlivesTheNode(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 5*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	first := c.nodes["a2"]
	door, _ := frontDoor(t, first.API(), c.nodes["a3"].API(), c.nodes["a1"].API())
	link := strings.Replace(linkTo(t, ctx, first, "Weekly", "--name", "Ann"), first.API(), "http://"+door, 1)
	b := joinBy(browser.Speaking(t, tone.Caller(1)), link)
	b.Shows("You are in.")
	p := c.call(0, "a1")
	b.Click("main", "Raise hand")
	b.Shows("2 people", "Lower hand")
	awayDuring := func(fault func()) {
		b.Open("about:blank")
		fault()
		b.Open(link)
		b.Shows("You are in.", "2 people", "Lower hand")
		b.Click("main", "Unmute")
		b.Hears(tone.Caller(0))
		must(t, p.Hears(ctx, tone.Caller(1), time.Second))
	}
	awayDuring(first.Kill9)
	must(t, first.StartAgain())
	must(t, first.WaitReady(ctx))
	awayDuring(func() { must(t, c.nodes["a3"].Stop(ctx)) })
	b.Click("main", "Leave")
	must(t, p.Hangup(ctx))
	c.hungUp("a1", 2)
	c.balanced()
}

func TestLastModeratorHandsOver(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 4*time.Minute)
	n := startNode(t, ctx)
	addJury(t, ctx, n)
	ann, ben := joinJury(t, ctx, n)
	ann.Shows("2 people")
	ann.Click("main", "Leave")
	ann.Shows("You are the last moderator")
	appearanceCheck(t, ann)("leave")
	ann.Click("dialog[@open]", "Cancel")
	ann.Click("main", "Leave")
	ann.Click("dialog", "Hand over and leave")
	ann.Shows("You have left.")
	ben.Shows("You are in.", "1 person", "Moderation")

	cyd := joinBy(ann.NewTab(), linkTo(t, ctx, n, "Jury", "--name", "Cyd"))
	ben.Shows("2 people")
	ben.Reload()
	ben.Shows("2 people", "Moderation")
	ben.Click("main", "Leave")
	ben.Click("dialog", "Leave anyway")
	cyd.Shows("The conference has ended.")
}
