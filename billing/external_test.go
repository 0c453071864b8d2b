package billing

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/billing/radius"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/freeradius"
)

// besides adds external billing by a FreeRADIUS server with the given users.
func (w *world) besides(t *testing.T, decide bool, users string) *freeradius.Server {
	t.Helper()
	server := freeradius.Start(t, freeradius.Config{Secret: "between us", Users: users})
	w.ask(t, server, decide, 7)
	return server
}

// ask makes the service use a RADIUS server, with at most sends transmissions per request.
func (w *world) ask(t *testing.T, server *freeradius.Server, decide bool, sends int) {
	t.Helper()
	at := func(address string) []radius.Server {
		return []radius.Server{{Address: netip.MustParseAddrPort(address), Secret: "between us"}}
	}
	client, err := radius.Open(radius.Config{Authentication: at(server.Authentication), Accounting: at(server.Accounting), Identifier: "conclave", FirstWait: 100 * time.Millisecond, Sends: sends,
		Log: wal.Config{Dir: t.TempDir()}}, clockwork.NewRealClock(), hclog.NewNullLogger())
	w.must(err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- client.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		w.must(errors.Join(<-ended, client.Close()))
	})
	WithExternal(External{System: client, Accounting: true, Decide: decide, Unanswered: time.Minute})(w.service)
}

// told waits until the server has n records.
func told(t *testing.T, server *freeradius.Server, n int) []freeradius.Record {
	t.Helper()
	for range 1500 { // half a minute
		if records := server.Records(t); len(records) >= n {
			return records
		}
		<-time.After(20 * time.Millisecond)
	}
	t.Fatalf("the server has %v, want %d records", server.Records(t), n)
	return nil
}

// A RADIUS server admits stays and limits their duration, instead of the local balances.
func TestExternalBillingDecides(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 0, 0) // no local funds
	defer w.stop()
	server := w.besides(t, true, fmt.Sprintf("%s Auth-Type := Accept\n\th323-credit-time = \"h323-credit-time=90\", Class = 0x616263\nDEFAULT Auth-Type := Reject\n\th323-return-code = \"h323-return-code=4\"\n", w.account.ID))
	stay, err := w.join()
	w.must(err)
	var heard []Action
	for range 20 {
		if a := stay.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing {
			heard = append(heard, a)
		}
		w.clock.Advance(5 * time.Second)
	}
	want := []Action{{Kind: Warn, Left: time.Minute}, {Kind: Warn, Left: 10 * time.Second}, {Kind: End}}
	if fmt.Sprint(heard) != fmt.Sprint(want) {
		t.Errorf("of 90 seconds: %+v", heard)
	}
	x := stay.Settle(w.clock.Now(), store.CauseFunds, nil)
	if x.Duration != 90*time.Second || x.Amount != 0 {
		t.Errorf("%v, charged %s here", x.Duration, x.Amount)
	}
	records := told(t, server, 2)
	stop := records[len(records)-1]
	if stop.Get("Acct-Status-Type") != "Stop" || stop.Get("Acct-Session-Time") != "90" || stop.Get("Acct-Session-Id") != string(x.ID) || stop.Get("Class") != "0x616263" {
		t.Errorf("the server was told %v", stop)
	}
	w.account.ID = store.NewAccountID()
	if _, err := w.service.ask(t.Context(), w.participant(), w.account); !errors.Is(err, store.ErrInsufficientFunds) {
		t.Errorf("one whom the server refuses: %v", err)
	}
	server.Kill()
	w.ask(t, server, true, 1)
	if g, err := w.service.ask(t.Context(), w.participant(), w.account); err != nil || g.Most != time.Minute {
		t.Errorf("without an answer: %+v, %v", g, err)
	}
}

// A session ends here only if the node that has taken its call over does not know it.
func TestExternalBillingOfDisownedStays(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
	server := w.besides(t, false, "")
	continued, err := w.join()
	w.must(err)
	stalled, err := w.join()
	w.must(err)
	recovered, err := w.join()
	w.must(err)
	unknown, err := w.join()
	w.must(err)
	w.clock.Advance(30 * time.Second)
	continued.Disown()
	stall := stalled.Began().Add(time.Second)
	stalled.DisownUnreplicated(ending.Evidence{SilentSince: stall, StalledSince: stall})
	short := ending.Stall{Since: stall, Until: stall.Add(time.Second)}
	recovered.DisownUnreplicated(ending.Evidence{SilentSince: w.clock.Now(), LastStall: short})
	unknown.DisownUnreplicated(ending.Evidence{SilentSince: w.clock.Now().Add(-time.Second)})
	var stops []string
	for _, r := range told(t, server, 6) {
		if r.Get("Acct-Status-Type") == "Stop" {
			stops = append(stops, r.Get("Acct-Session-Id")+" "+r.Get("Acct-Session-Time"))
		}
	}
	want := []string{string(recovered.Participant.ID) + " 30", string(unknown.Participant.ID) + " 29"}
	slices.Sort(stops)
	slices.Sort(want)
	if !slices.Equal(stops, want) {
		t.Errorf("the Stop records are %q, want %q", stops, want)
	}
	w.stop()
}

// The server gets accounting for each stay, in addition to local billing.
func TestExternalBillingGetsAccounting(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
	server := w.besides(t, false, "")
	stay, err := w.join()
	w.must(err)
	for range 7 {
		w.clock.Advance(time.Minute)
		stay.Tick(t.Context(), w.clock.Now())
	}
	told(t, server, 2) // the Stop would replace an unsent update
	stay.Settle(w.clock.Now(), store.CauseHangup, nil)
	lost, err := w.join()
	w.must(err)
	w.stop()
	w.run.Incarnation++
	w.recover(Recover(t.Context(), w.service.Accounted(w.db), w.run.Node, w.run.Incarnation, w.clock.Now(), NoLiveCalls, hclog.NewNullLogger()))
	got := map[string]int{}
	for _, r := range told(t, server, 5) {
		got[r.Get("Acct-Status-Type")+" "+r.Get("Acct-Session-Id")]++
	}
	for _, want := range []string{"Start " + string(stay.Participant.ID), "Interim-Update " + string(stay.Participant.ID), "Stop " + string(stay.Participant.ID),
		"Start " + string(lost.Participant.ID), "Stop " + string(lost.Participant.ID)} {
		if got[want] != 1 {
			t.Errorf("%s: %d times, of %v", want, got[want], got)
		}
	}
	w.balanced(2)
}
