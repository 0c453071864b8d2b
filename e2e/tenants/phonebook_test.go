package tenants

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
)

func (f *firm) block(number string) made {
	return f.send(f.token, "POST /blocked-callers", `{"number":%q}`, number)
}

func TestBlockedCallersAndContacts(t *testing.T) {
	t.Parallel()
	run(t, map[string]func(*world){
		"each kind of number": blockAtEachNumber, "another customer": blockAnotherCustomer, "withheld": blockWithheld, "names": nameContacts,
		"erasure": eraseContact,
	}, "--country", "DE")
}

func blockAtEachNumber(w *world) {
	f, pest := w.firm(), w.outsider()
	bob := f.user()
	f.price("incoming", "0.10")
	_, room := f.room()
	numbers := []string{f.numberOf(bob.name), f.queue(bob), f.hotline(), room}
	entry := f.block("0" + pest.name[3:])
	for _, number := range numbers {
		pest.isRefused(number, 603)
	}
	var calls []v1.Call
	w.await("the customer sees the calls", func() bool {
		calls = slices.DeleteFunc(list[v1.Call](w, f.token, "/calls"), func(c v1.Call) bool { return c.Cause != "caller-blocked" })
		return len(calls) == len(numbers)
	})
	if _, story := w.ask(f.token, "GET /calls/"+calls[0].ID, ""); !strings.Contains(story, "blocked callers (entry "+pest.name) {
		w.Errorf("the verdict lacks the reason: %s", story)
	}
	if logged := list[v1.LoggedCall](w, f.token, "/call-log?outcome=blocked"); len(logged) != len(numbers) {
		w.Errorf("the call log has %+v", logged)
	}
	if records := f.records(); len(records) > 0 {
		w.Errorf("blocked calls have the usage records %+v", records)
	}
	w.hangUp(pest.dial(w.firm().hotline()))
	pest.headers = []string{"Priority: psap-callback"}
	w.hangUp(pest.dial(numbers[2]))
	pest.headers = nil
	w.send(f.token, "DELETE /blocked-callers/"+entry.ID, "")
	w.hangUp(pest.dial(numbers[2]))
}

func blockAnotherCustomer(w *world) {
	f, other, outsider := w.firm().spy(), w.firm(), w.outsider()
	bob, eve := f.user(), other.user()
	evesNumber := other.numberOf(eve.name)
	w.command("users", "edit", eve.name, "--number", evesNumber)
	_, room := f.room()
	numbers := []string{f.numberOf(bob.name), f.hotline(), room}
	for n := range 20 { // more than a node keeps in memory
		f.block(fmt.Sprintf("+43 %d*", n))
	}
	f.block("+49*")
	for _, number := range numbers {
		eve.isRefused(number, 603)
	}
	other.forward(eve, numbers[0])
	outsider.isRefused(evesNumber, 603)
	other.pays(other.account, "0")

	f.block("anonymous")
	w.hangUp(bob.dial(numbers[1]))
	f.finish(eve.name)
}

func blockWithheld(w *world) {
	c := newWithheldCall(w)
	number := c.hotline()
	c.block("+49*")
	w.hangUp(c.stranger.dial(number))
	c.block("anonymous")
	c.stranger.isRefused(number, 603)
	c.finish(c.secret())
}

func eraseContact(w *world) {
	f := w.firm()
	dora := w.send(f.token, "POST /contacts", `{"name":"Dora","company":"Diaz","number":"040 5551234"}`)
	w.send(f.token, "POST /contacts", `{"name":"Emil","number":"040 5551235"}`)
	w.send(f.token, "PATCH /contacts/"+dora.ID, `{"name":"Dora Lee"}`)
	w.send(f.token, "DELETE /contacts/"+dora.ID, "")
	w.send(f.token, "POST /erasures", `{"number":"+49 40 5551234"}`)
	w.await("the audit trail has only the other contact", func() bool {
		_, trail := w.ask(f.token, "GET /audit", "")
		return strings.Contains(trail, "Emil") && !regexp.MustCompile("Dora|Diaz|5551234").MatchString(trail)
	})
}

func nameContacts(w *world) {
	f, other, dora, mobile := w.firm(), w.firm(), w.outsider(), w.outsider()
	bob, cat, eve := f.user(), f.user(), other.user()
	w.command("contacts", "add", `Dora "D" Díaz`, "--customer", f.name, "--mobile", dora.name)
	shows := func(want bool, far *caller.Call) {
		w.Helper()
		if strings.Contains(far.Invite(), `From: "Dora \"D\" Díaz"`) != want {
			w.Errorf("want the name: %t, in\n%s", want, far.Invite())
		}
		w.hangUp(far)
	}
	number := f.numberOf(bob.name)
	reach := func(callee *party) *caller.Call { _, far := dora.calls(number, callee); return far }
	shows(true, reach(bob))
	shows(true, w.transfers(reach(bob), cat.name, cat))
	dora.dial(f.queue(cat))
	shows(true, cat.answer())
	dora.headers = []string{"Privacy: id"}
	shows(false, reach(bob))
	dora.headers = nil
	for to, callee := range map[string]*party{mobile.name: mobile, other.numberOf(eve.name): eve} {
		f.forward(bob, to)
		shows(false, reach(callee))
	}
	w.await("the log finds all but the withheld call by name", func() bool {
		return len(list[v1.LoggedCall](w, f.token, "/call-log?search=dora")) == 5
	})
}
