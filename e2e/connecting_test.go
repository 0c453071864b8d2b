package e2e

import (
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/web/callback"
)

// Two phones are called, one after the other, and talk. When one hangs up, so does the other, and the account pays for both calls.
func TestNumbersAreConnected(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n, w := startRun(t, ctx, "--country", "DE"), loadWords(t)
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60")
	first := baresip.Start(t, baresip.Options{Name: "+49891234567", Tone: tone.Caller(1), Answers: true})
	second := baresip.Start(t, baresip.Options{Name: "+49401234567", Tone: tone.Caller(2), Answers: true})
	busy := sipp.Answer(t, sipp.Answerer{Status: 486})
	for name, c := range map[string]struct{ address, number string }{
		"First": {first.Address(), "4989"}, "Second": {second.Address(), "4940"}, "Busy": {busy.Address(), "4930"},
	} {
		command(t, ctx, n, "carriers", "set", name, c.address)
		command(t, ctx, n, "routes", "add", name, "--number", c.number)
	}

	out := command(t, ctx, n, "calls", "connect", "089 1234567", "+49 40 1234567", "--account", "conf1234")
	if !strings.Contains(out, "they talk") {
		t.Error(out)
	}
	must(t, first.Hears(ctx, tone.Caller(2), time.Second))
	must(t, second.Hears(ctx, tone.Caller(1), time.Second))
	must(t, second.Hangup(ctx))
	closedByNode(t, ctx, first)
	paid(t, ctx, n, map[string]string{"49891234567": "0.05 hangup", "49401234567": "0.05 hangup"})

	out, err := n.Command(ctx, "calls", "connect", "089 1234567", "+49 30 1234567", "--account", "conf1234")
	if err == nil || !strings.Contains(err.Error(), "not connected: busy") {
		t.Errorf("%v: %s", err, out)
	}
	w.hears(ctx, first, prompt.CalledBusy)
	closedByNode(t, ctx, first)
	for number, why := range map[string]string{"112": "emergency", "+49 89 1234567": "both numbers are", "+1 212 5550100": "no carrier", "hello": "number"} {
		if _, err := n.Command(ctx, "calls", "connect", "+49 89 1234567", number, "--account", "conf1234"); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: %v", number, err)
		}
	}
	joined(t, ctx, n, 0)
}

// An account's number leads to its phone, which redirects the call. Only trusted targets are rung. The caller is not answered earlier.
func TestCallsAreForwarded(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.02", "--service", "incoming", "--first", "60", "--next", "60")
	desk := baresip.Start(t, baresip.Options{Name: "desk", Tone: tone.Caller(1), Answers: true})
	moved := sipp.Answer(t, sipp.Answerer{Status: 302, Contact: "sip:desk@" + desk.Address()})
	for number, trusted := range map[string]string{"4989111": "127.0.0.0/8", "4989222": "192.0.2.0/24,example.com"} {
		command(t, ctx, n, "numbers", "add", number, "--forward", "sip:100@"+moved.Address(), "--account", "conf1234", "--trust", trusted)
	}
	caller := phone(t, 0, baresip.Options{})
	must(t, caller.Call(ctx, "4989111", n.SIP()))
	must(t, caller.Hears(ctx, tone.Caller(1), time.Second))
	must(t, desk.Hears(ctx, tone.Caller(0), time.Second))
	must(t, desk.Hangup(ctx))
	closedByNode(t, ctx, caller)
	paid(t, ctx, n, map[string]string{"4989111": "0.02 hangup"})

	if refused := sipp.Call(t, ctx, sipp.Caller{Target: n.SIP(), Number: "4989222", Expect: 480}); refused.Successful != 1 {
		t.Errorf("%v", refused)
	}
	var calls []v1.Call
	must(t, json.Unmarshal([]byte(command(t, ctx, n, "calls", "list", "--output", "json")), &calls))
	traced := ""
	for _, c := range calls {
		traced += command(t, ctx, n, "calls", "show", c.ID)
	}
	if !strings.Contains(traced, "desk@"+desk.Address()+": the target is not trusted") {
		t.Error(traced)
	}
}

// A phone that talks to two callers connects them with one another, and is free.
func TestCallersAreHandedOver(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	var callers []*baresip.Phone
	talks := func(number string, desk sipp.Answerer) *sipp.Running {
		t.Helper()
		desk.End = sipp.AwaitBye
		callee := sipp.Answer(t, desk)
		command(t, ctx, n, "numbers", "add", number, "--forward", "sip:desk@"+callee.Address(), "--account", "conf1234")
		caller := phone(t, len(callers), baresip.Options{})
		must(t, caller.Call(ctx, number, n.SIP()))
		callers = append(callers, caller)
		return callee
	}
	first := talks("4989111", sipp.Answerer{})
	said := regexp.MustCompile(`(?s)From:[^\r\n]*;tag=(\S+).*SIP/2.0 200 .*To:[^\r\n]*;tag=(\S+).*Call-ID: (\S+).*ACK sip:`)
	dialog := await(t, ctx, "the first caller talks", func() ([]string, bool) {
		found := said.FindStringSubmatch(first.Result().Log())
		return found, found != nil
	})
	other := url.QueryEscape(dialog[3] + ";to-tag=" + dialog[1] + ";from-tag=" + dialog[2])
	talks("4989222", sipp.Answerer{Steps: []sipp.Step{sipp.Wait(time.Second), sipp.Refer("sip:caller@example.com?Replaces=" + other)}})
	must(t, callers[0].Hears(ctx, tone.Caller(1), time.Second))
	must(t, callers[1].Hears(ctx, tone.Caller(0), time.Second))
	must(t, callers[0].Hangup(ctx))
	closedByNode(t, ctx, callers[1])
}

// A caller of a callback number is not answered, but called back and connected to the number that it enters. The callback page does the
// same, given the PIN.
func TestCallersAreRungBack(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n, w := startRun(t, ctx, "--country", "DE"), loadWords(t)
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60")
	person := baresip.Start(t, baresip.Options{Name: "+49891234567", Tone: tone.Caller(1), Answers: true})
	friend := baresip.Start(t, baresip.Options{Name: "+49401234567", Tone: tone.Caller(2), Answers: true})
	for name, c := range map[string]struct{ address, number string }{"Person": {person.Address(), "4989"}, "Friend": {friend.Address(), "4940"}} {
		command(t, ctx, n, "carriers", "set", name, c.address)
		command(t, ctx, n, "routes", "add", name, "--number", c.number)
	}
	command(t, ctx, n, "numbers", "add", "+49 30 555", "--callback")
	command(t, ctx, n, "callbacks", "set", "089 1234567", "--account", "conf1234", "--pin", "4711")

	missed := func(from string, status int) {
		t.Helper()
		if call := sipp.Call(t, ctx, sipp.Caller{Target: n.SIP(), Number: "4930555", From: from, Expect: status}); call.Successful != 1 {
			t.Errorf("%s: %v", from, call)
		}
	}
	missed("+49891111111", 403) // nobody has confirmed that
	missed("+49891234567", 480)
	w.hears(ctx, person, prompt.EnterNumber)
	must(t, person.SendDigits(ctx, "112#"))
	w.hears(ctx, person, prompt.NoEmergency)
	must(t, person.SendDigits(ctx, "0401234567#"))
	must(t, friend.Hears(ctx, tone.Caller(1), time.Second))
	must(t, person.Hears(ctx, tone.Caller(2), time.Second))
	must(t, friend.Hangup(ctx))
	closedByNode(t, ctx, person)
	paid(t, ctx, n, map[string]string{"49891234567": "0.05 hangup", "49401234567": "0.05 hangup"})

	ask := func(number, pin string) (status int, page string) {
		t.Helper()
		answer, err := http.PostForm(n.API()+callback.Path, url.Values{"number": {number}, "pin": {pin}, "to": {"+49 40 1234567"}})
		must(t, err)
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		must(t, err)
		return answer.StatusCode, string(text)
	}
	for number, pin := range map[string]string{"+49 89 1234567": "4712", "+49 89 1111111": "4711", "<script>": "4711"} {
		if status, text := ask(number, pin); status != http.StatusForbidden || !strings.Contains(text, "wrong") || strings.Contains(text, "<script>") {
			t.Errorf("%s: %d %s", number, status, text)
		}
	}
	if status, text := ask("+49 (0)89 1234567", "4711"); status != http.StatusAccepted || !strings.Contains(text, "rings in a moment") {
		t.Errorf("%d %s", status, text)
	}
	must(t, person.Hears(ctx, tone.Caller(2), time.Second))
	must(t, person.Hangup(ctx))
	closedByNode(t, ctx, friend)
}

// paid waits for the records of outbound calls, by called number: the amount and, if given, the cause.
func paid(t *testing.T, ctx context.Context, n *node.Node, want map[string]string) {
	t.Helper()
	await(t, ctx, "the records", func() (map[string]string, bool) {
		var records []v1.XDR
		must(t, json.Unmarshal([]byte(command(t, ctx, n, "xdrs", "list", "--output", "json")), &records))
		got := map[string]string{}
		for _, r := range records {
			got[r.Called] = r.Amount.String() + " " + r.Cause
		}
		return got, maps.EqualFunc(got, want, strings.HasPrefix)
	})
}
