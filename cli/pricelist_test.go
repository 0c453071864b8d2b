package cli

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/rateimport"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing/pricelist"
	"github.com/conclave-voice/conclave/store/money"
)

// An import sets what is new or other than what will hold by then, and shows it.
func TestImportChangesOnlyDifferences(t *testing.T) {
	now := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	january, march := now.AddDate(0, 1, 0), now.AddDate(0, 3, 0)
	rate := func(service, prefix, perMinute string, from time.Time) v1.Rate {
		return v1.Rate{RateKey: v1.RateKey{Service: service, Prefix: prefix, From: from}, PerMinute: money.MustParse(perMinute), FirstSeconds: 1, NextSeconds: 1}
	}
	had := []v1.Rate{rate("outgoing", "43", "0.01", time.Time{}), rate("outgoing", "43", "0.02", january), rate("outgoing", "49", "0.03", time.Time{}),
		rate("outgoing", "49", "0.05", march), rate("incoming", "44", "0.04", time.Time{}), rate("outgoing", "41", "0.07", time.Time{})}
	list, err := pricelist.Read([]byte("Code;Rate;Billing;Valid from;Destination\n43;0.02;1/1;2027-02-01;Austria\n49;0.04;1/1;2027-02-01;Germany\n"+
		"44;0.04;1/1;2026-01-01;UK\n41;0.06;1/1;2026-01-01;=1+2\n42;free;1/1;;\n"), pricelist.Options{})
	if err != nil {
		t.Fatal(err)
	}
	plan, err := rateimport.Options{Service: "outgoing"}.Compare(list, had, now)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	plan.DryRun = true
	if err := (&importPlan{Plan: plan}).show(printer{w: &out}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"3 rates would be set: 1 new, 1 higher, 1 lower, 0 with other terms. 1 are unchanged.",
		"49      Germany      2027-02-01 00:00:00Z  0.03  0.04", "41      =1+2         2026-12-01 12:00:00Z  0.07  0.06",
		"4    44      UK           2026-12-01 12:00:00Z  0.04        0.00     1/1", "6    free   this is not a price"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("not in it: %s\n%s", want, out.String())
		}
	}
	if len(plan.Changes) != 3 || !plan.Rate(plan.Changes[1]).From.IsZero() {
		t.Errorf("%+v", plan.Changes)
	}
	list = &pricelist.List{Prices: []pricelist.Price{{Row: 2, Prefix: "1"}}}
	if _, err := (rateimport.Options{Service: "outgoing"}).Compare(list, nil, now); err == nil || !strings.Contains(err.Error(), "--first") {
		t.Errorf("a list without intervals: %v", err)
	}
}
