package usage

import (
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

// Each column matches its header, even with all price fields set, and older columns keep their positions.
func TestExportedPrice(t *testing.T) {
	x := v1.XDR{Currency: "EUR", Rate: v1.Rate{PerMinute: 30_000, FirstSeconds: 60, NextSeconds: 6, Connect: 100_000, FreeSeconds: 30,
		GraceSeconds: 5,
		Least:        120_000, Most: 5_000_000, Zone: "Europe/Berlin", Periods: []v1.Period{{When: "mon-fri 20:00-08:00", PerMinute: 20_000},
			{When: "sat,sun", PerMinute: 10_000}}}}
	got := map[string]string{}
	row := csvRow(x)
	for i, name := range CSVColumns() {
		got[name] = row[i]
	}
	for name, want := range map[string]string{"per_minute": "0.03", "currency": "EUR", "connect": "0.10", "free_seconds": "30",
		"grace_seconds": "5",
		"least":         "0.12", "most": "5.00", "periods": "mon-fri 20:00-08:00=0.02; sat,sun=0.01", "zone": "Europe/Berlin"} {
		if got[name] != want {
			t.Errorf("%s is %q, want %q", name, got[name], want)
		}
	}
	if len(row) != len(CSVColumns()) || row[19] != "0.03" || CSVColumns()[39] != "corrected_cause" {
		t.Errorf("%q", row)
	}
}
