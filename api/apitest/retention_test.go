package apitest

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

func TestRetentionPeriods(t *testing.T) {
	const own = " /customers/one/retention"
	newFixture(t, false).exchanges([]exchange{
		{"operator", "GET /retention", "", 200,
			`"traceDays":-1,"historyDays":-1,"usageRecordDays":-1,"voiceMailDays":-1,"unauthorizedDays":30,"maxUnauthorized":100000,`},
		{"operator", "PATCH /retention", `{"traceDays":30,"historyDays":90,"usageRecordDays":5}`, 200, ""},
		{"operator", "PATCH /retention", `{"usageRecordDays":0}`, 200, `"effective":{"traceDays":30,"historyDays":90,"usageRecordDays":-1`},
		{"operator", "PATCH /retention", `{"unauthorizedDays":-1}`, 422, ""},
		{"operator", "PATCH" + own, `{"historyDays":-1,"voiceMailDays":7}`, 200, ""},
		{"operator", "PATCH" + own, `{"unauthorizedDays":1}`, 422, "belong to no customer"},
		{"customer", "PATCH" + own, `{"traceDays":1}`, 403, ""},
		{"customer", "GET" + own, "", 200, `"effective":{"traceDays":30,"historyDays":-1,"usageRecordDays":-1,"voiceMailDays":7,`},
		{"other", "GET" + own, "", 404, ""},
		{"operator", "GET /retention/customers", "", 200, `"customerName":"one","traceDays":0,"historyDays":-1`},
		{"customer", "GET /audit", "", 200, `"voiceMailDays"`},
	})
}

func TestPortalSetsRetention(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	b := dialogUser{f.portal(t, "operator")}
	b.visit("retention")
	b.Click("main", "Edit periods")
	b.submit("Save", "traceDays", "14", "historyDays", "90", "maxUnauthorized", "500")
	b.Shows("500 requests")
	b.Click("main", "A customer’s periods")
	b.submit("Open", "customer", "one")
	b.Shows("14 days (default)")
	b.Click("main", "Edit periods")
	b.submit("Save", "historyDays", "forever", "voiceMailDays", "7")
	b.Shows("7 days")
	b.visit("retention")
	b.Shows("Customers with their own periods")
	b.Shows("7 days")
	f.exchanges([]exchange{{"operator", "GET /customers/one/retention", "", 200, `"effective":{"traceDays":14,"historyDays":-1`}})

	b = dialogUser{f.portal(t, "customer")}
	b.visit("retention")
	b.Shows("14 days (default)")
}
