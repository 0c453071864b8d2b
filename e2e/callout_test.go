package e2e

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// An operator, a moderator and the room itself dial out. A callee who presses a digit joins; an answering machine and a busy callee do
// not. The account pays for the calls and the joined callees' stays.
func TestPeopleAreCalledIn(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n, w := startRun(t, ctx, "--country", "DE"), loadWords(t)
	addRoom(t, ctx, n, "Demo room", "123456", "987654", "--call", "040 1234567")
	account := command(t, ctx, n, "accounts", "show", "conf1234")
	if !strings.Contains(account, "domestic numbers (DE)") {
		t.Errorf("a new account does not say what it may call:\n%s", account)
	}
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60")
	person := baresip.Start(t, baresip.Options{Name: "+49891234567", Tone: tone.Caller(1), Answers: true})
	machine := baresip.Start(t, baresip.Options{Name: "+49401234567", Tone: tone.Caller(2), Answers: true}) // plays its greeting, and presses nothing
	for name, c := range map[string]struct{ address, number string }{
		"Person":  {person.Address(), "4989"},
		"Machine": {machine.Address(), "4940"},
		"Busy":    {sipp.Answer(t, sipp.Answerer{Status: 486}).Address(), "4930"},
	} {
		command(t, ctx, n, "carriers", "set", name, c.address)
		command(t, ctx, n, "routes", "add", name, "--number", c.number)
	}
	host := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, host, "987654#")
	joined(t, ctx, n, 1)

	// By DTMF: a number, then #.
	must(t, host.SendDigits(ctx, "#1"))
	w.hears(ctx, host, prompt.EnterNumber)
	must(t, host.SendDigits(ctx, "0049891234567#"))
	w.hears(ctx, person, prompt.AcceptCall)
	must(t, person.SendDigits(ctx, "1"))
	joined(t, ctx, n, 2)
	must(t, host.Hears(ctx, tone.Caller(1), time.Second))
	must(t, person.Hears(ctx, tone.Caller(0), time.Second))

	must(t, host.SendDigits(ctx, "#1"))
	w.hears(ctx, host, prompt.EnterNumber)
	must(t, host.SendDigits(ctx, "112#"))
	w.hears(ctx, host, prompt.NoEmergency)

	// By the command.
	out, err := n.Command(ctx, "rooms", "call", "Demo room", "+49 30 1234567", "112")
	if err == nil || !strings.Contains(out, "+49 30 1234567: busy") || !strings.Contains(out, "112: emergency") {
		t.Errorf("%v: %s", err, out)
	}
	w.hears(ctx, machine, prompt.AcceptCall) // when the conference had begun
	joined(t, ctx, n, 2)
	must(t, person.Hangup(ctx))
	joined(t, ctx, n, 1)
	must(t, host.Hangup(ctx))

	var records []v1.XDR
	await(t, ctx, "five records", func() ([]v1.XDR, bool) {
		records = nil
		must(t, json.Unmarshal([]byte(command(t, ctx, n, "xdrs", "list", "--output", "json")), &records))
		return records, len(records) == 5
	})
	costs := map[string]string{}
	for _, r := range records {
		costs[r.Service+" "+r.Caller+" "+r.Called] = r.Amount.String() + " " + r.Cause
	}
	for what, want := range map[string]string{
		"conferencing caller0 18665552637":     "0.03 hangup",
		"conferencing 49891234567 18665552637": "0.03 hangup",
		"outgoing 18665552637 49891234567":     "0.05 hangup",
		"outgoing 18665552637 49301234567":     "0.00 busy",
		"outgoing 18665552637 49401234567":     "0.05 no-input",
	} {
		if costs[what] != want {
			t.Errorf("%s: %q, want %q", what, costs[what], want)
		}
	}
	if t.Failed() {
		t.Log(costs)
	}
}

// On a single machine, the test callee demonstrates the outcomes of calls.
func TestTestTelephone(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := node.Start(t, node.Options{})
	must(t, n.WaitReady(ctx))
	out, err := n.Command(ctx, "rooms", "call", "Demo room", "+49 89 1234560", "+49 89 1234561", "+49 89 1234563")
	for _, want := range []string{"+49 89 1234560: in the conference", "+49 89 1234561: busy", "+49 89 1234563: answered, but did not join"} {
		if err == nil || !strings.Contains(out, want) {
			t.Errorf("%v: %s, want %q", err, out, want)
		}
	}
	caller := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, caller, "987654#")
	joined(t, ctx, n, 2)
}
