package e2e

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Linphone gets nothing but its URL. It outlasts its user's password, and its revocation leaves the user's other phone alone.
func TestLinphoneSetsItselfUp(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := node.Start(t, node.Options{HTTPS: true})
	must(t, n.WaitReady(ctx))
	command(t, ctx, n, "rules", "add", "digest", "--position", "1")
	addUser(t, ctx, n, "ann", "conf1234")
	command(t, ctx, n, "users", "edit", "bob", "--name", `Bob "B" <&> Müller`)
	url := strings.TrimSpace(command(t, ctx, n, "devices", "add", "bob", "Mobile", "--vendor", "linphone"))
	mobile := linphone.Start(t, linphone.Options{SetupURL: url, CA: n.Certificate(), Tone: tone.Caller(1)})
	hasPhones(t, ctx, n, "bob", 1)
	addUser(t, ctx, n, "bob", "conf1234") // a new password

	ann := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{})
	talk := func() {
		t.Helper()
		must(t, mobile.Hears(ctx, tone.Caller(0), 500*time.Millisecond))
		must(t, ann.Hears(ctx, tone.Caller(1), 500*time.Millisecond))
		must(t, mobile.Hangup(ctx))
		_, err := ann.Closed(ctx)
		must(t, err)
	}
	must(t, mobile.CallAndWait(ctx, "ann", n.SIP(), func() error { rings(t, ctx, ann); return ann.Accept(ctx) }))
	talk()
	must(t, mobile.Answer(ctx, func() error { return ann.Call(ctx, "bob", n.SIP()) }))
	talk()

	desk := deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{})
	hasPhones(t, ctx, n, "bob", 2)
	command(t, ctx, n, "devices", "remove", "bob", "Mobile", "--yes")
	var bob v1.SIPUser
	if must(t, n.Read(ctx, &bob, "users", "show", "bob")); len(bob.Phones) != 1 || bob.Phones[0].Device != "" {
		t.Errorf("the phones after the revocation: %+v", bob.Phones)
	}
	if status, text := (webClient{t, ctx, url, "127.0.0.1", ""}).send(http.MethodGet, "", "", http.Header{}); status != http.StatusNotFound {
		t.Errorf("the revoked URL: %d %s", status, text)
	}
	if err := mobile.Call(ctx, "ann", n.SIP()); err == nil || ctx.Err() != nil {
		t.Fatalf("the revoked phone's call: %v", err)
	}
	must(t, ann.Dial(ctx, "bob", n.SIP()))
	picksUp(t, ctx, ann, 1, desk)
	if secret := path.Base(path.Dir(url)); strings.Contains(n.Log(), secret) {
		t.Error("the URL is in the log")
	}
}

// The domain has no DNS record, so Linphone must use the servers as outbound proxies. Nothing listens at the first one.
func TestLinphoneInADomainRingsByItsSecondServer(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 2*time.Minute)
	port := loopback.Ports(t, 2)
	n := node.Start(t, node.Options{HTTPS: true, Flags: flags{"--sip-tls", fmt.Sprint(port + 1),
		"--device-servers", "tls://" + loopback.Address(port) + ",tls://" + loopback.Address(port+1)}})
	must(t, n.WaitReady(ctx))
	command(t, ctx, n, "rules", "add", "digest", "--position", "1")
	addUser(t, ctx, n, "ann", "conf1234")
	command(t, ctx, n, "customers", "edit", "Demo", "--domain", "acme.test")
	addUser(t, ctx, n, "dan@acme.test", "conf1234")
	url := strings.TrimSpace(command(t, ctx, n, "devices", "add", "dan@acme.test", "Mobile", "--vendor", "linphone"))
	mobile := linphone.Start(t, linphone.Options{SetupURL: url, CA: n.Certificate(), Tone: tone.Caller(1)})
	hasPhones(t, ctx, n, "dan@acme.test", 1)
	ann := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{})
	must(t, mobile.Answer(ctx, func() error { return ann.Call(ctx, "dan", n.SIP()) }))
	must(t, mobile.Hears(ctx, tone.Caller(0), 500*time.Millisecond))
	must(t, ann.Hears(ctx, tone.Caller(1), 500*time.Millisecond))
}

func TestDevicesAreAddedInThePortal(t *testing.T) {
	testenv.Long(t)
	tools.Need(t, tools.QRReader)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	a := officeAdmin{browser.Start(t), t, ctx, browser.Axe(t)}
	a.Open(n.API() + "/console/#/users/show/bob")
	a.Click("main", "New device")
	a.Type("dialog [name=name]", "Mobile")
	a.Type("dialog [name=vendor]", "L")
	a.Hides("Time zone")
	a.Click("dialog", "Add device")
	a.Shows("cannot be shown again")
	a.inspect("device-url")
	picture := filepath.Join(t.TempDir(), "screen.png")
	must(t, os.WriteFile(picture, a.Picture(), 0o600))
	scanned, err := exec.CommandContext(ctx, tools.QRReader.Program, "--nodbus", "--raw", picture).Output()
	url := strings.TrimSpace(string(scanned))
	if shown := a.Read("dialog code"); err != nil || url != shown {
		t.Fatalf("the QR code has %q, want %s: %v", url, shown, err)
	}
	a.confirm("Done")
	linphone.Start(t, linphone.Options{SetupURL: url})
	a.Shows("Online")

	a.Click("main", "New URL")
	a.Click("dialog", "Replace URL")
	a.Shows("cannot be shown again")
	a.confirm("Done")
	a.Shows("Offline")
	a.Click("main", "Remove device")
	a.confirm("Remove")
	a.Shows("sets itself up")

	a.Click("main", "New device")
	a.Type("dialog [name=name]", "Desk <b>")
	a.inspect("device-form")
	a.Click("dialog", "Add device")
	a.Shows("Auto Provision")
	a.confirm("Done")
	a.Click("main", "Edit device")
	a.Type("dialog [name=keys]", "101\r*701=Park 1")
	a.confirm("Save")
	a.Shows("Desk <b>", "101, *701=Park 1")
	a.inspect("devices")
}
