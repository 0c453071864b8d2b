package cli

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// carrier has an account whose stays are exported from a node by the CLI.
type carrier struct {
	*testing.T
	store      *sqlstore.Store
	node       *httptest.Server
	account    store.Account
	conference store.Conference
	folder     string
}

func newCarrier(t *testing.T) *carrier {
	c := &carrier{T: t, store: sqltest.SQLite(t), folder: t.TempDir()}
	now, ctx := time.Now().UTC(), t.Context()
	customer := store.Customer{ID: store.NewCustomerID(), Name: "Acme", CreatedAt: now}
	c.must(c.store.CreateCustomer(ctx, customer))
	tariff := store.Tariff{ID: store.NewTariffID(), Name: "Standard", Currency: "EUR"}
	c.must(c.store.CreateTariff(ctx, tariff))
	c.account = store.Account{ID: store.NewAccountID(), CustomerID: customer.ID, Name: "conf1234", Currency: "EUR", TariffID: tariff.ID, CreatedAt: now}
	c.must(c.store.CreateAccount(ctx, c.account, "test"))
	c.conference = store.Conference{ID: store.NewConferenceID(), RoomID: store.NewRoomID(), CustomerID: customer.ID, AccountID: c.account.ID, Kind: store.KindLocal, Epoch: 1, StartedAt: now}
	c.must(c.store.OpenConference(ctx, c.conference))
	clock, logger := clockwork.NewRealClock(), hclog.NewNullLogger()
	c.node = httptest.NewServer(api.New(backend.Config{Store: c.store, Database: backend.NewDatabase(c.store.Ping, clock),
		Ledger: billing.NewLedger(c.store, clock),
		Losses: billing.NewLosses(c.store, clock, logger), Journal: direct{store: c.store}, Open: true, Clock: clock, Logger: logger}))
	t.Cleanup(c.node.Close)
	return c
}

// direct writes audit entries without a journal.
type direct struct {
	backend.Journal
	store *sqlstore.Store
}

func (d direct) PutTrailEntry(ctx context.Context, e store.TrailEntry) error {
	return d.store.PutTrailEntry(ctx, e)
}

func (c *carrier) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// stay ends a stay with a cost, and returns its record.
func (c *carrier) stay(amount string, provisional bool) store.XDR {
	c.Helper()
	now := time.Now().UTC()
	p := store.Participant{ID: store.NewParticipantID(), ConferenceID: c.conference.ID, RoomID: c.conference.RoomID, CustomerID: c.account.CustomerID,
		AccountID: c.account.ID, Role: store.RoleSpeaker, JoinedAt: now, Currency: "EUR"}
	x := store.XDR{ID: p.ID, ConferenceID: p.ConferenceID, RoomID: p.RoomID, RoomName: "Sales, \"north\"\nteam", CustomerID: p.CustomerID, AccountID: p.AccountID,
		Service: store.ServiceConferencing, StartedAt: now, EndedAt: now, Amount: money.MustParse(amount), Currency: "EUR", RecordedAt: now, Provisional: provisional}
	c.must(c.store.Deliver(c.Context(), store.Batch{Stays: []store.PromisedStay{{Participant: p}}, Ends: []store.XDR{x}}))
	return x
}

// correct stores a correction of a provisional record.
func (c *carrier) correct(x store.XDR, amount string) {
	c.Helper()
	x.Provisional, x.Amount = false, money.MustParse(amount)
	c.must(c.store.Deliver(c.Context(), store.Batch{Ends: []store.XDR{x}}))
}

func (c *carrier) file(name string) string { return filepath.Join(c.folder, name) }

// export runs the command as an operator does.
func (c *carrier) export(args ...string) error {
	cmd := xdrsCommand()
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetOut(io.Discard)
	cmd.SetArgs(append([]string{"export", "--api", c.node.URL}, args...))
	return cmd.ExecuteContext(c.Context())
}

// sums totals a file's column, and counts its records, which must be unique.
func (c *carrier) sums(name, column string) (records int, sum money.Amount) {
	c.Helper()
	text, err := os.ReadFile(c.file(name))
	c.must(err)
	var rows []map[string]any
	if strings.HasSuffix(name, ".csv") {
		lines, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
		c.must(err)
		for _, line := range lines[1:] {
			row := map[string]any{}
			for i, head := range lines[0] {
				row[head] = line[i]
			}
			rows = append(rows, row)
		}
	} else {
		for line := range strings.Lines(string(text)) {
			row := map[string]any{}
			c.must(json.Unmarshal([]byte(line), &row))
			rows = append(rows, row)
		}
	}
	seen := map[any]bool{}
	for _, row := range rows {
		if seen[row["id"]] {
			c.Errorf("%s: %s twice", name, row["id"])
		}
		seen[row["id"]] = true
		sum += money.MustParse(row[column].(string))
	}
	return len(rows), sum
}

// The two files together match the ledger after each run, wherever earlier runs were interrupted.
func TestNewRecordsAndCorrections(t *testing.T) {
	for _, end := range []string{".csv", ".jsonl"} {
		t.Run(end, func(t *testing.T) {
			c := newCarrier(t)
			args := []string{"--new", "--format", end[1:], "--file", c.file("all" + end)}
			records, corrected := 0, 0
			check := func() {
				t.Helper()
				c.must(c.export(args...))
				n, sum := c.sums("all"+end, "amount")
				m, difference := c.sums("all.corrections"+end, "difference")
				a, err := c.store.Account(t.Context(), store.Scope{}, c.account.ID)
				c.must(err)
				if n != records || m != corrected || sum+difference != -a.Balance {
					t.Errorf("%d records and %d corrections of %s and %s; want %d and %d of %s", n, m, sum, difference, records, corrected, -a.Balance)
				}
			}
			check() // nothing is there yet
			first, second := c.stay("1.00", true), c.stay("0.333333", true)
			records = 2
			check()
			c.correct(first, "0.75")
			corrected++
			check()
			both := c.stay("5.00", true) // created and corrected between two runs
			c.correct(both, "7.25")
			c.correct(second, "0")
			c.stay("2.00", false)
			records, corrected = records+2, corrected+2
			check()
			check()
			for _, name := range []string{"all", "all.corrections"} {
				whole, err := os.ReadFile(c.file(name + end))
				c.must(err)
				for size := 0; size < len(whole); size += 97 {
					c.must(os.WriteFile(c.file(name+end), whole[:size], 0o600))
					check()
				}
			}
		})
	}
}

// An export refuses another export's file, and a concurrent run.
func TestFilesOfExportsAreGuarded(t *testing.T) {
	c := newCarrier(t)
	c.correct(c.stay("1.00", true), "2.00")
	all, more := c.file("all.csv"), c.file("more.csv")
	c.must(c.export("--new", "--file", all, "--corrections", more))
	if n, sum := c.sums("more.csv", "difference"); n != 1 || sum != money.Unit {
		t.Errorf("%d corrections of %s", n, sum)
	}
	busy, err := os.Open(all)
	c.must(err)
	defer busy.Close()
	c.must(syscall.Flock(int(busy.Fd()), syscall.LOCK_EX))
	other := c.file("other.csv")
	c.must(os.WriteFile(other, []byte("one line of mine"), 0o600))
	for want, args := range map[string][]string{
		"another export is writing": {"--new", "--file", all, "--corrections", more},
		"is the file of the rec":    {"--new", "--file", all, "--corrections", all},
		"an export of usage":        {"--new", "--file", more, "--corrections", c.file("new.csv")},
		"an export of corrections":  {"--new", "--file", c.file("new.csv"), "--corrections", other},
		"usage records as jsonl":    {"--new", "--format", "jsonl", "--file", more},
		"needs --new":               {"--file", c.file("march.csv"), "--corrections", more},
		"already exists":            {"--file", more},
		`--format "xml"`:            {"--format", "xml", "--file", c.file("march.xml")},
	} {
		if err := c.export(args...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v; want %q", args, err, want)
		}
	}
	if text, err := os.ReadFile(other); err != nil || string(text) != "one line of mine" {
		t.Errorf("another file has become %q, %v", text, err)
	}
}

// A node of the previous version has no corrections, but still exports the records.
func TestNewRecordsOfAnEarlierVersion(t *testing.T) {
	c := newCarrier(t)
	c.stay("1.00", false)
	today := c.node.Config.Handler
	c.node = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/corrections") {
			http.NotFound(w, r)
			return
		}
		today.ServeHTTP(w, r)
	}))
	defer c.node.Close()
	if err := c.export("--new", "--file", c.file("all.csv")); err == nil || !strings.Contains(err.Error(), "does not support corrections") {
		t.Error(err)
	}
	if n, sum := c.sums("all.csv", "amount"); n != 1 || sum != money.Unit {
		t.Errorf("%d records of %s", n, sum)
	}
}

func TestAContinuedExportKeepsItsColumns(t *testing.T) {
	c := newCarrier(t)
	c.stay("1.00", false)
	args := []string{"--new", "--file", c.file("all.csv")}
	c.must(c.export(append(args, "--with-user")...))
	c.stay("2.00", false)
	for fix, flags := range map[string][]string{"add --with-user": nil, "leave --with-cost out": {"--with-user", "--with-cost"}} {
		if err := c.export(append(args, flags...)...); err == nil || !strings.Contains(err.Error(), fix) {
			t.Errorf("%v: %v", flags, err)
		}
	}
	c.must(c.export(append(args, "--with-user")...))
	if records, sum := c.sums("all.csv", "amount"); records != 2 || sum != 3*money.Unit {
		t.Errorf("%d records of %s", records, sum)
	}
}
