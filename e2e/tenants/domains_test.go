package tenants

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
)

func TestSIPDomains(t *testing.T) {
	t.Parallel()
	run(t, map[string]func(*world){
		"namesakes do not reach or see each other": namesakesStayApart,
		"a lockout stays in its domain":            lockOutNamesake,
		"older users go on":                        keepOlderUsers,
		"a search finds refused calls":             findRefusedInDomain,
		"refusals name the fix":                    refuseDomains,
	})
}

func TestTheOfficeInASIPDomain(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	run(t, map[string]func(*world){
		"calls": callsInDomain, "voice mail": voiceMailInDomain, "erasure": eraseNamesake, "baresip": baresipInDomain,
	})
}

func (f *firm) domain() string { return strings.ToLower(f.name) + ".example.com" }

func (w *world) firmWithDomain() *firm {
	f := w.firm()
	w.command("customers", "edit", f.name, "--domain", f.name+".Example.com")
	return f
}

// member registers the phone of a new user in the firm's domain.
func (f *firm) member(name string) *party {
	f.Helper()
	f.send("", "PUT /sip-users/"+name, `{"account":%q,"password":%q}`, f.account, password)
	p, err := f.registerIn(strings.ToUpper(f.domain()), name, password)
	f.must(err)
	return p
}

func (f *firm) registerIn(domain, name, password string) (*party, error) {
	phone, err := caller.Open(caller.Options{Address: netip.MustParseAddr(f.host), Domain: domain, Tones: []int{outsideTone, phoneTone}})
	f.must(err)
	f.Cleanup(func() { f.must(phone.Close()) })
	line, err := phone.Register(f.ctx, caller.Account{Server: f.sip, User: name, Password: password, Tone: phoneTone})
	return &party{world: f.world, name: name, phone: phone, line: line}, err
}

func (p *party) watches(event, target string) *caller.Subscription {
	p.Helper()
	s, err := p.line.Subscribe(p.ctx, event, target)
	p.must(err)
	return s
}

var mangledAddress = regexp.MustCompile(`%40|@[\w.]+@`)

// reads checks that a text matches some patterns, and has no address with two domains.
func (w *world) reads(text string, patterns ...string) {
	w.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) || mangledAddress.MatchString(text) {
			w.Errorf("want %s and plain addresses in:\n%s", pattern, text)
		}
	}
}

func (w *world) responds(token, request, body, pattern string) {
	w.Helper()
	status, text := w.ask(token, request, "%s", body)
	w.reads(fmt.Sprint(status, " ", text), pattern)
}

func namesakesStayApart(w *world) {
	a, b := w.firmWithDomain(), w.firmWithDomain()
	a1, a2, alice, b1, b2 := a.member("101"), a.member("102"), a.member("alice"), b.member("101"), b.member("102")
	ours, theirs := alice.watches("dialog", "101"), b2.watches("dialog", "101")

	near, far := a2.calls("101", a1)
	w.reads(far.Invite(), `From: .*<sip:102@`, `To: <sip:101@`+a.domain())
	w.must(ours.Await(w.ctx, caller.Lit))
	w.reads(ours.Shown().Body, `sip:101@`)
	far = w.transfers(far, "alice", alice)
	w.reads(far.Invite(), `From: .*<sip:102@`, `Referred-By: <sip:101@`)
	a.finishCall(near, far)
	w.must(a2.line.Text(w.ctx, "101", "hello", 200))
	if got := a1.line.Messages(); len(got) != 1 || got[0].From != "102" {
		w.Errorf("101 has the messages %+v", got)
	}

	for _, name := range []string{"alice", "101%40" + a.domain()} {
		b2.isRefused(name, 404)
		w.must(b2.line.Text(w.ctx, name, "hello", 404))
		if _, err := b2.line.Subscribe(w.ctx, "dialog", name); err == nil {
			w.Errorf("another customer watches %s", name)
		}
		w.responds(b.token, "GET /sip-users/"+name, "", "^404")
	}
	w.responds(b.token, "GET /sip-users/101?realm="+a.domain(), "", "^404")
	w.responds(b.token, "GET /sip-users/101", "", `"username":"101@`+b.domain())
	w.responds(b.token, "GET /sip-users/101/calls", "", `"items":\[\]`)
	w.responds(a.token, "GET /sip-users/101/calls", "", `"party":"102"`)
	w.reads(w.command("users", "calls", "101@"+a.domain()), `102 +101`)
	shines := func(n caller.Notification) bool { return n.Lamp != caller.Dark }
	if len(b1.phone.Calls())+len(b1.line.Messages()) > 0 || slices.ContainsFunc(theirs.Notifications(), shines) {
		w.Errorf("the other 101 has a call or a message, or its lamp was on: %v", theirs)
	}
	w.send(a.token, "DELETE /sip-users/101", "")
	b.finishCall(b2.calls("101", b1))
}

func lockOutNamesake(w *world) {
	a, b := w.firmWithDomain(), w.firmWithDomain()
	b.host = a.host // they share a building
	a.member("101")
	w.await("101 is locked out", func() bool {
		if _, err := a.registerIn(a.domain(), "101", "wrong"+unique()); err == nil {
			w.Fatal("a wrong password is accepted")
		}
		_, history := w.ask(a.token, "GET /sip-users/101/registrations", "")
		return strings.Contains(history, "locked-out")
	})
	b.member("101")
	if history := list[v1.RegistrationEvent](w, b.token, "/sip-users/101/registrations"); len(history) != 1 {
		w.Errorf("the other 101 has the history %+v", history)
	}
}

func keepOlderUsers(w *world) {
	f, other := w.firm(), w.firm()
	older := f.member("older" + unique())
	w.responds("", "PATCH /customers/"+other.id, `{"domain":"`+f.domain()+`"}`, "^409.*"+older.name)
	w.command("customers", "edit", f.name, "--domain", f.domain())
	newer := f.member("101")
	f.finishCall(older.calls("101", newer))
	f.finishCall(newer.calls(older.name, older))
	_, err := f.registerIn(f.domain(), older.name, password)
	w.must(err)

	number := f.numberOf(older.name)
	w.send("", "PATCH /sip-users/"+older.name, `{"username":"102","password":%q}`, password)
	moved, err := f.registerIn(f.domain(), "102", password)
	w.must(err)
	f.finishCall(w.outsider().calls(number, moved))
	w.send(f.token, "DELETE /sip-users/102", "")
	w.responds("", "GET /numbers/"+number, "", "sip:removed-")
}

func refuseDomains(w *world) {
	f, other := w.firmWithDomain(), w.firm()
	add := func(name string) string { return fmt.Sprintf(`{"username":%q,"account":%q}`, name, f.account) }
	w.responds(f.token, "POST /sip-users", add("101"), `^201.*"username":"101","domain":"`+f.domain())
	for name, want := range map[string]string{
		"101": "^409", "112": "^422.*emergency", "4989123456": "^422.*6 digits", "102@other.example.com": "^422.*not the SIP domain",
	} {
		w.responds(f.token, "POST /sip-users", add(name), want)
	}
	for domain, want := range map[string]string{
		f.domain(): "^409", "conclave": "^422.*own name", "sip:a.example.com:5060": "^422.*host name",
	} {
		w.responds("", "PATCH /customers/"+other.id, `{"domain":"`+domain+`"}`, want)
	}
	reseller := f.addToken(`"role":"reseller","customers":[%q]`, other.id).Secret
	w.forbids(reseller, "PATCH /customers/"+other.id, `{"domain":%q}`, other.domain())
	w.responds("", "PUT /sip-users/ann", `{"account":"`+f.account+`","password":"wonderland","realm":"pbx"}`, "^422.*SIP domain")
	w.responds("", "PATCH /sip-users/101@"+f.domain(), `{"account":"`+other.account+`"}`, "^422")
	w.responds("", "PATCH /customers/"+f.id, `{"domain":""}`, "^409.*remove these users")
	w.command("users", "remove", "101@"+f.domain(), "--yes")
	w.command("customers", "edit", f.name, "--domain", "")
	w.command("customers", "edit", other.name, "--domain", f.domain())
}

func callsInDomain(w *world) {
	f, outside := w.firmWithDomain(), w.outsider()
	ann, bob := f.member("101"), f.member("bob")
	number := f.number(`"forwarding":{"account":%q,"contact":"sip:101@%s"}`, f.account, f.domain())
	f.finishCall(ann.calls(outside.name, outside))
	near, far := outside.calls(number, ann)
	w.must(far.Transfer(w.ctx, "*701"))
	f.finishCall(near, bob.dial("*701"))
	f.hasUsers("outgoing 101", "incoming 101", "outgoing 101", "outgoing bob") // the slot and the retrieval are free
	f.pays(f.account, "0.30")

	w.during(func() (err error) { near, err = outside.try(number); return err }, func() {
		_, err := ann.line.Ringing(w.ctx)
		w.must(err)
		far = bob.dial("**101")
	})
	f.finishCall(near, far)
	f.finishCall(outside.calls(f.queue(ann), ann))
	f.finishCall(bob.calls(f.script(`{"verb":"dial","target":[{"type":"user","name":"101"}]}`), ann))
	f.forward(ann, "bob")
	near, far = outside.calls(number, bob)
	w.reads(far.Invite(), `Diversion: <sip:101@`)
	f.finishCall(near, far)

	service, emergency := w.emergencyService()
	f.locate("--users", "101")
	near, far = ann.calls(emergency, service)
	w.reads(far.Invite(), regexp.QuoteMeta(number[1:]))
	f.finishCall(near, far)

	f.records()
	for _, path := range []string{"/xdrs", "/calls", "/conferences?ended=true", "/sip-users/101/forwarding"} {
		if status, text := w.ask(f.token, "GET "+path, ""); status != 200 || strings.Contains(text, f.domain()) {
			w.Errorf("%s shows the domain: %d %s", path, status, text)
		}
	}
}

func voiceMailInDomain(w *world) {
	a, b := w.firmWithDomain(), w.firmWithDomain()
	ours, theirs := a.member("101").watches("message-summary", "101"), b.member("101").watches("message-summary", "101")
	w.send(a.token, "PATCH /sip-users/101", `{"voiceMail":"on"}`)
	w.send(a.token, "PATCH /sip-users/101/forwarding", `{"doNotDisturb":true}`)
	c := a.member("102").dial("101")
	w.must(c.Press("#"))
	w.must(c.AwaitNoTone(w.ctx, phoneTone, 4*time.Second))
	w.hangUp(c)
	w.must(ours.AwaitMessages(w.ctx, 1, 0))
	w.must(theirs.AwaitMessages(w.ctx, 0, 0))
	w.responds(a.token, "GET /sip-users/101/mailbox/messages", "", `"102"`)
	w.responds(b.token, "GET /sip-users/101/mailbox/messages", "", `"items":\[\]`)
}

func eraseNamesake(w *world) {
	a, b := w.firmWithDomain(), w.firmWithDomain()
	for _, f := range []*firm{a, b} {
		f.finishCall(f.member("zelda").calls("101", f.member("101")))
		f.records()
	}
	w.send(a.token, "DELETE /sip-users/zelda", "")
	w.command("personal-data", "erase", "--user", "zelda@"+a.domain(), "--yes")
	for _, path := range []string{"/calls", "/audit"} {
		if _, text := w.ask(a.token, "GET "+path, ""); strings.Contains(text, "zelda") {
			w.Errorf("%s has the erased user: %s", path, text)
		}
		if _, text := w.ask(b.token, "GET "+path, ""); !strings.Contains(text, "zelda") {
			w.Errorf("%s has lost the other customer's user: %s", path, text)
		}
	}
}

// baresip is at the trusted address, so it is challenged only because its From names a user.
func baresipInDomain(w *world) {
	f := w.firmWithDomain()
	colleague := f.member("102")
	w.send("", "PUT /sip-users/101", `{"account":%q,"password":"wonderland"}`, f.account)
	phone := baresip.Start(w.T, baresip.Options{
		Name: "101", Username: "101", Password: "wonderland", Domain: f.domain(), Registrar: w.node.SIP(), Tone: outsideTone, Answers: true,
	})
	w.must(phone.AwaitRegistered(w.ctx))
	c := colleague.dial("101")
	w.must(c.AwaitTone(w.ctx, outsideTone, 200*time.Millisecond))
	w.hangUp(c)
	_, err := phone.Closed(w.ctx)
	w.must(err)
	w.must(phone.Dial(w.ctx, "102", f.domain()))
	w.must(colleague.answer().AwaitTone(w.ctx, outsideTone, 200*time.Millisecond))
}

func findRefusedInDomain(w *world) {
	a, b := w.firmWithDomain(), w.firmWithDomain()
	b.member("101")
	a.member("102")
	wrong := caller.Dial{To: w.sip, Number: "102", From: "101", User: "101", Password: "x"}
	if _, err := a.member("101").phone.Call(w.ctx, wrong); err == nil {
		w.Fatal("a wrong password is accepted")
	}
	w.await("the refused call is found", func() bool { return len(list[v1.Call](w, "", "/calls?user=101@"+a.domain())) > 0 })
	w.responds("", "GET /calls?user=101@"+b.domain(), "", `"items":\[\]`)
}
