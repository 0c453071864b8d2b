package e2e

import (
	"fmt"
	"net/netip"
	"path/filepath"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

var menuTone = tone.Caller(5)

func menuGreeting(t *testing.T) (file string) {
	file = filepath.Join(t.TempDir(), "greeting.wav")
	must(t, tone.Sine(8000, menuTone, -20, 30*time.Second).WriteWAV(file))
	return file
}

// retype replaces the text of a dialog's field.
func (a officeAdmin) retype(name, text string) {
	a.t.Helper()
	a.pick(name, "")
	a.Type(fmt.Sprintf("dialog [name=%s]", name), text)
}

// pick chooses an option of a dialog's list by its text, or sets a date or a time.
func (a officeAdmin) pick(name, text string) {
	a.t.Helper()
	field := fmt.Sprintf("document.querySelector('dialog [name=%s]')", name)
	a.Holds(field + " !== null")
	a.Evaluate(fmt.Sprintf(`{ const f = %s, text = %q;
		f.value = f.options ? [...f.options].find(o => o.text.includes(text)).value : text;
		f.dispatchEvent(new Event('change', {bubbles: true})); }`, field, text))
}

func TestHoursAndMenuAreSetUpInThePortal(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startRun(t, ctx)
	a, r := signInOfficeAdmin(t, ctx, n), reception{t, ctx}
	a.Click("nav", "Employees")
	var phones []*baresip.Phone
	for i, name := range []string{"ann", "bob", "cat"} {
		a.Click("main", "New phone or PBX")
		a.Type("dialog [name=username]", name)
		a.Type("dialog [name=extension]", fmt.Sprint(101+i))
		a.Click("dialog", "Add user")
		phones = append(phones, a.configurePhone(i+1))
	}

	a.Click("nav", "Phone menus")
	a.Click("main", "New menu")
	a.retype("name", "Day menu")
	a.Choose("dialog [name=file]", menuGreeting(t))
	a.pick("key1", "(101)")
	a.pick("key2", "Another number")
	a.retype("key2Typed", "nobody")
	a.Click("dialog", "Save")
	a.Holds("document.querySelector('[name=key2Typed][aria-invalid]') !== null")
	a.pick("key2", "(102)")
	a.inspect("menu-form")
	a.confirm("Save")
	a.Shows("Key 1", "ann")

	auckland, err := time.LoadLocation("Pacific/Auckland")
	must(t, err)
	now := time.Now().In(auckland)
	openThreeHours := func(from time.Time) {
		a.pick("from0", from.Format("15:00"))
		a.pick("to0", from.Add(3*time.Hour).Format("15:00"))
		a.Evaluate("for (const day of document.querySelectorAll('dialog [name=days0]')) day.checked = true")
	}
	a.Click("nav", "Opening hours")
	a.Click("main", "New opening hours")
	for name, text := range map[string]string{
		"name": "Main", "extension": "100", "zone": auckland.String(), "open": "Day menu", "closed": "(103)", "holiday": "(102)",
	} {
		a.pick(name, text)
	}
	openThreeHours(now.Add(-time.Hour))
	a.inspect("hours-form")
	a.confirm("Save")
	a.Shows("Turn the night key on", "*28100")
	command(t, ctx, n, "numbers", "add", receptionNumber, "--account", "conf1234")
	a.Click("nav", "Numbers")
	a.Shows("calls are refused")
	a.inspect("numbers")
	a.Click("main", "Choose destination")
	a.pick("destination", "Main")
	a.confirm("Save")
	a.Click("tbody", "Main")
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.02", "--service", "incoming", "--first", "600", "--next", "60")

	reaches := func(key string, nth int) {
		t.Helper()
		outside := phone(t, 0, baresip.Options{})
		must(t, outside.Dial(ctx, receptionNumber, n.SIP()))
		if key != "" {
			must(t, outside.Hears(ctx, menuTone, 300*time.Millisecond))
			must(t, outside.SendDigits(ctx, key))
		}
		rings(t, ctx, phones[nth])
		must(t, phones[nth].Accept(ctx))
		must(t, outside.Hears(ctx, tone.Caller(nth+1), 300*time.Millisecond))
		must(t, outside.Hangup(ctx))
		_, err := phones[nth].Closed(ctx)
		must(t, err)
	}
	t.Log("by day the caller chooses")
	reaches("1", 0)

	t.Log("a phone's night key closes the office, and the portal opens it again")
	addUser(t, ctx, n, "desk", "conf1234")
	desk := r.register("desk", n)
	lamp := r.lamp(desk, "*28100")
	r.dialCode(desk, "*28100")
	must(t, lamp.Await(ctx, caller.Lit))
	reaches("", 2)
	a.Click("main", "Turn the night key off")
	must(t, lamp.Await(ctx, caller.Dark))
	reaches("2", 1)

	t.Log("the clock closes it too, and the number follows a new name")
	a.Click("main", "Edit")
	a.retype("name", "Head office")
	openThreeHours(now.Add(2 * time.Hour))
	a.confirm("Save")
	reaches("", 2)
	a.Click("main", "Add holiday")
	a.pick("first", now.Format(time.DateOnly))
	a.pick("last", now.AddDate(0, 0, 1).Format(time.DateOnly))
	a.inspect("holiday-form")
	a.confirm("Add")
	a.Shows("Closed for a holiday")
	a.inspect("hours")
	reaches("", 1)
	r.charged(n, 5)
	var prompts []v1.Prompt
	must(t, n.Read(ctx, &prompts, "prompts", "list"))
	if len(prompts) != 1 {
		t.Errorf("the refused form has left its upload: %v", prompts)
	}
}

// The night key is pressed at one site, and a caller at the other loses its node during the night's menu.
func TestMenuOutlivesItsNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	lost, b1 := c.nodes["a1"], c.nodes["b1"]
	r := newReception(t, ctx, b1, "acme-1")
	command(t, ctx, b1, "prompts", "upload", "custom-night", menuGreeting(t), "--customer", "Acme")
	command(t, ctx, b1, "groups", "add", "night", "--account", "acme-1", "--kind", "menu", "--greeting", "custom-night", "--choice", "1=bob")
	r.forwardToGroup(b1, "acme-1", "--kind", "hours", "--zone", "UTC", "--when-open", "cat", "--when-closed", "night")
	bob := r.register("bob", b1)
	r.dialCode(bob, "*28200")
	r.awaitQueue(lost, "the night key is on", func(s v1.GroupStatus) bool { return s.Hours.Night })

	at := netip.MustParseAddrPort(lost.SIP())
	outside, err := r.phone().Call(ctx, caller.Dial{To: at, Number: receptionNumber, Tone: parkTones["outside"]})
	must(t, err)
	must(t, outside.AwaitTone(ctx, int(menuTone), 3*time.Second)) // meanwhile the call is replicated
	lost.Kill9()
	must(t, outside.AwaitNoTone(ctx, int(menuTone), 200*time.Millisecond))
	must(t, outside.AwaitTone(ctx, int(menuTone), time.Second))
	must(t, outside.Press("1"))
	r.takes(bob, outside)
	must(t, lost.Restart(ctx))
	must(t, lost.WaitReady(ctx))
	r.charged(b1, 1)
	c.balanced()
}
