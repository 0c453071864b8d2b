package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// A customer subscribes to low-balance warnings, and sees their deliveries. The secret is returned once, and never logged.
func TestWebhooks(t *testing.T) {
	f := newFixture(t, false)
	status, body := f.ask("customer", http.MethodPost, "/api/v1/webhooks", `{"url":"https://example.com/x","events":["account.low-balance"]}`)
	var made v1.WebhookSecret
	f.must(json.Unmarshal([]byte(body), &made))
	if status != http.StatusCreated || made.CustomerID != string(f.one.customer.ID) || !strings.HasPrefix(made.Secret, "whsec_") {
		t.Fatalf("%d %s", status, body)
	}
	if _, body := f.ask("operator", http.MethodGet, "/api/v1/webhooks", ""); !strings.Contains(body, made.ID) || strings.Contains(body, "whsec_") {
		t.Errorf("the list: %s", body)
	}
	account := "/api/v1/accounts/" + string(f.one.account.ID)
	if a := put[v1.Account](f, http.StatusOK, http.MethodPatch, account, `{"lowBalance":"10.00"}`); a.LowBalance == nil || *a.LowBalance != 10*money.Unit {
		t.Errorf("%+v", a)
	}
	put[v1.LedgerEntry](f, http.StatusCreated, http.MethodPost, account+"/adjustments", `{"amount":"-95.00","reason":"test"}`)
	if a := put[v1.Account](f, http.StatusOK, http.MethodPatch, account, `{"lowBalance":""}`); a.LowBalance != nil {
		t.Errorf("%+v", a)
	}
	path := "/api/v1/webhooks/" + made.ID
	_, body = f.ask("customer", http.MethodPost, path+"/secrets", `{"overlapSeconds":3600}`)
	var rotated v1.WebhookSecret
	f.must(json.Unmarshal([]byte(body), &rotated))
	if rotated.Secret == made.Secret || !strings.HasPrefix(rotated.Secret, "whsec_") || !rotated.OldUntil.Equal(f.clock.Now().Add(time.Hour)) {
		t.Errorf("a new secret: %s", body)
	}
	if w := put[v1.WebhookSecret](f, http.StatusCreated, http.MethodPost, path+"/secrets", `{"overlapSeconds":0}`); !w.OldUntil.IsZero() {
		t.Errorf("old secrets are still valid: %+v", w)
	}
	test := put[v1.Delivery](f, http.StatusAccepted, http.MethodPost, path+"/tests", "")
	f.must(f.store.EndAttempt(t.Context(), store.Attempt{Event: store.EventID(test.ID), At: f.clock.Now(), Error: "it is broken"}))
	list := put[v1.Page[v1.Delivery]](f, http.StatusOK, http.MethodGet, path+"/deliveries", "").Items
	if len(list) != 2 || list[0].Type != "account.low-balance" || list[0].State != "waiting" || list[1].State != "given-up" || list[1].Error != "it is broken" {
		t.Errorf("%+v", list)
	}
	f.exchanges([]exchange{
		{"customer", "GET /webhooks/" + made.ID + "/deliveries?newest=true&limit=1", "", 200, `"type":"webhook.test"`},
		{"operator", "GET /webhooks?customer=" + made.CustomerID, "", 200, `"customerName":"one"`},
	})
	if log := f.logged(); strings.Contains(log, made.Secret) || strings.Contains(log, rotated.Secret) {
		t.Error("the log tells the secret")
	}
}

// Invalid webhooks and forbidden destinations are refused with the reason.
func TestWebhooksThatAreRefused(t *testing.T) {
	f := newFixture(t, false)
	for _, c := range []struct{ token, body, has string }{
		{"customer", `{"url":"http://example.com/"}`, "https://"},
		{"customer", `{"url":"https://169.254.169.254/latest"}`, "private"},
		{"customer", `{"url":"example.com"}`, "https://HOST/PATH"},
		{"customer", `{"url":"https://example.com/","events":["world.end"]}`, "account.low-balance"},
		{"customer", fmt.Sprintf(`{"url":"https://example.com/","customerId":%q}`, f.two.customer.ID), "not found"},
		{"operator", `{"url":"https://example.com/"}`, "give the customer"},
		{"operator", `{"url":"https://example.com/","customerId":"nobody"}`, "not found"},
	} {
		if status, body := f.ask(c.token, http.MethodPost, "/api/v1/webhooks", c.body); status != http.StatusUnprocessableEntity || !strings.Contains(body, c.has) {
			t.Errorf("%s: %d %s", c.body, status, body)
		}
	}
}
