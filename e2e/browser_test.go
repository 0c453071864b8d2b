package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/frontdoor"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// linkTo makes a link to a room, as an operator does.
func linkTo(t *testing.T, ctx context.Context, n *node.Node, room string, flags ...string) string {
	t.Helper()
	return strings.TrimSpace(command(t, ctx, n, append([]string{"rooms", "link", room}, flags...)...))
}

// A browser joins by the room's page and code, talks with a phone, and uses all the page's features.
func TestJoinInABrowser(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	n := startNode(t, ctx)
	p := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, p, hostCode)
	link := linkTo(t, ctx, n, "Demo room", "--role", "host", "--name", `Zoë "<b>" Müller`)
	page, _, _ := strings.Cut(link, "#")

	b := browser.Speaking(t, tone.Caller(1))
	b.Open(page)
	b.Listen()
	b.Type("[name=name]", "Ann")
	b.Type("[name=code]", "234567\n") // of another room
	b.Shows("The access code is wrong")
	b.Evaluate("document.querySelector('[name=code]').value = ''")
	b.Type("[name=code]", "123 456#\n")
	b.Click("main", "People")
	b.Shows("Demo room", "You are in.", "2 people", "Ann (you)", "caller0", "moderator · speaking")
	b.Hears(tone.Caller(0))
	b.HearsNone(tone.Caller(1))
	hearsExactly(t, ctx, p, 2, 1)

	b.Click("main", "Mute")
	b.Shows("Unmute", "muted")
	hearsExactly(t, ctx, p, 2)
	b.Click("main", "Raise hand")
	b.Shows("hand raised · muted", "Lower hand")
	b.Click("main", "Unmute")
	hearsExactly(t, ctx, p, 2, 1)
	b.Click("main", "Leave")
	b.Shows("You have left.")
	joined(t, ctx, n, 1)

	b.Open("about:blank")
	b.Open(link[:len(link)-5])
	b.Click("main", "Join")
	b.Shows("This link is incomplete")
	b.Open("about:blank")
	b.Open(link)
	b.Click("main", "Join")
	b.Shows(`Zoë "<b>" Müller (you)`, "2 people")
	b.Click("main", "People")
	b.Holds(`document.querySelector('#people li:last-child').innerText.includes('moderator')`)
	must(t, p.SendDigits(ctx, "##"))
	b.Shows("The conference has ended.")
	if _, steps := trace(t, ctx, n, "Ann (browser)"); !traceContains(steps, "opus, SRTP by DTLS with ICE") || !hasStep(steps, "settle", "ok") {
		t.Errorf("the trace: %+v", steps)
	}
}

func frontDoor(t *testing.T, nodes ...string) (address string, cut func()) {
	t.Helper()
	return frontdoor.Open(t, nil, nodes...)
}

// A browser and two phones with SRTP are at one node. The browser's network changes, and then the node is killed. All are back by
// themselves, the browser with its hand still up, and each has one record.
func TestEncryptedCallersOutliveTheirNode(t *testing.T) {
	t.Parallel()
	node.Several(t)
	ctx := within(t, 5*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	ingress := c.nodes["a2"]
	phones := []*baresip.Phone{phone(t, 2, baresip.Options{Encryption: baresip.SDES}), phone(t, 3, baresip.Options{Encryption: baresip.DTLS})}
	for _, p := range phones {
		must(t, p.Call(ctx, operatorNumber, ingress.SIP()))
		must(t, p.HearsNone(ctx, 200*time.Millisecond))
		must(t, p.SendDigits(ctx, operatorCode+"#"))
	}
	door, cut := frontDoor(t, ingress.API(), c.nodes["a3"].API())
	b := browser.Speaking(t, tone.Caller(1))
	b.Open(strings.Replace(linkTo(t, ctx, ingress, "Weekly", "--name", "Ann"), ingress.API(), "http://"+door, 1))
	b.Listen()
	b.Click("main", "Join")
	b.Shows("You are in.")
	b.Click("main", "Raise hand")
	b.Click("main", "People")
	talk := func(calls int) {
		t.Helper()
		b.Holds(fmt.Sprintf("connections.length >= %d && connections.at(-1).connectionState === 'connected'", calls))
		for i, p := range phones {
			b.Hears(tone.Caller(2 + i))
			must(t, p.Hears(ctx, tone.Caller(1), time.Second))
		}
		b.Shows("You are in.", "3 people", "hand raised", "Lower hand")
	}
	talk(1)
	cut()
	talk(2)
	ingress.Kill9()
	talk(3)
	b.Click("main", "Leave")
	for _, p := range phones {
		must(t, p.Hangup(ctx))
	}
	c.hungUp("a1", 3)
	c.balanced()
}

// A browser loses its media path, as when a NAT binding expires, but keeps its WebSocket. It finds a new path in the same call.
func TestBrowserRestartsICE(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	if !isAlone() {
		againAlone(t, ctx)
		return
	}
	n := startNode(t, ctx)
	p, b := phone(t, 0, baresip.Options{}), browser.Speaking(t, tone.Caller(1))
	dialIn(t, ctx, n, p, hostCode)
	b.Open(linkTo(t, ctx, n, "Demo room", "--name", "Ann"))
	b.Listen()
	b.Click("main", "Join")
	b.Hears(tone.Caller(0))
	b.Evaluate(`window.way = () => connections[0].getSenders()[0].transport.iceTransport.getSelectedCandidatePair().local.port;
		document.body.append(Object.assign(document.createElement('output'), { id: 'way', textContent: way() }))`)
	lost := b.Read("#way")
	filter(t, ctx, nil, "table ip lost { chain in { type filter hook input priority 0; udp sport "+lost+" drop; udp dport "+lost+" drop; }; }")
	b.HearsNone(tone.Caller(0))
	b.Hears(tone.Caller(0))
	must(t, p.Hears(ctx, tone.Caller(1), time.Second))
	b.Holds("connections.filter(c => c.localDescription.sdp.includes('m=audio')).length === 1 && way() !== " + lost)
	b.Shows("You are in.", "2 people")
}

// A browser whose node is an edge is mixed behind it.
func TestBrowserAtAnEdge(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	c := startCluster(t, ctx, []string{"inside1", "inside2", "edge"})
	p, b := c.call(0, "edge"), browser.Speaking(t, tone.Caller(1))
	b.Open(linkTo(t, ctx, c.nodes["edge"], "Weekly", "--name", "Ann"))
	b.Listen()
	b.Click("main", "Join")
	b.Shows("You are in.", "2 people")
	b.Hears(tone.Caller(0))
	hearsExactly(t, ctx, p, 2, 1)
	b.Click("main", "Mute")
	hearsExactly(t, ctx, p, 2)
}
