package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/freeradius"
)

// charged has a usage record's billing fields.
type charged struct {
	Service, Caller, Amount, Cause string
	StartedAt, EndedAt             time.Time
	DurationSeconds                int64
}

// charges waits for n usage records.
func charges(t *testing.T, read func(args ...string) string, n int) (list []charged) {
	t.Helper()
	return await(t, t.Context(), "the usage records", func() ([]charged, bool) {
		list = nil
		for line := range strings.Lines(read("xdrs", "export", "--format", "jsonl")) {
			var c charged
			must(t, json.Unmarshal([]byte(line), &c))
			list = append(list, c)
		}
		return list, len(list) >= n
	})
}

// An account with a rate for inbound calls gets two records: one for the stay, and one for the call from its answer.
func TestVoiceCallsAreChargedApart(t *testing.T) {
	t.Parallel()
	ctx := within(t, 90*time.Second)
	n := startRun(t, ctx)
	addRoom(t, ctx, n, "Sales", "123456", "987654")
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.01", "--service", "incoming", "--number", "1866", "--first", "60", "--next", "60")
	p := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, p, guestCode)
	joined(t, ctx, n, 1)
	must(t, p.Hangup(ctx))
	list := charges(t, func(args ...string) string { return command(t, ctx, n, args...) }, 2)
	byService := map[string]charged{}
	for _, c := range list {
		byService[c.Service] = c
	}
	stay, call := byService["conferencing"], byService["incoming"]
	if len(list) != 2 || stay.Amount != "0.03" || call.Amount != "0.01" || !call.EndedAt.Equal(stay.EndedAt) || !call.StartedAt.Before(stay.StartedAt) {
		t.Errorf("%+v", list)
	}
	var account struct{ Balance, Reserved string }
	must(t, n.Read(ctx, &account, "accounts", "show", "conf1234"))
	if account.Balance != "99.96" || account.Reserved != "0.00" {
		t.Errorf("%+v", account)
	}
	command(t, ctx, n, "billing", "verify")
}

// A RADIUS server admits one caller for ten seconds, and rejects another. It gets accounting for the stay, which is free here.
func TestRADIUSDecidesWhoStays(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	server := freeradius.Start(t, freeradius.Config{Secret: "between us", Users: `DEFAULT Calling-Station-Id == "banned", Auth-Type := Reject
DEFAULT Auth-Type := Accept
	h323-credit-time = "h323-credit-time=10"
`})
	secret := filepath.Join(t.TempDir(), "secret")
	must(t, os.WriteFile(secret, []byte("between us\n"), 0o600))
	n := startRun(t, ctx, "--radius-authentication", server.Authentication, "--radius-accounting", server.Accounting, "--radius-secret-file", secret, "--funds-warnings", "5s")
	addRoom(t, ctx, n, "Sales", "123456", "987654")
	w := loadWords(t)

	banned := silent(t, "banned")
	dialIn(t, ctx, n, banned, guestCode)
	closedByNode(t, ctx, banned)
	w.heard(banned, true, prompt.NotAllowed)

	guest := silent(t, "guest")
	dialIn(t, ctx, n, guest, guestCode)
	joined(t, ctx, n, 1)
	closedByNode(t, ctx, guest)
	call, _ := trace(t, ctx, n, "guest")
	if call.Cause != store.CauseFunds {
		t.Errorf("%+v", call)
	}
	list := charges(t, func(args ...string) string { return command(t, ctx, n, args...) }, 1)
	if len(list) != 1 || list[0].Amount != "0.00" || list[0].DurationSeconds != 10 || list[0].Caller != "guest" {
		t.Errorf("%+v", list)
	}
	records := await(t, ctx, "the RADIUS records", func() ([]freeradius.Record, bool) {
		records := server.Records(t)
		return records, len(records) >= 2
	})
	start, stop := records[0], records[len(records)-1]
	if start.Get("Acct-Status-Type") != "Start" || stop.Get("Acct-Status-Type") != "Stop" || stop.Get("Acct-Session-Time") != "10" || stop.Get("Calling-Station-Id") != "guest" {
		t.Errorf("told: %v, %v", start, stop)
	}
}
