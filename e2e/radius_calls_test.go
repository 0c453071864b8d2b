package e2e

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/freeradius"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A RADIUS server authorizes a forwarded call and calls out, although the tariff has no price for them. Its time ends the calls, and
// it gets accounting for each one, also for a busy number.
func TestRADIUSDecidesCalls(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	const users = `DEFAULT Called-Station-Id == "49891111111", Auth-Type := Reject
	h323-return-code = "h323-return-code=4"
DEFAULT Called-Station-Id == "49891234567", Auth-Type := Accept
DEFAULT Auth-Type := Accept
	h323-credit-time = "h323-credit-time=8"
`
	server := freeradius.Start(t, freeradius.Config{Secret: "between us", Users: users})
	secret := filepath.Join(t.TempDir(), "secret")
	must(t, os.WriteFile(secret, []byte("between us\n"), 0o600))
	n := startRun(t, ctx, "--country", "DE", "--funds-warnings", "1s",
		"--radius-authentication", server.Authentication, "--radius-accounting", server.Accounting, "--radius-secret-file", secret)
	first := baresip.Start(t, baresip.Options{Name: "+49891234567", Tone: tone.Caller(1), Answers: true})
	second := baresip.Start(t, baresip.Options{Name: "+49401234567", Tone: tone.Caller(2), Answers: true})
	busy := sipp.Answer(t, sipp.Answerer{Status: 486})
	for prefix, address := range map[string]string{"4989": first.Address(), "4940": second.Address(), "4930": busy.Address()} {
		command(t, ctx, n, "carriers", "set", prefix, address)
		command(t, ctx, n, "routes", "add", prefix, "--number", prefix)
	}

	command(t, ctx, n, "calls", "connect", "089 1234567", "040 1234567", "--account", "conf1234")
	must(t, first.Hears(ctx, tone.Caller(2), time.Second))
	closedByNode(t, ctx, second)
	closedByNode(t, ctx, first)
	for number, why := range map[string]string{"089 1111111": "zero balance", "030 1234567": "busy"} {
		_, err := n.Command(ctx, "calls", "connect", number, "040 1234567", "--account", "conf1234")
		if err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: %v, want %s", number, err, why)
		}
	}

	desk := baresip.Start(t, baresip.Options{Name: "desk", Tone: tone.Caller(3), Answers: true})
	command(t, ctx, n, "numbers", "add", "+49 69 123450", "--forward", "sip:desk@"+desk.Address(), "--account", "conf1234")
	caller := phone(t, 0, baresip.Options{})
	must(t, caller.Call(ctx, "4969123450", n.SIP()))
	must(t, caller.Hears(ctx, tone.Caller(3), time.Second))
	closedByNode(t, ctx, caller)

	want := map[string]string{
		"originate 49891234567": "Start Stop ",
		"originate 49401234567": "Start Stop 8 s, no-funds",
		"originate 49301234567": "Stop 0 s, busy",
		"answer 4969123450":     "Start Stop 8 s, no-funds",
	}
	await(t, ctx, "the RADIUS records", func() (map[string]string, bool) {
		got := map[string]string{}
		for _, r := range server.Records(t) {
			session, status := r.Get("h323-call-origin")+" "+r.Get("Called-Station-Id"), r.Get("Acct-Status-Type")
			got[session] += status + " "
			for _, pair := range r["Cisco-AVPair"] {
				if cause, found := strings.CutPrefix(pair, "conclave-release-cause="); found {
					got[session] += fmt.Sprintf("%s s, %s", r.Get("Acct-Session-Time"), cause)
				}
			}
		}
		return got, maps.EqualFunc(got, want, strings.HasPrefix)
	})
	paid(t, ctx, n, map[string]string{"49891234567": "0.00", "49401234567": "0.00", "49301234567": "0.00", "4969123450": "0.00"})
}
