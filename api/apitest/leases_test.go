package apitest

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/billing/lease"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Requests that withdraw funds recall the account's leases before they return.
func TestLeasesAreRecalled(t *testing.T) {
	f := newFixture(t, false)
	holder := store.LeaseHolder{Place: store.Place{Site: "there", Node: "n2"}, Incarnation: 1}
	var revision int64
	f.config.Leases = lease.NewKeeper(lease.Config{Store: f.store, Timeout: time.Hour, Clock: f.clock, Logger: hclog.NewNullLogger(),
		RemoteYield: func(_ context.Context, h store.LeaseHolder, id store.AccountID) (store.LeaseRequest, error) {
			revision++
			return store.LeaseRequest{Account: id, Holder: h, Revision: revision}, nil
		}})
	f.server = httptest.NewServer(api.New(f.config))
	t.Cleanup(f.server.Close)
	account := f.one.account
	account.ID, account.Name, account.Balance, account.CreditLimit = store.NewAccountID(), "leased", 0, 100*money.Unit
	f.must(f.store.CreateAccount(t.Context(), account, "test"))

	for _, c := range []struct {
		method, path, body string
		recalls            bool
	}{
		{"GET", "", "", false},
		{"POST", "/top-ups", `{"amount":"10.00"}`, false},
		{"POST", "/refunds", `{"amount":"5.00"}`, true},
		{"POST", "/adjustments", `{"amount":"-5.00","reason":"test"}`, true},
		{"PATCH", "", `{"creditLimit":"200.00"}`, false},
		{"PATCH", "", `{"creditLimit":"50.00"}`, true},
		{"DELETE", "", "", true},
	} {
		revision++
		one := store.Allowance{Money: money.Unit}
		_, err := f.store.RenewLeases(t.Context(), []store.LeaseRequest{{Account: account.ID, Holder: holder, Revision: revision, More: one}})
		f.must(err)
		status, text := f.ask("operator", c.method, "/api/v1/accounts/leased"+c.path, c.body)
		after, err := f.store.Account(t.Context(), store.Scope{}, account.ID)
		f.must(err)
		if status >= 300 || (after.Leased == 0) != c.recalls || c.method == "GET" && !strings.Contains(text, `"leased":"1.00"`) {
			t.Errorf("%s %s %s: %d %s; %s are leased", c.method, c.path, c.body, status, text, after.Leased)
		}
	}
}
