package e2e

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// appearanceCheck returns a function that runs axe-core on the page, narrow and wide, light and dark. CONCLAVE_PICTURES=DIR keeps pictures.
func appearanceCheck(t *testing.T, b *browser.Browser) func(name string) {
	axe := browser.Axe(t)
	return func(name string) {
		for _, width := range []int64{390, 1280} {
			for _, scheme := range []string{"light", "dark"} {
				b.As(width, scheme)
				for _, problem := range b.AccessibilityViolations(axe) {
					t.Errorf("%s, %d, %s: %s", name, width, scheme, problem)
				}
				b.Holds(fmt.Sprintf("document.documentElement.scrollWidth <= %d", width))
				if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
					must(t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("%s-%d-%s.png", name, width, scheme)), b.Picture(), 0o600))
				}
			}
		}
	}
}

// A link is created in the portal, and used with the keyboard alone. The page passes automated accessibility checks. The test logs the
// time to first audio.
func TestJoinPageIsForEverybody(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 4*time.Minute)
	n := startNode(t, ctx)
	p := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, p, hostCode)
	b := browser.Speaking(t, tone.Caller(1))
	looksWell := appearanceCheck(t, b)
	b.Open(n.API() + "/console/#/rooms")
	b.Click("main", "Demo room")
	b.Click("main", "Create a link")
	b.Type("dialog [name=name]", "Zoë Müller-Lüdenscheidt of the Accounts Office\r")
	link := b.Read("dialog code")
	looksWell("link")

	page, _, _ := strings.Cut(link, "#")
	b.Open(page)
	b.Press("\tAnn\t234567\r")
	b.Shows("The access code is wrong")
	looksWell("door")

	b.Open("about:blank")
	b.Open(link)
	b.Listen()
	b.Shows("Join by phone")
	looksWell("prejoin")
	b.TimeTo(tone.Caller(0))
	b.Press("\t\t\r")
	b.Hears(tone.Caller(0))
	t.Logf("from the button to the other caller's tone: %s", b.Read("#timed"))
	b.Shows("You are in.")
	b.Press("\t rp") // the first button, and two shortcuts
	b.Shows("hand raised · muted", "moderator · speaking")
	looksWell("room")
	b.Press("?")
	b.Shows("Use shortcuts")
	looksWell("shortcuts")
	b.Press("\rkw")
	activate(b, "#more")
	looksWell("menu")
	activate(b, "#leave")
	b.Shows("You have left.")
}

// A browser whose UDP is blocked talks through a TURN server, by TCP. Its page and its SIP use HTTPS.
func TestBrowserBehindAFirewall(t *testing.T) {
	t.Parallel()
	tools.Need(t, tools.Coturn)
	ctx := within(t, 4*time.Minute)
	const secret = "what the server and the nodes share"
	dir, port := t.TempDir(), loopback.Ports(t, 22)
	must(t, os.WriteFile(filepath.Join(dir, "secret"), []byte(secret+"\n"), 0o600))
	relay := process.Start(t, process.Command{Name: "coturn", Path: tools.Coturn.Program, Args: []string{"-n", "--no-cli", "--no-tls", "--no-dtls", "--no-udp",
		"--listening-ip=127.0.0.1", "--relay-ip=127.0.0.1", "--allow-loopback-peers", "--listening-port=" + strconv.Itoa(port),
		"--min-port=" + strconv.Itoa(port+2), "--max-port=" + strconv.Itoa(port+21), "--relay-threads=1", "--realm=test", "--use-auth-secret", "--static-auth-secret=" + secret,
		"--log-file=stdout", "--pidfile=" + filepath.Join(dir, "pid"), "--db=" + filepath.Join(dir, "db")}})
	must(t, relay.Poll(ctx, func() error {
		c, err := net.Dial("tcp", loopback.Address(port))
		if err == nil {
			c.Close()
		}
		return err
	}))
	n := node.Start(t, node.Options{HTTPS: true, Flags: []string{"--turn", "turn:" + loopback.Address(port) + "?transport=tcp", "--turn-secret-file", filepath.Join(dir, "secret")}})
	must(t, n.WaitReady(ctx))
	p := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, p, hostCode)
	b := browser.Speaking(t, tone.Caller(1))
	b.Open(linkTo(t, ctx, n, "Demo room", "--name", "Ann"))
	b.Listen()
	b.Evaluate("window.overrule = { iceTransportPolicy: 'relay' }; 0")
	b.Click("main", "Join")
	b.Hears(tone.Caller(0))
	hearsExactly(t, ctx, p, 2, 1)
	b.Shows("You are in.", "2 people")
}
