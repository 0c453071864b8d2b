package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// lossySockets drops what a page's WebSockets send while lose.sent is set, and what they receive while lose.received is. As with TCP,
// nothing follows a loss in the same direction of a socket.
const lossySockets = `{
	window.lose = {};
	window.WebSocket = class extends WebSocket {
		constructor(...args) {
			super(...args);
			lose.socket = this;
			this.addEventListener('message', event => (this.deaf ||= lose.received) && event.stopImmediatePropagation());
		}
		send(data) { if (!(this.mute ||= lose.sent)) super.send(data); }
	};
}`

// slowAnswers makes a page apply an SDP answer as slowly as a busy computer does. The node repeats its 200 meanwhile, and gets an ACK for
// that. So the first update arrives before the page has confirmed the dialog.
const slowAnswers = `{
	const apply = RTCPeerConnection.prototype.setRemoteDescription;
	RTCPeerConnection.prototype.setRemoteDescription = async function (description) {
		await new Promise(resolve => setTimeout(resolve, 2000));
		return apply.call(this, description);
	};
}`

// hasChat waits until a page has exactly these messages.
func hasChat(b *browser.Browser, texts ...string) {
	b.Holds(fmt.Sprintf("[...document.querySelectorAll('.bubble')].map(m => m.textContent).join() === %q", strings.Join(texts, ",")))
}

func TestCommandsOutliveANetworkOutage(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	addJury(t, ctx, n)
	ann := joinBy(browser.Speaking(t, tone.Caller(0)), linkTo(t, ctx, n, "Jury", "--role", "host", "--name", "Ann"))
	ben := browser.Speaking(t, tone.Caller(1))
	ben.OnLoad(lossySockets)
	joinBy(ben, linkTo(t, ctx, n, "Jury", "--name", "Ben"))
	ann.Click("main", "People")
	ben.Click("main", "Mute")
	ann.Shows("muted")
	ben.Click("main", "Chat")
	ben.Shows("Messages go to everybody")

	ben.Evaluate("lose.sent = true")
	ben.Type("#chat-text", "unnoticed\r")
	ben.Shows("Connecting…", "Your message will be sent")
	ben.Type("#chat-text", "noticed\r")
	ben.Click("main", "Unmute")
	ben.Click("main", "Raise hand")
	ben.Evaluate("lose.sent = false")
	hasChat(ann, "unnoticed", "noticed")
	ann.Shows("hand raised")
	ann.Hears(tone.Caller(1))

	ben.Evaluate("lose.received = true")
	ben.Type("#chat-text", "unacknowledged\r")
	hasChat(ann, "unnoticed", "noticed", "unacknowledged")
	ben.Evaluate("lose.sent = true")
	ben.Type("#chat-text", "before the reload\r")
	ben.Reload()
	ben.Click("main", "Chat")
	ben.Shows("Messages go to everybody")
	ben.Type("#chat-text", "last\r")
	hasChat(ann, "unnoticed", "noticed", "unacknowledged", "before the reload", "last")

	ben.Evaluate("lose.sent = true")
	ben.Type("#chat-text", "for the main room\r")
	ben.Shows("Connecting…")
	command(t, ctx, n, "conferences", "breakout", "Jury", "1", "--distribute")
	ben.Evaluate("lose.sent = false")
	ben.Shows("Your message was not sent", "You are now in: Room 1")
	ben.Holds("document.querySelector('#chat-text').value === 'for the main room'")
}

// Nothing changes in this meeting, so the page gets no update after the first one of its new dialog.
func TestCommandsAreSentAfterASlowReconnect(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	addJury(t, ctx, n)
	ben := browser.Speaking(t, tone.Caller(1))
	ben.OnLoad(lossySockets + slowAnswers)
	joinBy(ben, linkTo(t, ctx, n, "Jury", "--role", "host", "--name", "Ben"))
	ben.Click("main", "Mute")
	ben.Click("main", "Chat")
	ben.Shows("You are in.", "Unmute", "Messages go to everybody")
	ben.Evaluate("lose.socket.close()")
	ben.Shows("Connecting…")
	ben.Shows("You are in.")
	ben.Type("#chat-text", "first\rsecond\r")
	hasChat(ben, "first", "second")
}

// The next node has no receipt of the message, and the focus recognizes it.
func TestChatIsNotRepeatedAfterAFailover(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 5*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	ann := joinBy(browser.Speaking(t, tone.Caller(0)), linkTo(t, ctx, c.nodes["a1"], "Weekly", "--role", "host", "--name", "Ann"))
	ann.Shows("You are in.")
	ingress := c.nodes["a2"]
	door, _ := frontDoor(t, ingress.API(), c.nodes["a3"].API())
	ben := browser.Speaking(t, tone.Caller(1))
	ben.OnLoad(lossySockets)
	joinBy(ben, strings.Replace(linkTo(t, ctx, ingress, "Weekly", "--name", "Ben"), ingress.API(), "http://"+door, 1))
	ben.Click("main", "Chat")
	ben.Shows("Messages go to everybody")
	ben.Evaluate("lose.received = true")
	ben.Type("#chat-text", "once\r")
	hasChat(ann, "once")
	ingress.Kill9()
	ben.Shows("Connecting…")
	ben.Type("#chat-text", "last\r")
	ben.Evaluate("lose.received = false")
	hasChat(ann, "once", "last")
	hasChat(ben, "once", "last")
}
