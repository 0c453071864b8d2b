package e2e

import (
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// newManager uses the portal at one width, and only by its menu and its buttons.
type newManager struct {
	officeAdmin
	width int64
}

const phoneWidth, desktopWidth = 390, 1280

func (m newManager) goTo(page string) {
	m.t.Helper()
	if m.width == phoneWidth {
		m.Click("*[@id='tabs']", "More")
	}
	m.Click("*[@id='menu']", page)
}

// sees waits for texts, and checks the page with axe-core.
func (m newManager) sees(picture string, texts ...string) {
	m.t.Helper()
	m.Shows(texts...)
	m.inspectAs("manager-"+picture, m.width, "light")
}

// hire leaves the dialog with the invitation or the phone's settings open.
func (m newManager) hire(name, email string) {
	m.t.Helper()
	m.Click("main", "New employee")
	m.Type("dialog [name=name]", name)
	if email != "" {
		m.Type("dialog [name=email]", email)
		m.sees("employee-form")
	}
	m.Click("dialog", "Add employee")
}

func (m newManager) buildReception() {
	m.goTo("Groups and queues")
	m.Click("main", "New queue")
	m.retype("name", "Support")
	m.Click("dialog", "Add Jürgen O'Neil (101)")
	m.Type("dialog [name=recordCalls]", " ")
	m.confirm("Add queue")
	m.sees("queue", "No caller is waiting")

	m.goTo("Phone menus")
	m.Click("main", "New menu")
	m.retype("name", "Welcome")
	m.Choose("dialog [name=file]", menuGreeting(m.t))
	m.pick("key1", "Support")
	m.pick("key2", "Ελένη")
	m.confirm("Save")
	m.sees("menu", "Key 2", "Ελένη")

	m.goTo("Opening hours")
	m.Click("main", "New opening hours")
	m.retype("name", "Office")
	m.Click("dialog", "Remove") // the weekdays, so that it is open whenever the test runs
	m.pick("open", "Welcome")
	m.pick("closed", "Mailbox of Cat")
	m.confirm("Save")
	m.sees("hours", "Turn the night key on")

	m.goTo("Numbers")
	m.Click("main", "Choose destination")
	m.pick("destination", "Office")
	m.confirm("Save")
	m.sees("numbers", "Change destination", "Office")
	m.Click("main", "Change destination")
	m.Shows("Your outside calls show this number.")
	m.confirm("Save")
}

func TestANewManagerRunsThePhoneSystem(t *testing.T) {
	testenv.Long(t)
	for _, width := range []int64{desktopWidth, phoneWidth} {
		t.Run(fmt.Sprint(width), func(t *testing.T) { newManagersFirstDay(t, width) })
	}
}

func newManagersFirstDay(t *testing.T, width int64) {
	ctx := within(t, 5*time.Minute)
	n := startRun(t, ctx)
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.02", "--service", "incoming")
	command(t, ctx, n, "numbers", "add", receptionNumber, "--account", "conf1234")
	command(t, ctx, n, "office", "set", "Acme", "--allow-recording")
	m := newManager{signInOfficeAdmin(t, ctx, n), width}
	m.sees("first-home")

	t.Log("the manager adds three employees, and leads the number through opening hours and a menu to a queue")
	m.goTo("Employees")
	m.hire("Jürgen O'Neil", "juergen@example.com")
	invitation := m.shownOnce("Link")
	m.confirm("Done")
	m.hire("Ελένη", "")
	desk := m.configurePhone(1)
	cat := "Cat <b>Jones</b>"
	if width == desktopWidth {
		cat = "Cat Jones" // scripts/screenshots puts this run's pictures into the manual
	}
	m.hire(cat, "")
	m.confirm("Done")
	m.sees("employees", cat, "103", "Invited", "Online")
	m.buildReception()

	t.Log("one password takes an employee from the invitation to the softphone")
	agent := openSoftphone(t, ctx, invitation)
	agent.Type("[name=password]", "purple staple battery")
	agent.Click("form", "Continue")
	agent.Shows("Open the browser phone")
	agent.Open(n.API() + "/phone/")
	agent.Listen()
	agent.Shows("Ready for calls.")

	t.Log("one caller talks to the queue's agent, and another gives up")
	dial := func(nth int, key string) *baresip.Phone {
		p := phone(t, nth, baresip.Options{})
		must(t, p.Dial(ctx, receptionNumber, n.SIP()))
		must(t, p.Hears(ctx, menuTone, 300*time.Millisecond))
		must(t, p.SendDigits(ctx, key))
		return p
	}
	answered := dial(2, "1")
	agent.Click("main", "Answer")
	agent.Shows("This call is being recorded.")
	agent.Hears(tone.Caller(2))
	must(t, answered.Hears(ctx, pageTone, time.Second))
	must(t, answered.Hangup(ctx))
	missed := dial(3, "2")
	rings(t, ctx, desk)
	must(t, missed.Hangup(ctx))

	t.Log("the manager finds the missed call, and plays the recording")
	m.goTo("Home")
	m.sees("home", "See who has called")
	m.Type("main a[href*=missed]", "\r")
	m.sees("missed", "Missed calls include", "caller3")
	m.Hides("caller2")
	m.goTo("Call log")
	m.sees("log", "caller2", "Answered")
	m.Click("main", "Play")
	m.Holds("document.querySelector('dialog audio')?.currentTime > 0.5")
	m.sees("recording")
	m.confirm("Close")

	t.Log("a removed employee cannot call")
	m.goTo("Employees")
	m.Click("tbody", "Jürgen O'Neil")
	m.sees("employee", "Online", "caller2")
	m.Click("main", "Remove")
	m.Shows("check them afterwards: Support.")
	m.confirm("Remove")
	m.Shows("New employee")
	agent.dial("102")
	agent.Shows("You have been signed out.")

	t.Log("the manager gives herself a phone")
	m.Click("tbody", "Anna")
	m.Click("main", "Add extension")
	m.Click("dialog", "Add extension")
	m.Type("[name=email]", "anna@example.com")
	m.Type("[name=password]", "four words are enough\r")
	m.Shows("Open the mailbox")
	m.goTo("My phone")
	m.sees("own-phone", "Open the browser phone")
}
