package e2e

import (
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Bob calls by TLS at one site into a conference at the other, where his second phone has a wrong password.
func TestCapture(t *testing.T) {
	tools.Need(t, tools.Tshark)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	c := startClusterWith(t, ctx, withTLS(t), []string{"a1"}, []string{"b1"})
	a, b := c.nodes["a1"], c.nodes["b1"]
	addUser(t, ctx, a, "bob", "acme-1")
	addUser(t, ctx, a, "cat", "acme-1")
	var ofBob, ofAll v1.Capture
	must(t, b.Read(ctx, &ofBob, "captures", "start", "--user", "bob"))
	must(t, b.Read(ctx, &ofAll, "captures", "start", "--address", "127.0.0.0/8"))

	_, err := registerLine(ctx, t, "127.0.0.1", a, "cat")
	must(t, err)
	mistyped := caller.Account{Server: netip.MustParseAddrPort(a.SIP()), User: "bob", Password: "mistyped"}
	if _, err := (reception{t, ctx}).phone().Register(ctx, mistyped); err == nil {
		t.Fatal("bob has registered with a wrong password")
	}
	bob := deskPhone(t, ctx, 0, "bob", b.SIPTLS(), baresip.Options{TLS: true, Encryption: baresip.SDES})
	must(t, bob.Call(ctx, operatorNumber, b.SIPTLS()))
	must(t, bob.HearsNone(ctx, 200*time.Millisecond))
	must(t, bob.SendDigits(ctx, operatorCode+"#"))
	download := func(id string) string { return command(t, ctx, a, "captures", "download", id, "--file", "-") }
	awaitText := func(id, text string, want bool) {
		t.Helper()
		await(t, ctx, "the capture changes: "+text, func() (string, bool) { return id, strings.Contains(download(id), text) == want })
	}
	awaitText(ofBob.ID, "Conclave-Handover", true)
	must(t, bob.Hangup(ctx))
	awaitText(ofBob.ID, "BYE sip", true)

	file := filepath.Join(t.TempDir(), "bob.pcapng")
	command(t, ctx, a, "captures", "stop", ofBob.ID)
	command(t, ctx, a, "captures", "download", ofBob.ID, "--file", file)
	checkCaptureOfBob(t, file)

	awaitText(ofAll.ID, "sip:cat@", true)
	command(t, ctx, a, "personal-data", "erase", "--user", "cat", "--customer", "Acme", "--yes", "--no-wait")
	awaitText(ofAll.ID, "sip:cat@", false)

	b.Kill9()
	out := command(t, ctx, a, "captures", "start", "--number", operatorNumber, "--for", "1s", "--file", "-")
	if !strings.Contains(out, "node b1 at site b are missing: it does not respond") {
		t.Errorf("the file does not name the dead node: %q", out)
	}
	must(t, b.StartAgain())
	awaitText(ofBob.ID, "it has restarted", true)
}

func checkCaptureOfBob(t *testing.T, file string) {
	// The phones' ports are random, and Wireshark has other protocols for a few.
	out, err := exec.CommandContext(t.Context(), "tshark", "-nr", file, "-o", "udp.try_heuristic_first:TRUE", "-T", "fields",
		"-e", "frame.comment", "-e", "sip.CSeq.method", "-e", "sip.Status-Code", "-e", "sip.r-uri.user").Output()
	must(t, err)
	t.Logf("tshark reads:\n%s", out)
	for _, want := range []string{"UDP at node a1, site a\tREGISTER\t40", "TLS at node b1, site b\tREGISTER\t200",
		"TLS at node b1, site b\tINVITE\t200", "TLS at node b1, site b\tBYE"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("no packet has %q", want)
		}
	}
	if n := strings.Count(string(out), "INVITE\t\troom"); n != 1 {
		t.Errorf("the INVITE between the nodes is there %d times", n)
	}
	content, err := os.ReadFile(file)
	must(t, err)
	for _, before := range []string{`response="`, "inline:", "Conclave-Handover: "} {
		found := regexp.MustCompile(before+`([^"\r]+)`).FindAllStringSubmatch(string(content), -1)
		if len(found) == 0 || slices.ContainsFunc(found, func(f []string) bool { return strings.Trim(f[1], "x") != "" }) {
			t.Errorf("want %s masked, got %q", before, found)
		}
	}
	if strings.Contains(string(content), "sip:cat@") {
		t.Error("the capture has another user's messages")
	}
}

func TestPortalCaptures(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	b := officeAdmin{browser.Start(t), t, ctx, browser.Axe(t)}
	b.Open(n.API() + "/")
	b.Click("nav", "SIP captures")
	b.Click("main", "New capture")
	b.Holds("!!document.querySelector('[name=kind]')")
	b.Evaluate(`{ const kind = document.querySelector('[name=kind]');
		kind.value = 'number'; kind.dispatchEvent(new Event('change', {bubbles: true})); }`)
	b.Type("[name=number]", "+49 89 123456")
	b.inspect("new-capture")
	b.confirm("Start")
	b.Shows("+4989123456", "Running until")
	b.inspect("captures")
	b.Click("main", "Stop")
	b.Shows("Finished")
	b.Evaluate("HTMLAnchorElement.prototype.click = function () { window.saved = this.download; }")
	b.Click("main", "Download")
	b.Holds("!!window.saved?.endsWith('.pcapng')")
	b.Click("main", "Remove")
	b.confirm("Remove")
	b.Shows("No captures")
}
