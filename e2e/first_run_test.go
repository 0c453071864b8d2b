package e2e

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
)

// The portal, conclave status and the doctor agree on an empty node, and again when it has taken its first call.
func TestFirstRunChecklist(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx, data := within(t, 4*time.Minute), t.TempDir()
	local := func(args ...string) string {
		out, _ := exec.CommandContext(ctx, node.Program(t), append(args, "--data", data)...).CombinedOutput()
		return string(out)
	}
	token := regexp.MustCompile(`cv_\w+`).FindString(local("init"))
	n := node.Start(t, node.Options{Command: []string{"run"}, DataDir: data, Token: token})
	must(t, n.WaitReady(ctx))
	allSay := func(status, doctor string) {
		t.Helper()
		if out := command(t, ctx, n, "status"); !strings.HasPrefix(out, status) {
			t.Errorf("status:\n%s", out)
		}
		if out := command(t, ctx, n, "cluster", "alarms"); !strings.Contains(out, status) {
			t.Errorf("cluster alarms:\n%s", out)
		}
		if out := local("doctor", "--sip", n.SIP()); !regexp.MustCompile(doctor).MatchString(out) {
			t.Errorf("doctor:\n%s", out)
		}
	}

	allSay("The setup is not finished.", `warning +setup +Call rule: All incoming calls are refused`)
	var alarms []v1.Alarm
	must(t, n.Read(ctx, &alarms, "cluster", "alarms"))
	if len(alarms) > 0 {
		t.Errorf("monitoring sees %+v", alarms)
	}
	b := browser.Start(t)
	b.Open(n.API() + "/")
	b.Click("main", "Use an API token")
	b.Holds("document.querySelectorAll('main input').length == 1")
	b.Type("main input", token+"\r")
	b.Shows("Finish the setup", "0 of 8 done", "Set portal-url")
	b.Hides("All is well")
	b.Click("li[contains(.,'Trunk')]", "Skip")
	b.Shows("0 of 7 done")

	for _, line := range []string{
		"rules add trust --position 10 --source 127.0.0.1/32", "numbers add " + number, "tariffs add Standard --currency EUR",
		"tariffs set-rate Standard 0.10 --service outgoing", "customers add Acme",
		"accounts add acme-1 --customer Acme --tariff Standard --balance 10",
		"rooms add Weekly --account acme-1 --guest-code " + strings.TrimSuffix(guestCode, "#"), "status --skip browsers",
	} {
		command(t, ctx, n, strings.Fields(line)...)
	}
	b.Click("li[contains(.,'rate for conferencing')]", "Add a rate")
	b.Type("dialog [name=perMinute]", "0.05\r")
	b.Shows("5 of 6 done", "No call has been connected yet.")
	p := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, p, guestCode)
	b.Shows("All is well")
	allSay("All is well.", `ok +setup`)

	b.Click("main", "Setup")
	b.Click("li[contains(.,'Trunk')]", "Undo")
	b.Shows("Outbound calls have no carrier.")

	command(t, ctx, n, "branding", "set", "--name", "Nord Telecom", "--colour", "1d4ed8", "--logo", "../docs/portal.png")
	b.Open(n.API() + "/")
	b.Holds("document.title == 'Cluster – Nord Telecom' && document.querySelector('header img').naturalWidth > 0")
	command(t, ctx, n, "branding", "set", "--logo", "")
	var left v1.Branding
	must(t, n.Read(ctx, &left, "branding", "show"))
	if left != (v1.Branding{Name: "Nord Telecom", Colour: "#1d4ed8"}) {
		t.Errorf("%+v", left)
	}
}
