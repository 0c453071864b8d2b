package apitest

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/usage"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// A customer has its usage of the last month added up, and another's not.
func TestUsage(t *testing.T) {
	f := newFixture(t, false)
	f.clock.Advance(time.Hour)
	for query, want := range map[string]string{
		"":                               `"day":"2026-03-01"`,
		"?zone=America/Los_Angeles":      `"day":"2026-03-01"`,
		"?by=room":                       `"roomName":"room"`,
		"?room=" + string(f.two.room.ID): `"items":[]`,
		"?to=2026-02-01T00:00:00Z":       `"items":[]`,
		"?zone=Nowhere":                  "unknown time zone",
		"?from=2020-01-01T00:00:00Z":     "request each year separately",
	} {
		if _, body := f.ask("reader", http.MethodGet, "/api/v1/usage"+query, ""); !strings.Contains(body, want) || strings.Contains(body, "two") {
			t.Errorf("%q: %s, want %s", query, body, want)
		}
	}
}

// A workbook has what the CSV has.
func TestExportsWorkbooks(t *testing.T) {
	f := newFixture(t, false)
	status, body := f.ask("customer", http.MethodGet, "/api/v1/xdrs/export?format=xlsx", "")
	if status != http.StatusOK {
		t.Fatal(status, body)
	}
	tables, err := spreadsheet.Read([]byte(body), spreadsheet.Options{})
	if err != nil || len(tables) != 1 || len(tables[0].Rows) != 2 {
		t.Fatalf("%+v %v", tables, err)
	}
	for i, name := range usage.CSVColumns() {
		if got := tables[0].Rows[0].Cell(i); got != name {
			t.Errorf("column %d is %q, not %q", i, got, name)
		}
	}
	if got := tables[0].Rows[1].Cell(0); got != string(f.one.left.ID) {
		t.Errorf("the record is of %q", got)
	}
}
