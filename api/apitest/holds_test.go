package apitest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

// eraseFreshCall has the first customer erase the number of a call that has just ended.
func (f *fixture) eraseFreshCall() v1.Erasure {
	f.must(f.store.PutCall(f.Context(), store.Call{ID: store.NewCallID(), CustomerID: f.one.customer.ID, Direction: "in",
		From: "+4930123456", To: "18001", StartedAt: f.clock.Now(), EndedAt: f.clock.Now()}))
	return f.erase("customer", `{"number":"+49 30 123456"}`)
}

func TestACustomerIsNotToldOfAHold(t *testing.T) {
	f := newFixture(t, false)
	f.inGermany()
	f.delivering()
	hold := put[v1.Hold](f, http.StatusCreated, http.MethodPost, rest.Prefix+"/holds", `{"number":"030 / 12 34 56","reason":"traceback"}`)
	show := "GET /erasures/" + f.eraseFreshCall().ID
	f.exchanges([]exchange{
		{"customer", show, "", 200, `"deferred":[{"kind":"traces","until":"2026-05-30T10:00:00Z"}]`},
		{"operator", "POST /holds", `{"customer":"two","reason":"dispute"}`, 201, `"customerName":"two"`},
		{"operator", "GET /holds", "", 200, `"number":"+4930123456"`},
		{"operator", "GET /audit?operation=add-hold", "", 200, "dispute"},
	})
	f.clock.Advance(90 * 24 * time.Hour)
	f.must(f.config.PersonalData.Eraser.Work(t.Context()))
	f.exportsPersonalData("customer", `{"number":"030123456"}`, "calls.jsonl", "hold traceback")
	f.exportsPersonalData("operator", `{"number":"030123456"}`, "calls.jsonl", "hold traceback")
	f.exchanges([]exchange{
		{"customer", show, "", 200, `"records":{},"deferred":[{"kind":"traces"}]`},
		{"operator", show, "", 200, hold.ID},
		{"operator", "DELETE /holds/" + hold.ID, "", 204, ""},
	})
	f.must(f.config.PersonalData.Eraser.Work(t.Context()))
	f.exchanges([]exchange{{"customer", show, "", 200, `"records":{"calls":1}}`}})
	if trail := fmt.Sprint(f.trail("customer", ""), f.trail("other", "")); strings.Contains(trail, "hold") {
		t.Error(trail)
	}
}

func TestRefusedProtection(t *testing.T) {
	f := newFixture(t, false)
	const hold = `{"customer":"one","reason":"dispute"}`
	f.exchanges([]exchange{
		{"operator", "POST /holds", `{"reason":"dispute"}`, 422, "either a customer or a number"},
		{"operator", "POST /holds", `{"customer":"one","number":"+4930123456","reason":"dispute"}`, 422, "either"},
		{"operator", "POST /holds", `{"number":"101","reason":"dispute"}`, 422, "whole one"},
		{"operator", "POST /holds", `{"number":"030 123456","reason":"dispute"}`, 422, "country"},
		{"operator", "POST /holds", `{"customer":"one","reason":" "}`, 422, "reason"},
		{"customer", "POST /holds", hold, 403, ""},
		{"customer", "GET /customers/one/retention", "", 200, `"protectionDays":90}`},
		{"operator", "PATCH /customers/one/retention", `{"protectionDays":0}`, 422, "in the defaults"},
	})
	f.reconfigure(func(c *backend.Config) { c.Cluster = withAnOlderNode{c.Cluster} })
	f.exchanges([]exchange{
		{"operator", "POST /holds", hold, 409, "upgrade n2"},
		{"operator", "PATCH /retention", `{"protectionDays":30}`, 409, "upgrade n2"},
		{"operator", "PATCH /retention", `{"protectionDays":0}`, 200, `"protectionDays":0}`},
		{"operator", "GET /setup", "", 200, "retention set --protection"},
		{"operator", "PATCH /setup", `{"step":"protection","skipped":true}`, 200, `"Protection period","state":"skipped"`},
	})
}

func TestPortalProtectsRecords(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	b := dialogUser{f.portal(t, "operator")}
	b.visit("retention")
	b.Shows("90 days after the call")
	b.Click("main", "Edit periods")
	b.submit("Save", "protectionDays", "30")
	b.Shows("30 days after the call")
	b.Click("main", "New hold")
	b.submit("Add", "number", "+49 30 123456", "reason", "Traceback 7")
	b.Shows("+4930123456")
	b.Click("main", "Remove")
	b.submit("Remove")
	b.Shows("Nothing is on hold.")
	b.visit("personal-data/" + f.eraseFreshCall().ID)
	b.Shows("Done, with deferred records")
	b.Shows("Traces")
}
