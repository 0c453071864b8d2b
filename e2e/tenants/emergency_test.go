package tenants

import (
	"errors"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

func TestEmergencyCalls(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	run(t, map[string]func(*world){
		"nothing ends one": keepEmergencyCall, "callback": callEmergencyCallerBack, "only phones": limitEmergencyCallers,
		"no route": announceNoEmergency, "refusing carriers": retryEmergencyCall, "lockout and rules": admitRegisteredPhone,
		"short number": priceShortNumber, "explanation": explainEmergencyCall,
	}, "--country", "DE")
}

// emergencyService returns one with a number of its own, once the node gives calls to it priority.
func (w *world) emergencyService() (_ *party, number string) {
	service, number := w.outsider(), "77"+unique()
	w.command("routes", "add", service.carrier(), "--kind", "emergency", "--pidf-lo", "--number", number)
	w.command("routes", "show", "+4930123456") // reads the routes, and the access numbers so far
	return service, number
}

func (f *firm) locate(flags ...string) {
	f.command(append([]string{"emergency", "set-location", f.name, "Shop", "--country", "DE", "--city", "Ulm", "--street", "Weinhof"},
		flags...)...)
}

func explainEmergencyCall(w *world) {
	f := w.firm()
	_, sos := w.emergencyService()
	ann := f.user()
	explains := func(want string) {
		w.await(want, func() bool { return strings.Contains(w.command("routes", "show", sos, "--user", ann.name), want) })
	}
	explains("no location, and NO callback number")
	own := f.numberOf(ann.name)
	f.locate("--default", "--number", own)
	explains("Weinhof, Ulm, DE, and the callback number " + own)
}

func keepEmergencyCall(w *world) {
	f := w.firm()
	service, sos := w.emergencyService()
	ann, desk := f.user(), f.user()
	own := f.numberOf(ann.name)
	w.command("emergency", "front-desk", f.name, desk.name)
	w.command("users", "edit", ann.name, "--calls-out=false")
	w.command("accounts", "edit", f.account, "--calls-at-once", "0")
	w.command("carriers", "set", service.carrier(), service.phone.Local().String(), "--at-once", "1")
	first, _ := desk.calls(sos, service)
	ann.headers = []string{"Privacy: id"}
	near, far := ann.calls("*67"+sos, service)
	if far.Peer() != own || far.Called() != sos || strings.Contains(far.Invite(), "Privacy") {
		w.Errorf("the service gets:\n%s", far.Invite())
	}
	w.await("the front desk knows", func() bool { return len(desk.line.Messages()) == 2 })
	if near.Transfer(w.ctx, desk.name) == nil {
		w.Error("the call was transferred")
	}
	live := f.liveCall(func(c v1.LiveCall) bool { return inbound(c) && c.From == ann.name })
	for _, path := range []string{"/calls/" + live.ID, "/conferences/" + live.ConferenceID} {
		if status, text := w.ask(f.token, "POST "+path+"/end", ""); status < http.StatusBadRequest || !strings.Contains(text, "emergency") {
			w.Errorf("ending %s: %d %s", path, status, text)
		}
	}
	ordinary, _ := ann.calls(desk.name, desk)
	if said := w.command("customers", "block", f.name); !strings.Contains(said, "emergency calls continue") {
		w.Errorf("the block says %q", said)
	}
	w.ended(ordinary)
	w.must(far.AwaitTone(w.ctx, phoneTone, 2*time.Second))
	w.send("", "POST /calls/"+live.ID+"/end", "")
	w.ended(near, far)
	w.hangUp(first)
	f.pays(f.account, "0")
}

func callEmergencyCallerBack(w *world) {
	f := w.firm()
	ann, desk, neighbour := f.user(), f.user(), w.firm().user()
	main := f.numberOf(desk.name)
	service, sos := w.emergencyService()
	f.price("incoming", "0.10")
	w.send(f.token, "PATCH /sip-users/"+ann.name+"/forwarding", `{"always":%q,"doNotDisturb":true}`, desk.name)
	service.headers, neighbour.headers = []string{"Priority: psap-callback"}, []string{"Priority: psap-callback"}
	talks := func(from *party, number string, to *party) {
		w.Helper()
		near, far := from.calls(number, to)
		w.hangUp(near)
		w.ended(far)
	}
	talks(service, main, desk)
	talks(ann, sos, service)
	talks(neighbour, main, desk)
	w.command("accounts", "block", f.account)
	service.headers = nil
	f.block(service.name)
	talks(service, main, ann)
	f.pays(f.account, "0.20")

	w.send("", "PATCH /accounts/"+f.account, `{"blocked":false}`)
	w.must(ann.line.Unregister(w.ctx))
	talks(service, main, desk) // the number's usual target gets the callback, although its caller is blocked
}

func limitEmergencyCallers(w *world) {
	f := w.firm()
	service, sos := w.emergencyService()
	ann, bob := f.user(), f.user()
	if _, err := service.try(sos); err == nil {
		w.Error("a caller without a password gets through")
	}
	if status, text := w.ask(f.token, "PATCH /sip-users/"+ann.name+"/forwarding", `{"always":%q}`, sos); status != 422 {
		w.Errorf("a forwarding: %d %s", status, text)
	}
	if near, _ := ann.calls(bob.name, bob); near.Transfer(w.ctx, sos) == nil {
		w.Error("a transfer gets through")
	}
	for range 10 {
		ann.calls(sos, service)
	}
	ann.isToldToUseAnotherPhone(sos)
	bob.calls(sos, service)
}

// isToldToUseAnotherPhone expects a refusal that takes as long as that announcement.
func (p *party) isToldToUseAnotherPhone(number string) {
	began := time.Now()
	_, err := p.try(number)
	if _, refused := errors.AsType[*caller.Refused](err); !refused || time.Since(began) < 3*time.Second {
		p.Errorf("a call to %s: %v after %v", number, err, time.Since(began))
	}
}

func announceNoEmergency(w *world) {
	f, carrier := w.firm(), w.outsider()
	ann, desk := f.user(), f.user()
	w.command("routes", "add", carrier.carrier(), "--number", "+1")
	w.command("emergency", "front-desk", f.name, desk.name)
	f.locate("--networks", f.host)
	w.command("accounts", "block", f.account)
	ann.isToldToUseAnotherPhone("112")
	w.await("the front desk knows", func() bool { return len(desk.line.Messages()) == 1 })
	if text := desk.line.Messages()[0].Text; !strings.Contains(text, "Shop: Weinhof, Ulm, DE") || !strings.Contains(text, "NOT connected") {
		w.Error(text)
	}
}

func retryEmergencyCall(w *world) {
	f, second := w.firm(), w.outsider()
	first, sos := w.emergencyService()
	w.command("routes", "add", second.carrier(), "--kind", "emergency", "--number", sos, "--priority", "1")
	ann, desk := f.user(), f.user()
	w.command("emergency", "front-desk", f.name, desk.name)
	ann.headers = []string{"Geolocation: <https://lis.example/1>"}
	w.during(func() error { ann.isToldToUseAnotherPhone(sos); return nil }, func() {
		for i, carrier := range []*party{first, second, first} {
			c, err := carrier.line.Ringing(w.ctx)
			w.must(err)
			if strings.Contains(c.Invite(), ann.headers[0]) != (i == 0) || strings.Contains(c.Invite(), "Privacy") {
				w.Errorf("attempt %d:\n%s", i+1, c.Invite())
			}
			w.must(c.Reject(w.ctx, 404))
		}
	})
	w.await("the front desk has two notices", func() bool { return len(desk.line.Messages()) == 2 })
	if all := desk.line.Messages(); strings.Count(all[0].Text+all[1].Text, "NOT connected") != 1 {
		w.Error(all)
	}
}

func admitRegisteredPhone(w *world) {
	f := w.firm()
	service, sos := w.emergencyService()
	ann, outdated := f.user(), f.openPhone(f.host)
	w.await("an old password has locked the user out", func() bool {
		_, _ = outdated.Register(w.ctx, caller.Account{Server: w.sip, User: ann.name, Password: "outdated"})
		_, err := ann.try("nobody")
		return strings.Contains(err.Error(), "401")
	})
	w.command("rules", "add", "refuse", "--position", "1", "--called", "*"+sos)
	ann.calls(sos, service)
	ann.isRefused("5"+sos, 403)
	if _, err := ann.phone.Call(w.ctx, caller.Dial{To: w.sip, Number: sos, From: ann.name, User: ann.name, Password: "wrong"}); err == nil {
		w.Error("a wrong password gets through")
	}
}

func priceShortNumber(w *world) {
	f, carrier := w.firm(), w.outsider()
	ann := f.user()
	ann.isRefused("11833", 404)
	w.command("routes", "add", carrier.carrier(), "--kind", "short", "--number", "11833")
	ann.isRefused("11833", 403)
	f.price("short", "0.45")
	near, far := ann.calls("11833", carrier)
	if far.Called() != "11833" {
		w.Error(far.Invite())
	}
	w.hangUp(near)
	f.pays(f.account, "0.45")
	w.command("accounts", "block", f.account)
	ann.isRefused("11833", 403)
}

// newEmptyWorld starts a node without the demo's data.
func newEmptyWorld(t *testing.T, flags ...string) *world {
	o := node.Options{Command: []string{"run"}, DataDir: t.TempDir(), Flags: flags}
	out, err := exec.CommandContext(t.Context(), node.Program(t), "init", "--data", o.DataDir).Output()
	if err != nil {
		t.Fatal(err)
	}
	o.Token = regexp.MustCompile(`cv_\w+`).FindString(string(out))
	w := newWorld(t, node.Start(t, o))
	w.must(w.node.WaitReady(w.ctx))
	w.command("rules", "add", "trust", "--position", "10", "--source", trustedHost+"/32")
	w.command("rules", "add", "digest", "--position", "20")
	return w
}

func TestEmergencyCallAtAFullNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newEmptyWorld(t, "--max-calls", "2", "--max-participants", "2")
	f := w.firm()
	ann, bob := f.user(), f.user()
	own := f.numberOf(ann.name)
	service, sos := w.emergencyService()
	lookalike := "5" + sos
	w.command("numbers", "add", lookalike)
	ann.calls(bob.name, bob)
	service.isRefused(own, 503)
	service.isRefused(lookalike, 503)
	ann.calls(sos, service)
	service.calls(own, ann)
	bob.isRefused(own, 503)
}

func TestEmergencyWarnings(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	f := newEmptyWorld(t, "--country", "DE").firm()
	ann, bob := f.user(), f.user()
	says := func(request, body, want string) {
		t.Helper()
		if _, text := f.ask("", request, "%s", body); !strings.Contains(text, want) {
			t.Errorf("%s lacks %q: %s", request, want, text)
		}
	}
	says("PATCH /sip-users/"+ann.name+"/forwarding", `{"always":"103"}`, "no user or group with the extension 103")
	f.command("users", "edit", bob.name, "--extension", "203")
	f.command("users", "forwarding", ann.name, "--always", "203")
	f.command("users", "edit", bob.name, "--extension", "204")
	if out := f.command("routes", "show", ann.name, "--user", bob.name); !strings.Contains(out, "to 203 is skipped") {
		t.Error(out)
	}

	f.emergencyService()
	says("GET /setup", "", ann.name)
	f.locate("--users", ann.name)
	says("GET /setup", "", bob.name)
	says("GET /customers/"+f.id+"/office", "", "have no location: "+bob.name+".")
	says("GET /customers/"+f.id+"/office", "", "unable to call back")
	out, err := f.node.Command(f.ctx, "doctor", "--data", f.node.DataDir(), "--sip", f.node.SIP())
	if !strings.Contains(out, bob.name) || !strings.Contains(out, "unable to call back") {
		t.Error(out, err)
	}
	f.numberOf(ann.name)
	if out := f.command("emergency", "show", f.name); strings.Contains(out, "unable to call back") {
		t.Errorf("just after it got a number: %s", out)
	}
	f.locate("--networks", f.host)
	says("GET /setup", "", `"Locations of phones","state":"done"`)

	f.command("users", "edit", ann.name, "--email", "ann@example.com")
	if out := f.command("emergency", "front-desk", f.name, ann.name+","+bob.name); strings.Count(out, "the customer's people") != 1 {
		t.Error(out)
	}
	f.command("people", "add", "ann@example.com", "--name", "Ann", "--role", "customer", "--customer", f.name)
	says("GET /customers/"+f.id+"/office", "", "no mail server")
}
