package e2e

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A node starts without the database, and places calls for the API, a callback, a phone and a room, until the offline credit is
// used up. When the database is back, each call is charged once.
func TestCallsOutWithoutTheDatabase(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx, w := within(t, 2*time.Minute), loadWords(t)
	dsn := postgres.Start(t)
	proxy := postgres.NewProxy(t, dsn)
	out, err := exec.CommandContext(ctx, node.Program(t), "init", "--store", dsn).Output()
	must(t, err)
	n := node.Start(t, node.Options{Command: []string{"run"}, Flags: []string{"--store", proxy.DSN(), "--node", "m1", "--country", "DE"},
		Token: regexp.MustCompile(`cv_\w+`).FindString(string(out))})
	must(t, n.WaitReady(ctx))
	provisionNode(t, ctx, n)
	first := baresip.Start(t, baresip.Options{Name: "+49891234567", Tone: tone.Caller(1), Answers: true})
	second := baresip.Start(t, baresip.Options{Name: "+49401234567", Tone: tone.Caller(2), Answers: true})
	for _, args := range [][]string{
		{"tariffs", "set-rate", "Standard", "0.01", "--first", "600", "--next", "600"},
		{"tariffs", "set-rate", "Standard", "0.01", "--service", "outgoing", "--first", "600", "--next", "600"},
		{"accounts", "edit", "acme-1", "--calls-at-once", "2", "--offline-credit", "0.85"},
		{"carriers", "set", "First", first.Address()}, {"routes", "add", "First", "--number", "4989"},
		{"carriers", "set", "Second", second.Address()}, {"routes", "add", "Second", "--number", "4940"},
		{"numbers", "add", "+49 30 555", "--callback"},
		{"callbacks", "set", "089 1234567", "--account", "acme-1", "--to", "040 1234567"},
	} {
		command(t, ctx, n, args...)
	}
	addUser(t, ctx, n, "bob", "acme-1")
	changed := time.Now()
	must(t, n.AwaitMetric(ctx, "conclave_copy_age_seconds", nil, func(age float64) bool { return age+1 < time.Since(changed).Seconds() }))
	proxy.Cut()
	n.Kill9()
	must(t, n.Restart(ctx))

	connect := []string{"calls", "connect", "089 1234567", "040 1234567", "--account", "acme-1"}
	refused := func(why string) {
		t.Helper()
		if _, err := n.Command(ctx, connect...); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%v, want %q", err, why)
		}
	}
	idle := func() { must(t, n.AwaitMetric(ctx, "conclave_calls", nil, func(v float64) bool { return v == 0 })) }
	talk := func() {
		t.Helper()
		must(t, first.Answered(ctx))
		must(t, second.Answered(ctx))
		must(t, first.Hears(ctx, tone.Caller(2), time.Second))
		must(t, second.Hears(ctx, tone.Caller(1), time.Second))
		refused("limit of concurrent outbound calls")
		must(t, second.Hangup(ctx))
		closedByNode(t, ctx, first)
		_, err := second.Closed(ctx)
		must(t, err)
		idle()
	}
	command(t, ctx, n, connect...)
	talk()
	if call := sipp.Call(t, ctx, sipp.Caller{Target: n.SIP(), Number: "4930555", From: "+49891234567", Expect: 480}); call.Successful != 1 {
		t.Errorf("the callback: %v", call)
	}
	talk()

	bob := deskPhone(t, ctx, 3, "bob", n.SIP(), baresip.Options{})
	must(t, bob.Call(ctx, "0891234567", n.SIP()))
	must(t, bob.Hears(ctx, tone.Caller(1), time.Second))
	must(t, bob.Hangup(ctx))
	idle()

	host := phone(t, 0, baresip.Options{})
	must(t, host.Call(ctx, operatorNumber, n.SIP()))
	must(t, host.SendDigits(ctx, "7654321#"))
	joined(t, ctx, n, 1)
	must(t, host.SendDigits(ctx, "#1"))
	w.hears(ctx, host, prompt.EnterNumber)
	must(t, host.SendDigits(ctx, "0401234567#"))
	w.hears(ctx, second, prompt.AcceptCall)
	must(t, second.SendDigits(ctx, "1"))
	must(t, host.Hears(ctx, tone.Caller(2), time.Second))
	refused("the offline credit is used up")
	must(t, second.Hangup(ctx))
	must(t, host.Hangup(ctx))
	idle()

	proxy.Heal()
	await(t, ctx, "eight charges of 0.10 are booked", func() (account v1.Account, booked bool) {
		err := n.Read(ctx, &account, "accounts", "show", "acme-1")
		return account, err == nil && account.Balance.String() == "9.20" && account.Reserved == 0
	})
	if records := charges(t, func(args ...string) string { return command(t, ctx, n, args...) }, 8); len(records) != 8 {
		t.Errorf("%+v", records)
	}
	command(t, ctx, n, "billing", "verify")
}
