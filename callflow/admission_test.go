package callflow

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// admitting screens calls, and rejects the admitted ones with 480. It reports every call that was not challenged.
type admitting struct {
	engine *Engine
	calls  chan *call.Call
}

func (h admitting) ServeInvite(ctx context.Context, in *signaling.Invite) {
	c := h.engine.newCall(in)
	c.Reject(in, cmp.Or(h.engine.admit(ctx, c, in), &call.Rejection{Status: 480}))
	if c.Row.SIPStatus != 401 {
		h.calls <- c
	}
}

// front screens calls, with its own store.
type front struct {
	*testing.T
	store    *sqlstore.Store
	engine   *Engine
	endpoint *signaling.Endpoint
	address  string
	calls    chan *call.Call
}

func newFront(t *testing.T) *front {
	f := &front{T: t, store: sqltest.SQLite(t), calls: make(chan *call.Call, 1)}
	clock, logger := clockwork.NewRealClock(), hclog.NewNullLogger()
	challenger, err := screening.NewChallenger(screening.DefaultChallengerConfig("test"), clock)
	f.must(err)
	guard, err := screening.NewGuard(screening.DefaultGuardConfig(), clockwork.NewFakeClock()) // lockouts never expire
	f.must(err)
	f.must(f.store.CreateAccessNumber(t.Context(), store.AccessNumber{ID: store.NewAccessNumberID(), Number: "18665552637", Application: store.ApplicationConference, CodeSpace: "x"}))
	f.engine = New(Config{
		Catalogue: f.store, Billing: billing.NewService(f.store, billing.DefaultPolicy(), clock, logger), Clock: clock, Logger: logger,
		Admission: Admission{Realm: "test", Challenger: challenger, Guard: guard, Applications: f.store},
	})
	f.endpoint, f.address = listen(t, admitting{engine: f.engine, calls: f.calls})
	return f
}

func (f *front) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *front) rule(position int, source, called string, action store.RuleAction) {
	r := store.CallRule{ID: store.NewRuleID(), Position: position, Called: called, Action: action}
	if source != "" {
		r.Source = netip.MustParsePrefix(source)
	}
	f.must(f.store.CreateCallRule(f.Context(), r))
}

// account creates a paying customer.
func (f *front) account() store.Account {
	now := clockwork.NewRealClock().Now()
	customer := store.Customer{ID: store.NewCustomerID(), Name: "Acme", CreatedAt: now}
	tariff := store.Tariff{ID: store.NewTariffID(), Name: "t", Currency: "USD"}
	account := store.Account{ID: store.NewAccountID(), CustomerID: customer.ID, Name: "acme", Currency: "USD", TariffID: tariff.ID, CreatedAt: now}
	f.must(errors.Join(f.store.CreateCustomer(f.Context(), customer), f.store.CreateTariff(f.Context(), tariff), f.store.CreateAccount(f.Context(), account, "test")))
	return account
}

// user makes a SIP user with the password "secret".
func (f *front) user(name string, account store.Account) {
	u := store.SIPUser{Username: name, Realm: "test", AccountID: account.ID}
	u.HA1MD5, u.HA1SHA256 = screening.HA1(name, "test", "secret")
	f.must(f.store.PutSIPUser(f.Context(), u))
}

// dial calls, and returns the status and the call as it was at the end.
func (f *front) dial(user string, r signaling.DialRequest) (int, *call.Call) {
	f.Helper()
	r.Target = "sip:" + user + "@" + f.address
	_, _, err := f.endpoint.Dial(f.Context(), r, nobodysCall{})
	var refused *signaling.StatusError
	if !errors.As(err, &refused) {
		f.Fatalf("%s: %v", user, err)
	}
	return refused.Status, <-f.calls
}

// All notations of a number are equivalent for admission, records and call rules.
func TestAllFormsOfANumberAreAdmittedAlike(t *testing.T) {
	f := newFront(t)
	f.rule(10, "127.0.0.0/8", "", store.RuleTrust)
	dial := func(want int) {
		t.Helper()
		for _, user := range []string{"18665552637", "+18665552637", "+18665552637;npdi;rn=+12025550100", "+18665552637;cpc=ordinary",
			"+18665552637;phone-context=+1", "866-555-2637;phone-context=+1", "+1-866-555-2637", "%2B18665552637"} {
			if status, c := f.dial(user, signaling.DialRequest{}); status != want || c.Row.To != "18665552637" {
				t.Errorf("%s: %d, recorded as %s", user, status, c.Row.To)
			}
		}
	}
	dial(480)
	f.rule(5, "", "1866*", store.RuleRefuse)
	dial(403)
	if status, _ := f.dial("+18665552638", signaling.DialRequest{}); status != 403 {
		t.Errorf("another number that begins so: %d", status)
	}
	if status, _ := f.dial("conf-17", signaling.DialRequest{}); status != 404 {
		t.Errorf("a name: %d", status)
	}
}

// A password does not permit asserting another's identity. A network that is trusted by address may do so, even if it is also challenged.
func TestWhoMayAssertAnIdentity(t *testing.T) {
	f := newFront(t)
	f.user("bob", f.account())
	request := signaling.DialRequest{From: signaling.Party{User: "bob"}, Credentials: &signaling.Credentials{Username: "bob", Password: "secret"},
		Headers: []signaling.Header{{Name: "P-Asserted-Identity", Value: "<tel:+14085550100>"}}}

	f.rule(1, "", "", store.RuleDigest)
	if status, c := f.dial("18665552637", request); status != 480 || c.Row.From != "bob" {
		t.Errorf("by password: %d, from %s", status, c.Row.From)
	}
	f.rule(2, "127.0.0.0/8", "", store.RuleTrust)
	if status, c := f.dial("18665552637", request); status != 480 || c.Row.From != "+14085550100" {
		t.Errorf("by password from a trusted network: %d, from %s", status, c.Row.From)
	}
}
