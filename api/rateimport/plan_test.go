package rateimport

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing/pricelist"
	"github.com/conclave-voice/conclave/store/money"
)

// A list may tell the prices of before, and several to come. The one that holds counts, also where it
// goes back to a price that the tariff has now.
func TestImportOfSeveralDates(t *testing.T) {
	now := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	had := []v1.Rate{{RateKey: v1.RateKey{Service: "outgoing", Prefix: "43"}, PerMinute: money.MustParse("0.01"), FirstSeconds: 1, NextSeconds: 1}}
	for text, want := range map[string]string{
		"43;0.02;1;2025-01-01\n43;0.01;1;2026-01-01\n": "",
		"43;0.01;1;2026-01-01\n43;0.02;1;2025-01-01\n": "",
		"43;0.03;1;2026-01-01\n43;0.02;1;2025-01-01\n": "now 0.03 ",
		"43;0.01;1;2027-02-01\n43;0.02;1;2027-01-01\n": "2027-01-01 0.02 2027-02-01 0.01 ",
	} {
		list, err := pricelist.Read([]byte("Code;Rate;Billing;Valid from\n"+text), pricelist.Options{})
		if err != nil {
			t.Fatal(err)
		}
		plan, err := Options{Service: "outgoing"}.Compare(list, had, now)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, c := range plan.Changes {
			r, from := plan.Rate(c), "now"
			if !r.From.IsZero() {
				from = r.From.Format(time.DateOnly)
			}
			got += from + " " + r.PerMinute.String() + " "
		}
		if got != want {
			t.Errorf("%q sets %q, not %q", text, got, want)
		}
	}
}

// After --replace the tariff says what the list says, also where rates were set for later. Blocks stay.
func TestReplace(t *testing.T) {
	now := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	rate := func(service, prefix, state string, months int) v1.Rate {
		return v1.Rate{RateKey: v1.RateKey{Service: service, Prefix: prefix, From: now.AddDate(0, months, 0)}, State: state,
			PerMinute: money.Amount(6+months) * money.Unit, FirstSeconds: 1, NextSeconds: 1}
	}
	had := []v1.Rate{rate("incoming", "40", "", -1), rate("outgoing", "41", "", -1), rate("outgoing", "41", "", 3),
		rate("outgoing", "42", "", -1), rate("outgoing", "42", "", 3), rate("outgoing", "43", v1.RateBlocked, -1),
		rate("outgoing", "44", "", -2), rate("outgoing", "44", v1.RateRemoved, -1), rate("outgoing", "45", "", -1)}
	for text, want := range map[string]string{
		"41;5;1;2027-01-01;\n45;5;1;2026-01-01;2026-06-30\n46;blocked;;;\n": "41 03-01 5.00, 45 12-01 removed, 46 12-01 blocked, " +
			"42 01-01 removed, 42 03-01 removed",
		"41;5;1;2027-01-01;\n42;?;1;;\n": "41 03-01 5.00",
		"41;blocked;;;\n":                "the list has no prices, so --replace would remove all rates; the tariff is unchanged",
	} {
		list, err := pricelist.Read([]byte("Code;Rate;Billing;Valid from;Valid to\n"+text), pricelist.Options{})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		if plan, err := (Options{Service: "outgoing", Replace: true}).Compare(list, had, now); err != nil {
			got = append(got, err.Error())
		} else {
			for _, c := range plan.Changes {
				got = append(got, c.Prefix+c.From.Format(" 01-02 ")+cmp.Or(c.State, c.PerMinute.String()))
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%q: %q, want %s", text, got, want)
		}
	}
}
