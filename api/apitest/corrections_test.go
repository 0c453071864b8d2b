package apitest

import (
	"encoding/csv"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/usage"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// A correction is exported once, with what was and what is, and the difference.
func TestExportedCorrections(t *testing.T) {
	f := newFixture(t, false)
	p := f.participant(&f.one, f.one.conference.Focus)
	guess := f.record(p)
	guess.Provisional, guess.Cause = true, store.CauseNodeFailure
	f.must(f.store.Deliver(t.Context(), store.Batch{Stays: []store.PromisedStay{{Participant: p, Total: money.Unit}}, Ends: []store.XDR{guess}}))
	const path = "/api/v1/xdrs/corrections"
	if status, text := f.ask("customer", http.MethodGet, path, ""); status != http.StatusOK ||
		text != strings.Join(usage.CorrectionColumns(), ",")+"\n" {
		t.Errorf("before there is one: %d %s", status, text)
	}
	truth := f.record(p)
	truth.Amount, truth.Duration, truth.Billed, truth.EndedAt = money.MustParse("0.02"), 30_000_000_000, 40_000_000_000, p.JoinedAt.Add(30_000_000_000)
	f.must(f.store.Deliver(t.Context(), store.Batch{Ends: []store.XDR{truth}}))
	_, text := f.ask("customer", http.MethodGet, path, "")
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || len(rows) != 2 {
		t.Fatalf("%s, %v", text, err)
	}
	for i, want := range map[int]string{0: string(p.ID), 1: truth.RecordedAt.UTC().Format(time.RFC3339Nano), 3: string(f.one.account.ID), 4: "USD", 5: "-0.04", 6: "0.06", 7: "0.02",
		8: guess.EndedAt.UTC().Format(time.RFC3339Nano),
		9: truth.EndedAt.UTC().Format(time.RFC3339Nano), 10: "90", 11: "30", 12: "120", 13: "40", 14: "node-failure", 15: "hangup"} {
		if rows[1][i] != want {
			t.Errorf("%s is %q, want %q", rows[0][i], rows[1][i], want)
		}
	}
	_, text = f.ask("customer", http.MethodGet, path+"?format=jsonl", "")
	var c v1.CorrectedXDR
	if err := json.Unmarshal([]byte(text), &c); err != nil || c.ID != string(p.ID) || c.Difference != money.MustParse("-0.04") || c.Old.Amount != guess.Amount || c.New.Amount != truth.Amount {
		t.Errorf("%s, %v", text, err)
	}
	for query, want := range map[string]int{"?after=" + string(p.ID): http.StatusOK, "?account=account%20two": http.StatusUnprocessableEntity, "?after=" + string(f.one.left.ID): http.StatusUnprocessableEntity} {
		if status, text := f.ask("customer", http.MethodGet, path+query, ""); status != want || status == http.StatusOK && text != "" {
			t.Errorf("%s: %d %s", query, status, text)
		}
	}
	if _, text := f.ask("other", http.MethodGet, path+"?format=jsonl", ""); text != "" {
		t.Errorf("another customer sees %s", text)
	}
}
