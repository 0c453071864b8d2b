package e2e

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// withoutUDP leaves a page no other path than TURN.
const withoutUDP = "window.overrule = { iceTransportPolicy: 'relay' }; 0"

// expectCharges waits for the records of all callers, with those of their video. Only the paying ones have had media.
func expectCharges(t *testing.T, ctx context.Context, n *node.Node, pays map[string]bool) {
	t.Helper()
	records := await(t, ctx, "a record of each caller", func() (list []v1.XDR, _ bool) {
		must(t, n.Read(ctx, &list, "xdrs", "list"))
		return list, len(slices.DeleteFunc(slices.Clone(list), func(x v1.XDR) bool { return x.Service == "video" })) == len(pays)
	})
	for _, x := range records {
		free := !pays[strings.TrimSuffix(x.Caller, " (browser)")]
		if (free || x.Service != "video") && (free != (x.Amount == 0) || free != (x.Cause == "no-media-path")) {
			t.Errorf("%s is charged %s for %s, with the cause %s", x.Caller, x.Amount, x.Service, x.Cause)
		}
	}
}

// Guests who may use only TCP port 443 meet at a node behind a 1:1 NAT, which cannot reach its own public address.
// Its certificate is self-signed.
func TestMeetingByPort443Alone(t *testing.T) {
	testenv.Long(t)
	tools.NeedNamespaces(t)
	const private, public = "10.0.0.1", "203.0.113.1"
	ctx := within(t, 5*time.Minute)
	set, err := netns.New(ctx)
	must(t, err)
	t.Cleanup(func() { must(t, set.Close()) })
	server, err := set.Add(ctx, "server")
	must(t, err)
	guests, err := set.Add(ctx, "guests")
	must(t, err)
	gateway := netip.MustParsePrefix("198.51.100.1/24")
	must(t, server.AddBridge(ctx, "outside", gateway))
	must(t, server.Attach(ctx, "outside", guests, netip.MustParsePrefix("198.51.100.2/24"), gateway.Addr()))
	must(t, server.IP(ctx, "address add "+private+"/32 dev lo"))
	must(t, server.Sysctl("net/ipv4/conf/outside/route_localnet", "1"))
	n := node.Start(t, node.Options{In: server, HTTPS: true, Flags: []string{"--sip", private + ":5060", "--public", public}})
	must(t, server.Nft(ctx, fmt.Sprintf(`table ip firewall {
		chain only443 { type filter hook prerouting priority -200; iif lo accept; tcp dport 443 accept; drop; }
		chain nat { type nat hook prerouting priority -100; tcp dport 443 dnat to %s; }
	}`, strings.TrimPrefix(n.API(), "https://"))))
	must(t, n.WaitReady(ctx))
	link := func(name string) string {
		return strings.Replace(linkTo(t, ctx, n, "Demo room", "--name", name), n.API(), "https://"+public, 1)
	}

	fay := browser.StartFirefoxIn(t, guests, tone.Caller(1))
	fay.Open(link("Fay"))
	fay.Listen()
	fay.Film(browser.Green, 180)
	fay.Click("#join")
	fay.Shows("You are in.")
	ann := browser.SpeakingIn(t, guests, tone.Caller(0))
	ann.Open(link("Ann"))
	ann.Listen()
	ann.Film(browser.Red, 180)
	ann.TimeTo(tone.Caller(1))
	ann.Click("main", "Join")
	ann.Hears(tone.Caller(1))
	t.Logf("from the button to the other caller's tone: %s", ann.Read("#timed"))
	fay.HearsSound()
	ann.Toggle("camera")
	fay.Click("#camera")
	fay.Sees(browser.Red)
	ann.Sees(browser.Green)
	fay.Click("#leave")
	ann.Click("main", "Leave")
	expectCharges(t, ctx, n, map[string]bool{"Ann": true, "Fay": true})
	must(t, n.AwaitMetric(ctx, "conclave_turn_connections", nil, func(open float64) bool { return open == 0 }))
}

// The guests' firewall also drops TURN without TLS, which it knows by STUN's magic cookie.
func TestMeetingByTLSAlone(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 8*time.Minute)
	router := onSmallInternet(t, ctx)
	if router == nil {
		return
	}
	banner, ann, guest := meetColleague(t, ctx, router)
	ann.Toggle("camera") // off while the others join, for two cores
	must(t, router.Nft(ctx, `table ip strict {
		chain tls { type filter hook forward priority 0; tcp dport 443 @ih,32,32 0x2112a442 drop; }
	}`))
	fay := browser.StartFirefoxIn(t, guest, tone.Caller(1))
	fay.Open(inBanner(t, banner, "guests:"))
	fay.Listen()
	fay.Shows("Demo room")
	fay.Evaluate("document.querySelector('[name=name]').value = 'Fay'")
	fay.Click("#join")
	fay.HearsSound()
	ann.Hears(tone.Caller(1))
	ben := joinFrom(t, guest, inBanner(t, banner, "guests:"), 2, "Ben", browser.Green)
	ben.Hears(tone.Caller(1))
	ann.Toggle("camera")
	ben.Sees(browser.Red)
	ann.Sees(browser.Green)
}

// A load balancer sends TURN to another node than the WebSocket. The pages outlive a failure of either.
func TestRelayedPagesOutliveTheirNodes(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 6*time.Minute)
	c := startClusterOf(t, ctx, node.Options{HTTPS: true}, []string{"a1", "a2", "a3"})
	address := func(name string) string { return strings.TrimPrefix(c.nodes[name].API(), "https://") }
	door, _ := frontDoor(t, address("a2"), address("a3"))
	relayDoor, cutRelay := frontDoor(t, address("a1"))
	open := func(b *browser.Browser, url string) {
		b.Open(strings.Replace(url, address("a2"), door, 1))
		b.Listen()
		b.Evaluate(withoutUDP)
		b.Evaluate(fmt.Sprintf(`window.RTCPeerConnection = class extends RTCPeerConnection {
			constructor(config) { super(JSON.parse(JSON.stringify(config).replaceAll(%q, %q))); }
		}; 0`, door, relayDoor))
	}
	ingress := c.nodes["a2"]
	guest, user := browser.Speaking(t, deskTone), softphone{browser.Speaking(t, pageTone), t, ctx}
	open(guest, linkTo(t, ctx, ingress, "Weekly", "--name", "Ann"))
	guest.Click("main", "Join")
	addUser(t, ctx, ingress, "ben", "acme-1")
	addUser(t, ctx, ingress, "bob", "acme-1")
	open(user.Browser, ingress.API()+"/phone/")
	user.signIn("ben", userPassword)
	user.lists("bob", "Offline")
	user.dial(operatorNumber)
	user.Holds("connections.at(-1).connectionState === 'connected'")
	user.Click("main", "Keypad")
	user.Press(operatorCode + "#")
	talk := func(after string) {
		t.Helper()
		began := time.Now()
		guest.Hears(pageTone)
		user.Hears(deskTone)
		t.Logf("both hear again %s after %s", time.Since(began), after)
	}
	talk("joining")
	cutRelay()
	guest.HearsNone(pageTone)
	talk("the loss of the relay")
	ingress.Kill9()
	guest.HearsNone(pageTone)
	talk("the loss of their node")
	guest.Click("main", "Leave")
	user.Click("main", "Hang up")
	c.hungUp("a1", 2)
	c.balanced()
}

func TestCallLinkByTheHTTPSPort(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n := node.Start(t, node.Options{HTTPS: true})
	must(t, n.WaitReady(ctx))
	bob := registeredLine(t, ctx, n, "bob", demoPassword)
	s := openSoftphone(t, ctx, strings.TrimSpace(command(t, ctx, n, "office", "link", "Demo", "bob")))
	s.Evaluate(withoutUDP)
	s.Type("#visitor", "Cleo\r")
	s.hangsUpOn(s.isAnsweredBy(bob))
	s.Holds(`fetch('turn', { method: 'POST', body: 'no link' }).then(r => r.json()).then(grant => !grant.relay)`)
}

// Ben's page gives up. Cleo's stays without audio, for the video and the chat, and gets neither.
func TestBrowsersWithoutMediaAreNotCharged(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 4*time.Minute)
	n := startNode(t, ctx)
	ann := joinWithCamera(t, ctx, n, 0, "Ann", browser.Red)
	ann.Click("main", "Chat")
	join := func(name, script string) *browser.Browser {
		b := browser.Speaking(t, tone.Caller(1))
		b.Open(linkTo(t, ctx, n, "Demo room", "--name", name))
		b.Listen()
		b.Evaluate(script)
		b.Click("main", "Join")
		return b
	}
	ben := join("Ben", `window.notices = '';
		new MutationObserver(([{ target }]) => { notices += target.textContent; })
			.observe(document.querySelector('#video-notice'), { childList: true });`+withoutUDP)
	cleo := join("Cleo", `performance.now = () => 1;
		window.overrule = { get iceTransportPolicy() { return connections.length ? 'all' : 'relay'; } };
		window.received = '';
		window.WebSocket = class extends WebSocket {
			constructor(...args) { super(...args); this.addEventListener('message', ({ data }) => { received += data; }); }
		}; 0`)
	cleo.Holds("connections[1]?.connectionState === 'connected'")
	ann.Type("#chat-text", "for those who pay\r")
	ben.Shows("Your network blocks the audio.")
	ben.Holds("!notices.includes('You can still talk')")
	cleo.Shows("Your network blocks the audio.")
	cleo.Holds(`received.includes('no-media-path') && !received.includes('for those who pay') && !received.includes('"slot"')`)
	ann.Click("main", "Leave")
	expectCharges(t, ctx, n, map[string]bool{"Ann": true, "Ben": false, "Cleo": false})
}

// The carrier charges for an answered call, whether or not the softphone has heard it.
func TestSoftphoneWithoutMediaPaysTheCarrier(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.Evaluate(withoutUDP)
	s.signIn("alice", demoPassword)
	s.Shows("Ready for calls.")
	s.dial("+49891234560")
	s.Shows("Your network blocks the audio.")
	records := await(t, ctx, "a record", func() (list []v1.XDR, _ bool) {
		must(t, n.Read(ctx, &list, "xdrs", "list"))
		return list, len(list) > 0
	})
	if len(records) != 1 || records[0].Amount == 0 {
		t.Errorf("the records: %+v", records)
	}
}
