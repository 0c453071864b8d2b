package callflow

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// office is a customer with the users bob and cat and a PBX, a second customer with a PBX, a carrier, and eve, who calls from outside.
// A call to a number costs 0.05, and the second customer pays 0.02 for each call to its own.
type office struct {
	*pair
	ctx           context.Context
	bob, cat, eve *station
	pbx           *station
	calls, atBob  chan arrival
	theirs        store.AccountID
	numbers       int
}

const (
	bobsNumber  = "4930777001"
	theirNumber = "4930888000"
	evesNumber  = "+4940555000"
)

func newOffice(t *testing.T) *office {
	p := newPair(t, 100*money.Unit)
	o := &office{pair: p, calls: make(chan arrival, 8), atBob: make(chan arrival, 8), theirs: store.NewAccountID()}
	var cancel context.CancelFunc
	o.ctx, cancel = context.WithTimeout(t.Context(), 4*time.Minute)
	t.Cleanup(cancel)
	acme := p.room.AccountID
	o.forward(bobsNumber, p.room.CustomerID, store.Forwarding{AccountID: acme, Contact: "sip:bob@test"})
	o.bob = p.station(t, "bob", o.atBob).register(store.SIPUser{AccountID: acme, Name: "Bob", Number: bobsNumber, CallsOut: true})
	o.cat = p.station(t, "cat", o.calls).register(store.SIPUser{AccountID: acme})
	o.eve, o.pbx = p.station(t, "eve", nil), p.station(t, "pbx", o.calls)
	p.phone.set(p.station(t, "carrier", o.calls).address)

	now := time.Now()
	customer := store.Customer{ID: store.NewCustomerID(), Name: "Other", CreatedAt: now}
	tariff := store.Tariff{ID: store.NewTariffID(), Name: "other", Currency: "USD"}
	price := store.Price{PerMinute: money.MustParse("0.02"), First: time.Minute, Next: time.Minute}
	p.must(p.store.CreateCustomer(o.ctx, customer))
	p.must(p.store.CreateTariff(o.ctx, tariff))
	p.must(p.store.PutRate(o.ctx, store.Rate{TariffID: tariff.ID, Service: store.ServiceIncoming, Price: price}))
	p.must(p.store.CreateAccount(o.ctx, store.Account{
		ID: o.theirs, CustomerID: customer.ID, Name: "other", Currency: "USD", TariffID: tariff.ID, Balance: 100 * money.Unit, CreatedAt: now,
	}, "test"))
	p.must(p.store.CreateCallRule(o.ctx, store.CallRule{ID: store.NewRuleID(), Called: theirNumber, Action: store.RuleDigest}))
	o.forward(theirNumber, customer.ID, store.Forwarding{AccountID: o.theirs, Contact: "sip:desk@" + p.station(t, "theirs", o.calls).address})
	return o
}

func (o *office) forward(number string, of store.CustomerID, f store.Forwarding) {
	o.must(o.store.CreateAccessNumber(o.ctx, store.AccessNumber{
		ID: store.NewAccessNumberID(), Number: number, Application: store.ApplicationForward, CustomerID: of, CodeSpace: number, Forwarding: f,
	}))
}

// newNumber returns the next of the customer's numbers. The expectations call it NUMBER.
func (o *office) newNumber() string {
	o.numbers++
	return fmt.Sprint(4930777100 + o.numbers)
}

// numberOfBob returns a new number that is forwarded to bob.
func (o *office) numberOfBob() string {
	number := o.newNumber()
	o.forward(number, o.room.CustomerID, store.Forwarding{AccountID: o.room.AccountID, Contact: "sip:bob@test"})
	return number
}

func (o *office) eveCalls(number string, headers ...signaling.Header) (*signaling.Dialog, int) {
	from := signaling.Party{Display: "Eve", User: evesNumber}
	return o.eve.dial(o.ctx, signaling.DialRequest{Target: o.atNode(number), From: from, Headers: headers})
}

func (s *station) dials(ctx context.Context, to string) (*signaling.Dialog, int) {
	return s.dial(ctx, signaling.DialRequest{Target: s.atNode(to), From: signaling.Party{User: s.name}, Credentials: s.credentials()})
}

func (o *office) account(id store.AccountID) store.Account {
	a, err := o.store.Account(o.ctx, store.Scope{}, id)
	o.must(err)
	return a
}

func (o *office) next(calls <-chan arrival) arrival {
	o.Helper()
	select {
	case a := <-calls:
		return a
	case <-o.ctx.Done():
		o.Fatal("nobody was called")
		return arrival{}
	}
}

// setState puts the customer's account into one of the states of the table.
func (o *office) setState(state string) {
	atOnce, balance := 100, 100*money.Unit
	switch state {
	case "at its limit":
		atOnce = 0
	case "empty":
		balance = 0
	}
	a := o.editAccount(store.AccountEdit{Blocked: new(state == "blocked"), Settings: func(a *store.Account) { a.Calls.AtOnce = atOnce }})
	if a.Balance != balance {
		_, err := billing.NewLedger(o.store, clockwork.NewRealClock()).Adjust(o.ctx, store.NewEntryID(), a.ID, balance-a.Balance, "test", "test")
		o.must(err)
	}
}

// callee is one kind of target, in the forms that the origins need.
type callee struct {
	station string
	dialled string // by a phone
	contact string // of a forwarded number
	verb    verb.Target
}

func (o *office) callees() []callee {
	number := func(station, digits string) callee {
		return callee{station, "+" + digits, "tel:+" + digits, verb.Target{Type: "phone", Number: "+" + digits}}
	}
	uri := "sip:desk@" + o.pbx.address
	return []callee{
		{"cat", "cat", "sip:cat@test", verb.Target{Type: "user", Name: "cat"}},
		{"pbx", uri, uri, verb.Target{Type: "sip", SIPURI: uri}},
		number("theirs", theirNumber),
		number("carrier", personNumber[1:]),
	}
}

// origin is one way to ask for a call.
type origin struct {
	// call asks for the call, after it has put the account into the state. A call that fails must end by itself.
	call func(o *office, to callee, setState func())
	// shown is the caller as each station sees it. A station that is missing cannot be reached this way.
	shown map[string]string
	// counted is set if free calls count toward the limit of concurrent calls.
	counted bool
}

var origins = map[string]origin{
	"a phone": {
		call: func(o *office, to callee, setState func()) {
			setState()
			o.bob.dials(o.ctx, strings.TrimPrefix(strings.Split(to.dialled, "@")[0], "sip:"))
		},
		shown: map[string]string{"cat": "Bob bob", "theirs": "Bob +" + bobsNumber + " via +" + theirNumber, "carrier": "Bob " + bobsNumber},
	},
	"a forwarded number": {
		call: func(o *office, to callee, setState func()) {
			number := o.newNumber()
			o.forward(number, o.room.CustomerID, store.Forwarding{AccountID: o.room.AccountID, Contact: to.contact})
			setState()
			o.eveCalls(number)
		},
		shown: fromEve("", ""),
	},
	"a dial verb": {
		call: func(o *office, to callee, setState func()) {
			target := fmt.Sprintf(`{type: %s, %s: %q}`, to.verb.Type, map[string]string{"user": "name", "sip": "sipUri", "phone": "number"}[to.verb.Type],
				to.dialled)
			number := o.newNumber()
			app := o.application(number, `hooks: {/: [{verb: dial, answerOnBridge: true, target: [`+target+`]}]}`)
			o.must(o.store.CreateAccessNumber(o.ctx, store.AccessNumber{
				ID: store.NewAccessNumberID(), Number: number, Application: store.ApplicationProgram, ApplicationID: app, CustomerID: o.room.CustomerID,
				CodeSpace: number,
			}))
			setState()
			o.eveCalls(number)
		},
		shown: fromEve("", ""),
	},
	"a phone's redirect": {
		call: func(o *office, to callee, setState func()) {
			o.bob.redirectTo(o.asPhone(to))
			number := o.numberOfBob()
			setState()
			o.eveCalls(number)
		},
		shown: without("pbx", fromEve(" via bob", bobsNumber)),
	},
	"a transfer": {
		call: func(o *office, to callee, setState func()) {
			eve, _ := o.eveCalls(o.numberOfBob())
			bob := o.next(o.atBob).dialog
			o.eventually("both talk", func() bool { return o.in("b") == 2 })
			setState()
			statuses, err := bob.Refer(o.ctx, signaling.Contact{URI: o.asPhone(to)})
			o.must(err)
			status := 100
			for status < 200 {
				status = <-statuses
			}
			if status != 200 { // if bob hung up now, he would be called back
				o.must(eve.Hangup(o.ctx, signaling.Reason{}))
			}
		},
		// A transfer is no forwarding. Only outside the customer does it need a diversion, by the transferor's number.
		shown: map[string]string{
			"cat": "Eve " + evesNumber, "theirs": "Eve " + evesNumber + " via +" + theirNumber + " via +" + bobsNumber,
			"carrier": "Eve " + evesNumber[1:] + " via " + bobsNumber,
		},
	},
	"the API": {
		call: func(o *office, to callee, setState func()) {
			app := o.application(o.newNumber(), `hooks: {/: [{verb: pause, length: 100}]}`)
			setState()
			order := control.CallRequest{Account: o.account(o.room.AccountID), Application: app, To: to.verb, From: bobsNumber}
			_, _ = o.nodes["b"].control.Board().Make(o.ctx, order)
		},
		shown:   fromNumber(bobsNumber),
		counted: true,
	},
	"a dial-out": {
		call: func(o *office, to callee, setState func()) {
			setState()
			_, _ = o.nodes["b"].engine.Dialer.Invite(o.ctx, outbound.Invitation{Room: conference.Spec{Room: o.room}, Origin: dialplan.FromRoom, To: dialplan.Number(to.dialled)})
		},
		shown:   without("pbx", fromNumber(testNumber)),
		counted: true,
	},
	"a click to call": {
		call: func(o *office, to callee, setState func()) {
			setState()
			want := outbound.Connection{Account: o.account(o.room.AccountID), First: "bob", Second: to.dialled}
			if _, err := o.nodes["b"].engine.Dialer.Connect(o.ctx, want); err == nil {
				o.next(o.atBob) // Connect returns before the node has a call whose end could be awaited
			}
		},
		shown:   map[string]string{"cat": "bob", "theirs": "+" + testNumber + " via +" + theirNumber, "carrier": testNumber},
		counted: true,
	},
}

// fromEve is how a call of eve to NUMBER arrives. A user may have diverted it, whom a carrier sees as a number.
func fromEve(user, number string) map[string]string {
	inside, outside := "", ""
	if number != "" {
		inside, outside = " via +"+number, " via "+number
	}
	return map[string]string{
		"cat": "Eve " + evesNumber + user + " via +NUMBER", "pbx": "Eve " + evesNumber + " via +NUMBER",
		"theirs":  "Eve " + evesNumber + " via +" + theirNumber + inside + " via +NUMBER",
		"carrier": "Eve " + evesNumber[1:] + outside + " via NUMBER",
	}
}

func fromNumber(number string) map[string]string {
	return map[string]string{"cat": number, "pbx": number, "theirs": "+" + number + " via +" + theirNumber, "carrier": number}
}

func without(station string, shown map[string]string) map[string]string {
	delete(shown, station)
	return shown
}

// asPhone returns the URI by which a phone names a callee.
func (o *office) asPhone(to callee) string {
	if strings.HasPrefix(to.dialled, "sip:") {
		return to.dialled
	}
	return o.atNode(to.dialled)
}

func (o *office) application(name, script string) store.ApplicationID {
	app := store.Program{
		ID: store.NewApplicationID(), CustomerID: o.room.CustomerID, AccountID: o.room.AccountID, Name: name, HomeSite: "here", Secret: "secret",
		Script: script, Trusted: []string{"127.0.0.1"}, CreatedAt: time.Now(),
	}
	o.must(o.store.PutApplication(o.ctx, app))
	return app.ID
}

// Every origin calls every kind of target in every state of its account. The test checks who rings, the caller ID, and who pays.
func TestEveryOriginAndTarget(t *testing.T) {
	t.Parallel()
	for name, from := range origins {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			for _, state := range []string{"fine", "empty", "blocked", "at its limit"} {
				for _, to := range o.callees() {
					priced := to.station == "theirs" || to.station == "carrier"
					shown, rings := from.shown[to.station]
					switch {
					case (name == "a phone" || name == "a transfer") && to.station == "theirs": // the tariff has no on-net rate
						priced, rings = false, state == "fine" || state == "empty"
					case state == "blocked", state == "empty" && priced, state == "at its limit" && (priced || from.counted):
						rings = false
					}
					var want [2]money.Amount
					if rings && priced {
						want[0] = money.MustParse("0.05")
					}
					if rings && to.station == "theirs" {
						want[1] = money.MustParse("0.02")
					}
					o.try(fmt.Sprintf("%s, account %s", to.station, state), from, to, state, rings, shown, want)
				}
			}
		})
	}
}

func (o *office) try(name string, from origin, to callee, state string, rings bool, shown string, want [2]money.Amount) {
	o.Log(name)
	var before [2]money.Amount
	o.setState("fine")
	from.call(o, to, func() {
		o.setState(state)
		before = [2]money.Amount{o.account(o.room.AccountID).Balance, o.account(o.theirs).Balance}
	})
	if rings {
		a := o.next(o.calls)
		if shown = strings.ReplaceAll(shown, "NUMBER", fmt.Sprint(4930777100+o.numbers)); a.at != to.station || a.shown != shown {
			o.Errorf("%s: %s rang and saw %q, want %q", name, a.at, a.shown, shown)
		}
		o.eventually("all legs are answered", func() bool {
			return o.nodes["b"].engine.Node.Calls.Find(func(c *call.Call) bool { return c.Live() == nil || c.Live().AnsweredAt.IsZero() }) == nil
		})
		o.must(a.dialog.Hangup(o.ctx, signaling.Reason{}))
	}
	o.nothingLeft()
	for len(o.atBob) > 0 {
		<-o.atBob
	}
	if len(o.calls) > 0 {
		o.Fatalf("%s: %+v", name, <-o.calls)
	}
	var paid [2]money.Amount
	o.eventually(name+": the stays are settled", func() bool {
		ours, theirs := o.account(o.room.AccountID), o.account(o.theirs)
		paid = [2]money.Amount{before[0] - ours.Balance, before[1] - theirs.Balance}
		return ours.Reserved == 0 && theirs.Reserved == 0
	})
	if paid != want {
		o.Errorf("%s: the customers have paid %v, want %v", name, paid, want)
	}
}

// A phone learns at once why it may not call.
func TestPhoneIsRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for _, c := range []struct {
		phone  *station
		to     string
		status int
	}{{o.cat, personNumber, 403}, {o.bob, "999", 403}, {o.bob, "nobody", 404}, {o.bob, "+4989", 484}} {
		if _, status := c.phone.dials(o.ctx, c.to); status != c.status {
			t.Errorf("%s dials %s: %d, want %d", c.phone.name, c.to, status, c.status)
		}
	}
	claim := signaling.DialRequest{Target: o.atNode(personNumber), From: signaling.Party{User: "bob"}}
	if _, status := o.eve.dial(o.ctx, claim); status != 401 {
		t.Errorf("a caller who claims to be bob: %d", status)
	}
	if len(o.calls) > 0 {
		t.Errorf("%+v", <-o.calls)
	}
}

// Two phones that redirect to each other end the call, and a user without the right cannot redirect to the outside.
func TestRedirectsAreBounded(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bob.redirectTo(o.atNode("cat"))
	for _, to := range []string{"bob", personNumber} {
		o.cat.redirectTo(o.atNode(to))
		if _, status := o.eveCalls(bobsNumber); status != 480 || len(o.calls) > 0 {
			t.Errorf("cat redirects to %s: %d", to, status)
		}
	}
	o.nothingLeft()
}

func TestRedirectToTheForwardedNumberIsALoop(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bob.redirectTo(o.atNode("+" + bobsNumber))
	if _, status := o.eveCalls(bobsNumber); status != 480 || o.bob.redirected.Load() != 1 {
		t.Errorf("status %d after %d calls to bob", status, o.bob.redirected.Load())
	}
	o.nothingLeft()
}

// Voice mail chooses its greeting by the reason.
func TestRedirectKeepsItsReason(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.bob.redirectTo(o.atNode("cat"), signaling.Header{Name: "Diversion", Value: `<sip:somebody@example.com>;reason="user-busy"`})
	o.eveCalls(bobsNumber)
	a := o.next(o.calls)
	if got := a.header("Diversion"); len(got) != 2 || got[0] != "<sip:bob@test>;reason=user-busy;counter=1" {
		t.Errorf("Diversion: %q", got)
	}
	o.must(a.dialog.Hangup(o.ctx, signaling.Reason{}))
	o.nothingLeft()
}

// The headers of a trusted network reach each kind of target as far as it should get them.
func TestHeadersArePassedOn(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	sent := []signaling.Header{
		{Name: "P-Asserted-Identity", Value: "<sip:" + evesNumber + ";verstat=TN-Validation-Passed@example.com;user=phone>"},
		{Name: "Identity", Value: "a.b.c;info=<https://sti.example/c>"}, {Name: "x-ticket", Value: "7"},
		{Name: "Alert-Info", Value: "<http://example.com>;info=alert-autoanswer"},
		{Name: "History-Info", Value: "<sip:+4969111000@example.com>;index=1, <sip:+4930777101@example.com;cause=486>;index=1.1;mp=1"},
	}
	want := map[string][]string{"cat": {"X-Ticket"}, "pbx": {"Identity", "X-Ticket"}, "theirs": {"Identity"}, "carrier": {"Identity"}}
	for _, to := range o.callees() {
		number := o.newNumber()
		o.forward(number, o.room.CustomerID, store.Forwarding{AccountID: o.room.AccountID, Contact: to.contact})
		o.eveCalls(number, sent...)
		a := o.next(o.calls)
		got := slices.DeleteFunc([]string{"Alert-Info", "Identity", "X-Ticket"}, func(name string) bool { return len(a.header(name)) == 0 })
		if !slices.Equal(got, want[to.station]) || !strings.HasSuffix(a.shown, "4969111000") || len(a.header("History-Info")) != 1 {
			t.Errorf("%s has got %q, and sees %q", to.station, got, a.shown)
		}
		if asserted := a.header("P-Asserted-Identity"); !strings.Contains(fmt.Sprint(asserted), "verstat=TN-Validation-Passed") {
			t.Errorf("%s: %q", to.station, asserted)
		} else if to.station != "carrier" && !strings.HasPrefix(asserted[0], `"Eve" <`) {
			t.Errorf("%s shows no name if it prefers P-Asserted-Identity: %q", to.station, asserted)
		}
		o.must(a.dialog.Hangup(o.ctx, signaling.Reason{}))
		o.nothingLeft()
	}
}
