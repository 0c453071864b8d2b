package e2e

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/pebble"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The server has serverAddress by a 1:1 NAT. The guest's firewall passes only TCP to port 443.
const (
	serverAddress = "198.51.100.7"
	internetRules = `table ip internet {
	chain inbound { type nat hook prerouting priority -100; ip daddr 198.51.100.7 dnat to 10.7.0.2; }
	chain own { type nat hook output priority -100; ip daddr 198.51.100.7 dnat to 10.7.0.2; }
	chain outbound { type nat hook postrouting priority 100; ip saddr 10.7.0.2 snat to 198.51.100.7; }
	chain private { type filter hook prerouting priority -300; ip daddr 10.7.0.2 drop; }
	chain guest {
		type filter hook forward priority 0;
		ip saddr 192.0.2.3 tcp dport 443 accept
		ip saddr 192.0.2.3 drop
	}
}
`
)

// onSmallInternet runs the test again on a router without a way out, where testDomain resolves. It returns that router in the inner run,
// and nil in the outer one.
func onSmallInternet(t *testing.T, ctx context.Context) *netns.Namespace {
	t.Helper()
	if isAlone() {
		router, err := netns.Find(os.Getenv(aloneMark))
		must(t, err)
		return router
	}
	router, err := namespaces(t, ctx).Add(ctx, "internet")
	must(t, err)
	etc := t.TempDir()
	must(t, os.WriteFile(filepath.Join(etc, "hosts"), []byte("127.0.0.1 localhost\n"+serverAddress+" "+testDomain+"\n"), 0o644))
	// Other names must fail at once. With a silent name server, Chromium takes over 10 s to reach a TURN server.
	must(t, os.WriteFile(filepath.Join(etc, "resolv.conf"), []byte("nameserver 127.0.0.1\n"), 0o644))
	const mount = `mount --bind "$0/hosts" /etc/hosts && mount --bind "$0/resolv.conf" /etc/resolv.conf && exec "$@"`
	again := process.Start(t, process.Command{Name: "again", Path: "unshare", Env: []string{aloneMark + "=" + router.Name()}, In: router,
		Args: []string{"--mount", "--propagation", "private", "sh", "-c", mount, etc,
			os.Args[0], "-test.v", "-test.run", "^" + t.Name() + "$"}, Silent: true})
	if code, err := again.Wait(ctx); code != 0 {
		t.Errorf("it has ended with %d: %v", code, err)
	}
	t.Log(again.Tail(1000))
	return nil
}

// addMachines gives the router a server, a moderator's machine and a guest's.
func addMachines(t *testing.T, ctx context.Context, router *netns.Namespace) (server, moderator, guest *netns.Namespace) {
	set, gateways := namespaces(t, ctx), map[string]string{"cloud": "10.7.0.1", "people": "192.0.2.1"}
	for bridge, gateway := range gateways {
		must(t, router.AddBridge(ctx, bridge, netip.MustParsePrefix(gateway+"/24")))
	}
	must(t, router.Sysctl("net/ipv4/ip_forward", "1"))
	must(t, router.IP(ctx, "route add "+serverAddress+" dev cloud"))
	filter(t, ctx, router, internetRules)
	add := func(name, bridge, address string) *netns.Namespace {
		machine, err := set.Add(ctx, name)
		must(t, err)
		must(t, router.Attach(ctx, bridge, machine, netip.MustParsePrefix(address+"/24"), netip.MustParseAddr(gateways[bridge])))
		return machine
	}
	return add("server", "cloud", "10.7.0.2"), add("moderator", "people", "192.0.2.2"), add("guest", "people", "192.0.2.3")
}

// meetColleague starts the manual's one command on an empty machine, and has the moderator join. It returns the banner, her browser
// and the guest's machine.
func meetColleague(t *testing.T, ctx context.Context, router *netns.Namespace) (string, *browser.Browser, *netns.Namespace) {
	server, moderator, guest := addMachines(t, ctx, router)
	ca := pebble.Start(t, pebble.Options{Name: testDomain, Address: serverAddress, Port: 443, Lifetime: 24 * time.Hour, Listen: "192.0.2.1"})
	n := process.Start(t, process.Command{Name: "node", Path: node.Several(t), Args: append([]string{"dev"}, ca.Flags...), In: server,
		Env: []string{"XDG_STATE_HOME=" + t.TempDir()}})
	var banner string
	must(t, n.Poll(ctx, func() error {
		banner = n.Tail(200)
		if !strings.Contains(banner, "Ctrl-C") {
			return errors.New("there is no banner")
		}
		return nil
	}))
	if !strings.Contains(banner, "Conclave is ready") || strings.Contains(banner, "wonderland") {
		t.Fatal(banner)
	}
	api := inBanner(t, banner, "--api")
	outputOf(t, ctx, []string{"CONCLAVE_TOKEN=" + inBanner(t, banner, "CONCLAVE_TOKEN="), "CONCLAVE_API_CA=" + ca.RootFile},
		"rooms", "list", "--api", api)
	awaitCertificate(t, ctx, ca, serverAddress+":5061", nil)
	webClient{t, ctx, api, "192.0.2.1", ""}.expect(http.StatusNotFound, http.MethodGet, "/metrics", "")
	return banner, joinFrom(t, moderator, inBanner(t, banner, "moderator:"), 0, "Ann", browser.Red), guest
}

func joinFrom(t *testing.T, machine *netns.Namespace, link string, caller int, name string, camera browser.Colour) *browser.Browser {
	b := browser.SpeakingIn(t, machine, tone.Caller(caller))
	b.Open(link)
	b.Listen()
	b.Film(camera, 180)
	b.Type("[name=name]", name)
	b.Click("main", "Join")
	b.Toggle("camera")
	return b
}

func TestMeetingPageFromOneCommand(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 8*time.Minute)
	router := onSmallInternet(t, ctx)
	if router == nil {
		return
	}
	banner, ann, guest := meetColleague(t, ctx, router)
	ben := joinFrom(t, guest, inBanner(t, banner, "guests:"), 1, "Ben", browser.Green)
	ben.Hears(tone.Caller(0))
	ann.Hears(tone.Caller(1))
	ben.Sees(browser.Red)
	ann.Sees(browser.Green)
	ann.Holds(`connections[0].remoteDescription.sdp.includes('` + serverAddress + `')`)

	portal := ann.NewTab()
	portal.Open(inBanner(t, banner, "Portal") + "console/#/conferences")
	portal.Click("main", "Use an API token")
	portal.Type("#token", inBanner(t, banner, "CONCLAVE_TOKEN=")+"\r")
	portal.Shows("Demo room")
}

func TestFirefoxFromOneCommand(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 8*time.Minute)
	router := onSmallInternet(t, ctx)
	if router == nil {
		return
	}
	banner, ann, guest := meetColleague(t, ctx, router)
	ben := browser.StartFirefoxIn(t, guest, tone.Caller(1))
	ben.Open(inBanner(t, banner, "guests:"))
	ben.Listen()
	ben.Film(browser.Green, 180)
	ben.Shows("Demo room")
	ben.Evaluate("document.querySelector('[name=name]').value = 'Ben'")
	ben.Click("#join")
	ben.HearsSound()
	ann.Hears(tone.Caller(1))
	ben.Click("#camera")
	ben.Sees(browser.Red)
	ann.Sees(browser.Green)
}
