package callflow

import (
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

func (f *firm) forwards(user string, when dialplan.ForwardCondition, to string) {
	f.must(f.nodes["a"].forwarding.Forward(f.room.CustomerID, f.user(user), when, to))
}

func (f *firm) mobileOf(user string) *firmLine {
	l := f.line("")
	number, _ := l.expect()
	f.forwards(user, dialplan.ForwardMobile, number)
	return l
}

// isAsked answers at a mobile, and returns when it is asked for its key.
func (l *firmLine) isAsked() {
	l.Helper()
	l.awaitRing()
	l.lift()
	l.hearsWords(0)
}

func (f *firm) mobileRecords() []store.XDR {
	return slices.DeleteFunc(f.xdrs(), func(x store.XDR) bool { return "+"+x.Called != personNumber })
}

func (f *firm) bobPaidOnce() {
	f.Helper()
	if x := f.outsideCall(personNumber); len(f.mobileRecords()) != 1 || x.AccountID != f.bobsAccount || store.TotalOf(x) <= 0 {
		f.Errorf("the records of the mobile: %+v", f.mobileRecords())
	}
}

func TestMobileAcceptsWithAKey(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	ann, desk, mobile := f.line("ann"), f.registered("bob"), f.mobileOf("bob")
	answered := ann.dial("bob")
	desk.awaitRing()
	mobile.isAsked()
	if lamp := f.onBoard("a", "bob", 2); len(answered) > 0 || !lamp[0].Ringing() || !lamp[1].Ringing() {
		t.Fatalf("the answer alone has taken the call: %+v", lamp)
	}
	mobile.sendKeys("1")
	f.must(<-answered)
	ann.talksTo(mobile)
	ann.shows("bob")
	if lamp := f.onBoard("a", "bob", 1); lamp[0].Ringing() || lamp[0].Remote != "ann" {
		t.Errorf("bob's lamp: %+v", lamp)
	}
	if c := f.nodes["a"].engine.Node.Calls.Find(func(c *call.Call) bool { return c.Live().To != "bob" }); c != nil {
		t.Errorf("a live call shows %s", c.Live().To)
	}
	ann.hangsUpOn(mobile)
	f.bobPaidOnce()
}

// In each case ann calls, bob's mobile answers, and the returned line gets the call.
func TestMobileBesideOtherFeatures(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	forwarded := func(when dialplan.ForwardCondition) func(*firm, *firmLine, func(string)) *firmLine {
		return func(f *firm, mobile *firmLine, dial func(string)) *firmLine {
			f.changeOffice(func(o *store.Office) { o.RingTime = 5 * time.Second })
			f.forwards("bob", when, "cat")
			cat := f.registered("cat")
			dial("bob")
			mobile.awaitBye()
			cat.awaitRing()
			cat.lift()
			return cat
		}
	}
	for name, play := range map[string]func(f *firm, mobile *firmLine, dial func(string)) *firmLine{
		"no answer":    forwarded(dialplan.ForwardNoAnswer),
		"unregistered": forwarded(dialplan.ForwardUnregistered),
		"a ring group": func(f *firm, mobile *firmLine, dial func(string)) *firmLine {
			f.putGroup("sales", "201", store.GroupSettings{Members: []string{"bob", "cat"}})
			dial("201")
			mobile.sendKeys("1")
			return mobile
		},
		"the desk answers": func(f *firm, mobile *firmLine, dial func(string)) *firmLine {
			desk := f.registered("bob")
			dial("bob")
			desk.lift()
			mobile.awaitBye()
			return desk
		},
		"the mobile declines": func(f *firm, mobile *firmLine, dial func(string)) *firmLine {
			desk := f.registered("bob")
			dial("bob")
			mobile.sendKeys("9")
			mobile.awaitBye()
			f.hasCalls("a", 2)
			desk.lift()
			return desk
		},
		"a pickup": func(f *firm, mobile *firmLine, dial func(string)) *firmLine {
			dial("bob")
			cat := f.line("cat")
			f.must(<-cat.dial("**bob"))
			mobile.awaitBye()
			return cat
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFirm(t)
			ann, mobile := f.line("ann"), f.mobileOf("bob")
			var answered <-chan error
			winner := play(f, mobile, func(number string) {
				answered = ann.dial(number)
				mobile.isAsked()
			})
			f.must(<-answered)
			ann.talksTo(winner)
			ann.hangsUpOn(winner)
			f.bobPaidOnce()
		})
	}
}

func TestMobileTakesATransfer(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	f := newFirm(t)
	ann, cat, mobile := f.line("ann"), f.line("cat"), f.mobileOf("bob")
	ann.calls(cat)
	statuses := cat.refer("bob@test")
	mobile.isAsked()
	mobile.sendKeys("1")
	cat.notified(statuses, 200)
	ann.talksTo(mobile)
	ann.shows("bob")
	ann.hangsUpOn(mobile)
	f.bobPaidOnce()
}

func TestMobileStaysSilent(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	mobile := f.mobileOf("bob")
	f.forwards("cat", dialplan.ForwardMobile, personNumber) // without the right to call out
	f.line("ann").isRefused(480, "cat")
	f.line("").isRefused(480, receptionNumber, signaling.Header{Name: "Diversion", Value: "<sip:" + personNumber + "@example.com>"})
	f.line("").isRefused(480, receptionNumber, signaling.Header{Name: "P-Asserted-Identity", Value: "<tel:" + personNumber + ">"})
	f.must(f.nodes["a"].forwarding.SetDoNotDisturb(f.room.CustomerID, f.user("bob"), true))
	f.line("ann").isRefused(486, "bob")
	f.nothingLeft()
	mobile.hasNotRung()
}

func TestMobileRingsForTwoCallersAtMost(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	carrier := f.refusingCarrier(t)
	f.forwards("bob", dialplan.ForwardMobile, secondNumber)
	var results []<-chan error
	for range 2 {
		results = append(results, f.line("ann").dial("bob"))
		receive(f, carrier.rang, "the mobile rings")
	}
	f.line("cat").isRefused(480, "bob")
	carrier.statuses <- 404
	carrier.statuses <- 486
	for _, result := range results {
		if status := f.finalStatus(result); status != 480 {
			t.Errorf("the caller gets the mobile's response: %d", status)
		}
	}
	f.nothingLeft()
}

func TestMobileAndDeskAnswerAtOnce(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	f := newFirm(t)
	ann, desk, mobile := f.line("ann"), f.registered("bob"), f.mobileOf("bob")
	answered := ann.dial("bob")
	desk.awaitRing()
	mobile.isAsked()
	// The desk has won, but the mobile's key is handled before its release.
	c := f.findCall("a", func(c *call.Call) bool { return c.Party.MobileOf != "" })
	f.must(c.InTurn(func() error {
		close(desk.lifted)
		err := <-answered
		c.Emit(call.DTMF{Digit: '1'})
		return err
	}))
	mobile.awaitBye()
	ann.talksTo(desk)
	ann.hangsUpOn(desk)
	f.bobPaidOnce()
}
