package run

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

func TestLedgerWatchFindsLosses(t *testing.T) {
	var l ledgerWatch
	at := func(second int) time.Time { return time.Unix(int64(second), 0) }
	for second, entries := range []string{"a", "a b c", "a d", "a b d", "a b c d", "a e", "a b e"} {
		present := map[string]bool{}
		for entry := range strings.FieldsSeq(entries) {
			present[entry] = true
		}
		l.note(at(second), present)
	}
	want := []history.Loss{{From: at(2), To: at(4), Entries: 2}, {From: at(5), Entries: 3, Missing: 2}}
	if !slices.Equal(l.losses, want) {
		t.Errorf("losses %+v, want %+v", l.losses, want)
	}
}

func TestUnacknowledgedPaymentsMayVanish(t *testing.T) {
	var w databaseWatch
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	w.ledger.note(at(0), map[string]bool{"refused early": true, "refused late": true, "acknowledged": true})
	w.waive("refused early")
	w.ledger.note(at(1), map[string]bool{})
	w.waive("refused late")
	w.ledger.note(at(2), map[string]bool{})
	if want := []history.Loss{{From: at(1), Entries: 2, Missing: 1}}; !slices.Equal(w.ledger.losses, want) {
		t.Errorf("losses %+v, want %+v", w.ledger.losses, want)
	}
}
