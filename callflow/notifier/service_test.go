package notifier

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestLifeOfASubscription(t *testing.T) {
	s := newSite(t)
	a := s.start("a")
	k := s.phone("ann", "udp", a).key("bob")
	if granted := k.subscribe(200, "Expires: 86400", "Event: note;id=7", "Accept: text/plain").Get("Expires"); granted != "3600" {
		t.Errorf("it lasts %s s", granted)
	}
	first := k.awaits("a NOTIFY", func(message) bool { return true })
	if first.body != "0 " || first.Get("Event") != "note;id=7" || first.Get("From") != k.to || first.Get("Content-Type") != "text/plain" ||
		!strings.HasPrefix(first.Get("Subscription-State"), "active;expires=3") {
		t.Errorf("%+v", first)
	}
	s.write("bob", "busy")
	version := k.shows("busy")
	k.subscribe(200, "Expires: 600")
	k.awaits("the state after a refresh", func(m message) bool { return firstNumber(m.body) > version })
	k.subscribe(200, "Expires: 0")
	if last := k.ends("timeout"); !strings.HasSuffix(last.body, " busy") {
		t.Errorf("the last document is %q", last.body)
	}
	s.owns("a:0")
	k.subscribe(481)
	a.mu.Lock()
	defer a.mu.Unlock()
	if tb := a.table; len(tb.byTopic)+len(tb.byCustomer)+len(tb.subscribers)+len(tb.phones)+len(tb.paused) > 0 {
		t.Errorf("left over: %+v", tb)
	}
}

func TestFetchAndExpiry(t *testing.T) {
	s := newSite(t)
	ann := s.phone("ann", "udp", s.start("a"))
	s.write("bob", "busy")
	fetch := ann.key("bob")
	fetch.subscribe(200, "Expires: 0")
	if got := fetch.ends("timeout").body; !strings.HasSuffix(got, " busy") {
		t.Errorf("fetched %q", got)
	}
	k := ann.watch("bob")
	s.clock.Advance(time.Hour)
	k.ends("timeout")
	s.owns("a:0")
}

func TestRefusals(t *testing.T) {
	s := newSite(t)
	a := s.start("a")
	ann := s.phone("ann", "udp", a)
	for _, c := range []struct {
		target, header string
		status         int
		name, value    string
	}{
		{"bob", "Event: weather", 489, "Allow-Events", "conference, note"},
		{"bob", "Expires: 5", 423, "Min-Expires", "60"},
		{"bob", "Expires: soon", 400, "", ""},
		{"bob", "Accept: image/png", 406, "Accept", "text/plain"},
		{"bob", "Record-Route: <sip:" + strings.Repeat("x", 2048) + ";lr>", 513, "", ""},
		{"bob", "Authorization: not ", 401, "", ""},
		{"eve", "Subject: another customer's", 404, "", ""},
		{"dan", "Subject: nobody", 404, "", ""},
	} {
		if got := ann.key(c.target).subscribe(c.status, c.header).Get(c.name); got != c.value {
			t.Errorf("%s: %s is %q", c.header, c.name, got)
		}
	}

	known := ann.watch("bob")
	thief := s.phone("cat", "udp", a)
	stolen := &key{phone: thief, callID: known.callID, target: "bob", to: known.to}
	thief.set(func() { thief.keys[stolen.callID] = stolen })
	stolen.subscribe(481)

	a.endpoint.Drain(true)
	ann.key("bob").subscribe(503)
	known.subscribe(200)
}

func TestRepeatedRequestMakesNoSecondSubscription(t *testing.T) {
	s := newSite(t)
	k := s.phone("ann", "udp", s.start("a")).watch("bob")
	dialog := k.to
	k.to = "<sip:bob@test>"
	k.subscribe(200)
	if k.to != dialog {
		t.Errorf("the dialogs are %s and %s", dialog, k.to)
	}
	s.owns("a:1")
}

func TestNotifyPassesAProxyAndFitsADatagram(t *testing.T) {
	s := newSite(t)
	ann := s.phone("ann", "udp", s.start("a"))
	s.write("bob", "as long as fits")
	if size := ann.watch("bob").awaits("a NOTIFY", func(message) bool { return true }).size; size > 1300 || size < 1200 {
		t.Errorf("the NOTIFY has %d bytes", size)
	}
	const route = "<sip:proxy.invalid;lr>"
	k := ann.key("cat")
	if got := k.subscribe(200, "Record-Route: "+route).Get("Record-Route"); got != route {
		t.Errorf("the response has the route %q", got)
	}
	k.awaits("a NOTIFY with the route", func(m message) bool { return m.Get("Route") == route })
}

func TestChangesCoalesceAndSilenceEndsNothing(t *testing.T) {
	s := newSite(t)
	ann := s.phone("ann", "udp", s.start("a"))
	k := ann.watch("bob")
	ann.set(func() { ann.answers = -1 })
	before := k.attempts()
	for i := range 100 {
		s.write("bob", fmt.Sprint("change ", i))
	}
	s.eventually("a NOTIFY has timed out", func() bool { return k.attempts() >= before+2 })
	ann.set(func() { ann.answers = 0 })
	if version := k.shows("change 99"); version > 20 {
		t.Errorf("100 changes took %d NOTIFYs", version)
	}
}

func TestUnchangedDocumentIsNotSent(t *testing.T) {
	s := newSite(t)
	k := s.phone("ann", "udp", s.start("a")).watch("bob")
	const changes = 50
	for range changes {
		s.write("bob", "")
		s.eventually("the turn is over", func() bool { return s.nodes["a"].senderSlots.Used() == 0 })
	}
	if n := k.attempts(); n > changes/5 { // a slow machine may make some time out
		t.Errorf("%d NOTIFYs", n)
	}
}

func TestOnlyAFatalResponseEndsASubscription(t *testing.T) {
	s := newSite(t)
	ann := s.phone("ann", "udp", s.start("a"))
	k := ann.watch("bob")
	for _, status := range []int{503, 500, 408} {
		ann.set(func() { ann.answers = status })
		before := k.attempts()
		s.write("bob", fmt.Sprint(status))
		s.eventually("it is refused", func() bool { return k.attempts() > before })
		ann.set(func() { ann.answers = 0 })
		k.shows(fmt.Sprint(status))
	}
	ann.set(func() { ann.answers = 481 })
	s.write("bob", "gone")
	s.owns("a:0")
	k.subscribe(481)
}

func TestRestartedPhoneFreesItsOldSubscriptions(t *testing.T) {
	s := newSite(t)
	ann := s.phone("ann", "udp", s.start("a"))
	twin, old := ann.watch("bob"), ann.watch("bob")
	ann.set(func() { delete(ann.keys, old.callID) })
	fresh := ann.watch("bob")
	s.owns("a:2")
	s.write("bob", "busy")
	twin.shows("busy")
	fresh.shows("busy")
}

func TestLimits(t *testing.T) {
	s := newSite(t)
	s.limits = Limits{User: 2, Customer: 3, Node: 4}
	a := s.start("a")
	refused := func(p *testPhone, status int, limit string) {
		t.Helper()
		if warning := p.key(p.user).subscribe(status).Get("Warning"); !strings.Contains(warning, limit) {
			t.Errorf("the warning is %q", warning)
		}
	}
	ann, bob, eve := s.phone("ann", "udp", a), s.phone("bob", "udp", a), s.phone("eve", "udp", a)
	k, _ := ann.watch("bob"), ann.watch("cat")
	refused(ann, 480, "user has reached its limit of 2")
	bob.watch("ann")
	refused(bob, 480, "customer has reached its limit of 3")
	eve.watch("eve")
	refused(eve, 503, "node has reached its limit of 4")
	k.subscribe(200)

	ann.set(func() { ann.answers = 408 })
	before := k.attempts()
	s.write("bob", "busy")
	s.eventually("the phone is unreachable", func() bool { return k.attempts() >= before+2 })
	s.phone("ann", "udp", a).watch("ann")
	s.owns("a:4")
}

func TestRemovedUsersAndOldPasswordsLoseTheirSubscriptions(t *testing.T) {
	s := newSite(t)
	a := s.start("a")
	ann, bob, cat := s.phone("ann", "udp", a).watch("cat"), s.phone("bob", "udp", a).watch("cat"), s.phone("cat", "udp", a).watch("ann")
	s.write("cat", "private")
	s.change(func() {
		delete(s.users, "ann")
		s.users["bob"] = store.SIPUser{Username: "bob", AccountID: "acme", HA1MD5: "new"}
	})
	if got := ann.ends("rejected").body + bob.ends("rejected").body; got != "" {
		t.Errorf("the last NOTIFYs have %q", got)
	}
	s.owns("a:1")
	cat.subscribe(404)
	cat.ends("noresource")
}

func TestALampFollowsItsExtensionToARenamedUser(t *testing.T) {
	s := newSite(t)
	s.users["bob"] = store.SIPUser{Username: "bob", AccountID: "acme", Extension: "102"}
	k := s.phone("ann", "udp", s.start("a")).watch("102")
	s.change(func() {
		delete(s.users, "bob")
		s.users["robert"] = store.SIPUser{Username: "robert", AccountID: "acme", Extension: "102"}
	})
	s.write("robert", "talks")
	k.shows("talks")
	s.write("robert", "has hung up")
	k.shows("has hung up")
}

func TestLastNodeTellsPhonesToSubscribeAgain(t *testing.T) {
	s := newSite(t)
	a := s.start("a")
	k := s.phone("ann", "udp", a).watch("bob")
	a.stop()
	k.ends("probation;retry-after=10")
}
