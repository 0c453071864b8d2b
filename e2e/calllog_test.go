package e2e

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// loggedOffice has opening hours, then a menu whose key 1 leads to a queue of bob and cat. ann has no phone.
type loggedOffice struct {
	reception
	n        *node.Node
	bob, cat *caller.Line
	rows     int // that logs has seen
}

func newLoggedOffice(t *testing.T) *loggedOffice {
	ctx := within(t, 4*time.Minute)
	n := startRun(t, ctx)
	o := &loggedOffice{reception: newReception(t, ctx, n, "conf1234"), n: n}
	addUser(t, ctx, n, "ann", "conf1234")
	o.run("users", "edit", "ann", "--voice-mail", "on")
	o.run("users", "edit", "bob", "--extension", "102")
	o.run("prompts", "upload", "custom-day", menuGreeting(t), "--customer", "Acme")
	o.run("groups", "add", "Support", "--account", "conf1234", "--kind", "queue", "--members", "bob,cat", "--strategy", "all")
	o.run("groups", "add", "Menu", "--account", "conf1234", "--kind", "menu", "--greeting", "custom-day",
		"--choice", "1=Support", "--choice", "2=ann", "--choice", "3=bob")
	o.forwardToGroup(n, "conf1234", "--kind", "hours", "--zone", "UTC", "--when-open", "Menu", "--when-closed", "Menu")
	o.bob, o.cat = o.register("bob", n), o.register("cat", n)
	return o
}

func (o *loggedOffice) run(args ...string) { command(o.T, o.ctx, o.n, args...) }

func (o *loggedOffice) callMenu(key string, headers ...string) *caller.Call {
	c, err := o.phone().Call(o.ctx, caller.Dial{
		To: netip.MustParseAddrPort(o.n.SIP()), Number: receptionNumber, From: "+4930555123", Tone: parkTones["outside"], Headers: headers})
	must(o.T, err)
	must(o.T, c.AwaitTone(o.ctx, int(menuTone), 200*time.Millisecond))
	must(o.T, c.Press(key))
	return c
}

func (o *loggedOffice) ringing(line *caller.Line) *caller.Call {
	c, err := line.Ringing(o.ctx)
	must(o.T, err)
	return c
}

func (o *loggedOffice) log(args ...string) (lines []string) {
	var calls []v1.LoggedCall
	must(o.T, o.n.Read(o.ctx, &calls, append([]string{"calls", "log", "--customer", "Acme"}, args...)...))
	names := func(parties ...v1.CallParty) (list []string) {
		for _, p := range parties {
			list = append(list, cmp.Or(p.Name, p.Number, p.Kind))
		}
		return list
	}
	for _, c := range calls {
		lines = append(lines, fmt.Sprintf("%s %v %s %v", c.Direction, names(c.From, c.To), c.Outcome, names(c.AnsweredBy...)))
	}
	return lines
}

// logs expects exactly these further rows, the newest first.
func (o *loggedOffice) logs(want ...string) {
	o.Helper()
	o.rows += len(want)
	ctx, cancel := context.WithTimeout(o.ctx, 20*time.Second)
	defer cancel()
	await(o.T, ctx, fmt.Sprint("the log begins with ", want), func() ([]string, bool) {
		got := o.log()
		return got, len(got) == o.rows && slices.Equal(got[:len(want)], want)
	})
}

func (o *loggedOffice) useQueue() {
	outside := o.callMenu("1", "Privacy: id")
	o.hears(outside, "music")
	must(o.T, outside.HangUp(o.ctx))
	o.logs("incoming [withheld desk] abandoned []")

	o.dialCode(o.bob, "*54")
	o.dialCode(o.cat, "*54")
	outside = o.callMenu("1")
	o.ringing(o.bob)
	o.takes(o.cat, outside)
	o.logs("incoming [+4930555123 desk] answered [cat]")
}

func TestCallLogHasOneRowForEachCall(t *testing.T) {
	t.Parallel()
	o := newLoggedOffice(t)
	o.useQueue()
	must(t, o.callMenu("").HangUp(o.ctx))
	o.logs("incoming [+4930555123 desk] abandoned []")
	o.dialCode(o.bob, "ann") // reaches the mailbox
	o.logs("internal [bob ann] missed []")

	o.run("users", "edit", "cat", "--name", "=Kätzchen")
	for filter, want := range map[string]int{
		"--outcome=missed": 3, "--direction=internal": 1, "--user=ann": 1, "--user=bob": 2, "--group=support": 2,
		"+49 (30) 555-123": 2, "KÄTZ": 1, "102": 2, "%": 0,
	} {
		if got := o.log(filter); len(got) != want {
			t.Errorf("%s finds %q, want %d calls", filter, got, want)
		}
	}
	file := filepath.Join(t.TempDir(), "calls.csv")
	o.run("calls", "log", "--customer", "Acme", "--file", file)
	content, err := os.ReadFile(file)
	must(t, err)
	if text := string(content); strings.Count(text, "555123") != 2 || !strings.Contains(text, ",'=Kätzchen,") {
		t.Errorf("the export has a withheld number or a formula:\n%s", text)
	}
	var report v1.CallReport
	must(t, o.n.Read(o.ctx, &report, "calls", "report", "--customer", "Acme"))
	if q := report.Queues; report.Total != (v1.CallCounts{Calls: 4, Answered: 1, Missed: 3}) ||
		len(q) != 1 || q[0].Total.Calls != 2 || q[0].Total.Answered != 1 || q[0].Total.Abandoned != 1 {
		t.Errorf("the report is %+v", report)
	}
}

func TestCallLogFollowsCallsThatMove(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	o := newLoggedOffice(t)
	outside := o.callMenu("3")
	o.ringing(o.bob)
	picked, err := o.cat.Call(o.ctx, "**102")
	must(t, err)
	o.hears(outside, "cat")
	transferred := make(chan error, 1)
	go func() { transferred <- picked.Transfer(o.ctx, "102") }()
	o.takes(o.bob, outside)
	must(t, <-transferred)
	o.logs("incoming [+4930555123 desk] answered [cat bob]")

	t.Log("an attended transfer into a queue, whose agent answers later")
	outside = o.callMenu("3")
	first := o.ringing(o.bob)
	must(t, first.Answer(o.ctx))
	o.hears(outside, "bob")
	consultation, err := o.bob.Call(o.ctx, "Support")
	must(t, err)
	o.hears(consultation, "music")
	must(t, first.TransferTo(o.ctx, consultation))
	o.dialCode(o.cat, "*54")
	o.takes(o.cat, outside)
	o.logs("internal [bob Support] answered []", "incoming [+4930555123 desk] answered [bob cat]")

	t.Log("a click to call")
	connected := make(chan error, 1)
	go func() {
		_, err := o.n.Command(o.ctx, "calls", "connect", "bob", "cat", "--account", "conf1234")
		connected <- err
	}()
	first = o.ringing(o.bob)
	must(t, first.Answer(o.ctx))
	must(t, o.ringing(o.cat).Answer(o.ctx))
	must(t, <-connected)
	o.hears(first, "cat")
	must(t, first.HangUp(o.ctx))
	o.logs("internal [bob cat] answered [cat]")

	outside = o.callMenu("2")
	must(t, outside.AwaitNoTone(o.ctx, int(menuTone), 15*time.Second)) // the greeting, and then the message
	must(t, outside.HangUp(o.ctx))
	o.logs("incoming [+4930555123 desk] voice-mail []")
}

func TestManagerFindsAMissedCall(t *testing.T) {
	testenv.Long(t)
	o := newLoggedOffice(t)
	o.useQueue()
	a := signInOfficeAdmin(t, o.ctx, o.n)
	a.Holds("[...document.querySelectorAll('.tiles .figure')].slice(0, 3).map(e => e.textContent).join() === '2,1,0'")
	a.inspect("home")
	a.Evaluate("document.querySelector('.tiles [href*=missed]').click()")
	a.Shows("Number withheld", "Hung up while waiting")
	a.Holds("document.querySelectorAll('tbody tr').length === 1")
	a.Click("nav", "Call log")
	a.Shows("+4930555123", "Menu, Support")
	a.inspect("call-log")
	a.Click("main", "Reports")
	a.Shows("Missed calls by hour", "Queue Support")
	a.inspect("call-reports")
	a.Click("nav", "Switchboard")
	a.Shows("Recent calls", "+4930555123")
	a.Click("nav", "Conferences")
	a.Click("main", "History")
	a.Shows("There have been no conferences yet.")
}
