package server

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/server/demo"
	"github.com/conclave-voice/conclave/server/storage"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/testenv/pcap"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// outageLab is a lab whose PostgreSQL store can be cut off.
type outageLab struct {
	*lab
	config Config
	proxy  *postgres.Proxy
	direct *sqlstore.Store // past the proxy
}

func startOutageLab(t *testing.T, changes ...func(*Config)) *outageLab {
	t.Helper()
	dsn := postgres.Start(t)
	c := &outageLab{config: labConfig(t), proxy: postgres.NewProxy(t, dsn)}
	c.config.Storage.Store = c.proxy.DSN()
	for _, change := range changes {
		change(&c.config)
	}
	c.lab = newLab(t, c.config)
	var err error
	if c.direct, err = sqlstore.Open(t.Context(), dsn); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.direct.Close() })
	c.run()
	c.eventually("the copy has the number and the room, which came after the first one", func() bool { return c.node.storage.Replica.Stats().Refreshed > 1 })
	return c
}

// cut cuts the store off, and waits until the node knows.
func (c *outageLab) cut(how func()) {
	c.Helper()
	how()
	c.eventually("the node knows that the store is unavailable", func() bool {
		c.clock.Advance(100 * time.Millisecond)
		return c.node.storage.Breaker.Open()
	})
}

// heal reconnects the store, and waits until the journal is delivered.
func (c *outageLab) heal() {
	c.Helper()
	c.proxy.Heal()
	c.eventually("the store has been told everything", func() bool {
		c.clock.Advance(100 * time.Millisecond)
		return !c.node.storage.Breaker.Open() && c.node.storage.Journal.Stats().Waiting == 0
	})
}

// keysTheCode is a caller of the demo room, who waits until it is hung up on.
func (c *outageLab) keysTheCode() sipp.Caller {
	return sipp.Caller{Target: c.node.sip.Addrs()[0].Addr.String(), Number: demo.Number, End: sipp.AwaitBye, Timeout: 5 * time.Minute,
		Steps: []sipp.Step{sipp.Play(pcap.New(pcap.PCMU).Silence(500 * time.Millisecond).Keys("123456#"))}}
}

// joinAlone lets a caller in during a database outage, on a lease or on offline credit.
func (c *outageLab) joinAlone() *sipp.Running {
	c.Helper()
	promises := func() uint64 {
		return c.node.charging.Service.Stats().Offline + c.node.charging.Leases.Stats().Promised
	}
	before, seats := promises(), c.node.host.Load().Seats
	call := sipp.Start(c.T, c.keysTheCode())
	c.eventually("the caller is in", func() bool {
		return promises() > before && c.node.host.Load().Seats == seats+1 && c.seen()
	})
	return call
}

// leave hangs up and waits until the seat is free.
func (c *outageLab) leave(call *sipp.Running) {
	c.Helper()
	seats := c.node.host.Load().Seats
	if err := call.HangUp(); err != nil {
		c.Fatal(err)
	}
	c.eventually("the caller has left", func() bool { return c.node.host.Load().Seats == seats-1 })
}

// ready asks /readyz.
func (c *outageLab) ready() (status int, body string) {
	c.Helper()
	r, err := http.Get("http://" + c.node.web.Addr().String() + "/readyz")
	if err != nil {
		c.Fatal(err)
	}
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	if err != nil {
		c.Fatal(err)
	}
	return r.StatusCode, string(text)
}

// complete checks the store after all have left: one record per stay, a trace per call, a history without gaps, and balanced accounts.
func (c *outageLab) complete(stays int) []store.XDR {
	c.Helper()
	ctx := c.Context()
	xdrs, err := c.direct.ListXDRs(ctx, store.Scope{}, store.XDRFilter{}, store.Page{})
	if err != nil || len(xdrs) != stays {
		c.Fatalf("%d records of %d stays, %v", len(xdrs), stays, err)
	}
	var cost money.Amount
	for _, x := range xdrs {
		cost += x.Amount
		if call, steps, err := c.direct.Call(ctx, store.Scope{}, x.CallID); err != nil || call.EndedAt.IsZero() || len(steps) == 0 {
			c.Errorf("trace of the call: %+v, %d steps, %v", call, len(steps), err)
		}
	}
	account, err := c.direct.AccountByName(ctx, store.Scope{}, demo.Account)
	if err != nil {
		c.Fatal(err)
	}
	entries, err := c.direct.ListEntries(ctx, store.Scope{}, account.ID, store.Page{})
	if err != nil {
		c.Fatal(err)
	}
	var sum money.Amount
	for _, e := range entries {
		sum += e.Amount
	}
	if account.Balance != sum || account.Balance != 100*money.Unit-cost || account.Reserved != 0 || len(entries) != 1+stays {
		c.Errorf("balance %s, %d entries of %s, cost %s, reserved %s", account.Balance, len(entries), sum, cost, account.Reserved)
	}
	conferences, err := c.direct.ListConferences(ctx, store.Scope{}, "", true, store.Page{})
	if err != nil {
		c.Fatal(err)
	}
	for _, conf := range conferences {
		events, err := c.direct.ConferenceEvents(ctx, store.Scope{}, conf.ID, time.Time{})
		if err != nil || conf.EndedAt.IsZero() || len(events) == 0 {
			c.Errorf("%+v with %d events, %v", conf, len(events), err)
		}
		for i, e := range events {
			if e.Seq != int64(i+1) {
				c.Errorf("event %d is number %d", i+1, e.Seq)
			}
		}
	}
	if dead := c.node.storage.Journal.Stats().DeadLetters; dead != 0 {
		c.Errorf("%d dead letters", dead)
	}
	return xdrs
}

// The database is cut off for an hour. Calls continue, callers join and leave, and the node reports the outage. Afterwards every stay has
// one record of the right length, and the accounts balance.
func TestAnHourWithoutTheStore(t *testing.T) {
	c := startOutageLab(t, func(c *Config) { c.Storage.Timeout = 5 * time.Second }) // a busy machine must not look like a second outage
	before := c.join()
	c.cut(c.proxy.Cut)
	if status, body := c.ready(); status != http.StatusOK || !strings.Contains(body, "store away") {
		t.Errorf("/readyz: %d %s", status, body)
	}
	early := c.joinAlone()
	c.pass(30)
	c.leave(before)
	late := c.joinAlone()
	c.pass(30)
	c.leave(early)
	if n := len(c.records()); n != 0 || c.node.storage.Journal.Stats().Waiting == 0 {
		t.Errorf("%d records in a store that is unavailable, %d in the journal", n, c.node.storage.Journal.Stats().Waiting)
	}
	c.heal()
	c.eventually("/readyz says that all is well", func() bool {
		c.clock.Advance(100 * time.Millisecond)
		status, body := c.ready()
		return status == http.StatusOK && strings.Contains(body, `"status":"ready"`)
	})
	c.pass(10)
	c.leave(late)
	c.eventually("the last stay is settled", func() bool { return len(c.records()) == 3 })
	c.eventually("everything is told", func() bool {
		c.clock.Advance(100 * time.Millisecond)
		return c.node.host.Load().Conferences == 0 && c.node.calls.Calls() == 0 && c.node.storage.Journal.Stats().Waiting == 0
	})
	for i, x := range c.complete(3) {
		// before: 30 minutes; early: an hour; late: 40 minutes, and what the clock was
		// moved by between.
		least := []time.Duration{30 * time.Minute, 60 * time.Minute, 40 * time.Minute}[i]
		if x.Duration < least || x.Duration > least+20*time.Minute || x.Cause != store.CauseHangup {
			t.Errorf("stay %d lasted %v, %s", i, x.Duration, x.Cause)
		}
	}
}

func (c *outageLab) records() []store.XDR {
	c.Helper()
	list, err := c.direct.ListXDRs(c.Context(), store.Scope{}, store.XDRFilter{}, store.Page{})
	if err != nil {
		c.Fatal(err)
	}
	return list
}

// If the network silently drops all packets, the node continues after its timeout, as when the store refuses connections.
func TestStalledStore(t *testing.T) {
	c := startOutageLab(t)
	c.cut(c.proxy.Stall)
	call := c.joinAlone()
	c.pass(2)
	c.leave(call)
	c.heal()
	c.complete(1)
}

// The first caller of an outage is admitted too, however long the store timeout is.
func TestCallerOutlastsTheStoreTimeout(t *testing.T) {
	c := startOutageLab(t, func(c *Config) { c.Storage.Timeout = 5 * time.Second })
	c.proxy.Stall()
	c.leave(c.joinAlone())
	c.heal()
	c.complete(1)
}

// A caller is refused for want of offline credit, though the account has money. The trace says so.
func TestRefusalWithoutTheStoreIsExplained(t *testing.T) {
	c := startOutageLab(t, func(c *Config) { c.Storage.OfflineCredit = "0" })
	c.cut(c.proxy.Cut)
	refused := sipp.Call(t, t.Context(), c.keysTheCode())
	if refused.Successful != 1 {
		t.Fatalf("%v\n%s", refused, refused.Errors)
	}
	c.eventually("the call is over", func() bool { return c.node.calls.Calls() == 0 })
	c.heal()
	var steps []store.CallStep
	c.eventually("the trace has the refusal", func() bool {
		c.clock.Advance(100 * time.Millisecond)
		calls, _, err := c.direct.SearchCalls(t.Context(), store.Scope{}, store.CallFilter{}, store.Page{})
		if err != nil || len(calls) != 1 {
			return false
		}
		_, steps, err = c.direct.Call(t.Context(), store.Scope{}, calls[0].ID)
		steps = slices.DeleteFunc(steps, func(s store.CallStep) bool { return s.Step != "authorize" })
		return err == nil && len(steps) > 0
	})
	if s := steps[0]; s.Outcome != "refused" || !strings.Contains(s.Detail, "the offline credit is used up") {
		t.Errorf("%+v", s)
	}
}

// A conference that was opened without the store, and has lost to one of a higher epoch,
// ends when the store is back. Its callers' stays are settled all the same.
func TestSupersededConference(t *testing.T) {
	c := startOutageLab(t)
	c.cut(c.proxy.Cut)
	c.joinAlone()
	winner := c.node.host.Conferences()[0].Row()
	winner.ID, winner.Epoch, winner.Focus.Node = store.NewConferenceID(), winner.Epoch+1, "elsewhere"
	if err := c.direct.OpenConference(t.Context(), winner); err != nil {
		t.Fatal(err)
	}
	c.heal()
	c.eventually("the conference has ended here", func() bool {
		c.clock.Advance(100 * time.Millisecond)
		return c.node.host.Load().Conferences == 0 && c.node.storage.Journal.Stats().Waiting == 0 && len(c.records()) == 1
	})
	if x := c.records()[0]; x.Cause != store.CauseEnded || x.ConferenceID == winner.ID {
		t.Errorf("%+v", x)
	}
	open, err := c.direct.ListConferences(t.Context(), store.Scope{}, "", false, store.Page{})
	if err != nil || len(open) != 1 || open[0].ID != winner.ID || c.node.storage.Journal.Stats().DeadLetters != 0 {
		t.Errorf("open are %+v, %v; %d dead letters", open, err, c.node.storage.Journal.Stats().DeadLetters)
	}
}

// A node starts in a database outage from its last run's replica, takes calls, and delivers all records later. Without a replica it
// explains why it cannot start.
func TestStartWithoutTheStore(t *testing.T) {
	dsn := postgres.Start(t)
	proxy := postgres.NewProxy(t, dsn)
	config := labConfig(t)
	config.Storage.Store = proxy.DSN()
	proxy.Cut()
	_, err := New(t.Context(), config, newLabClock(), hclog.NewNullLogger())
	if err == nil || !strings.Contains(err.Error(), "--store") || !strings.Contains(err.Error(), "local replica") {
		t.Fatalf("without a copy: %v", err)
	}
	proxy.Heal()
	c := &outageLab{lab: newLab(t, config), proxy: proxy, config: config}
	c.node.close()
	// That replica predates the demo data. A node without one creates it at startup.
	if err := os.Remove(filepath.Join(config.DataDir, storage.ReplicaFile)); err != nil {
		t.Fatal(err)
	}
	restart := func() *lab {
		again := labConfig(t)
		again.Storage.Store, again.DataDir = config.Storage.Store, config.DataDir
		return newLab(t, again)
	}
	restart().node.close()
	proxy.Cut()
	c.lab = restart()
	c.more = 1 // the migration waits for the store
	c.run()
	if status, body := c.ready(); status != http.StatusOK || !strings.Contains(body, "store away") {
		t.Errorf("/readyz: %d %s", status, body)
	}
	call := c.joinAlone()
	c.pass(5)
	c.leave(call)
	if c.direct, err = sqlstore.Open(t.Context(), dsn); err != nil {
		t.Fatal(err)
	}
	defer c.direct.Close()
	c.heal()
	c.eventually("the last run is closed", func() bool { c.clock.Advance(100 * time.Millisecond); return c.node.recovered() })
	c.complete(1)
}

// A full disk: the running call is settled, new ones are refused with 503 before
// records are lost, and taken again when there is room.
func TestFullDisk(t *testing.T) {
	c := &outageLab{config: labConfig(t)}
	dir := filepath.Join(c.config.DataDir, storage.JournalDir)
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("none", dir, "tmpfs", 0, "size=80m"); err != nil {
		tools.MissingPrivilege(t, "a small file system", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(dir, 0); err != nil {
			t.Error(err)
		}
	})
	c.lab = newLab(t, c.config)
	c.direct = c.node.storage.Store
	c.run()
	running := c.join()
	ballast := filepath.Join(dir, "ballast")
	if err := os.WriteFile(ballast, make([]byte, 80<<20), 0o600); err == nil {
		t.Fatal("80 MiB fit beside the journal on a disk of 80 MiB")
	}
	c.eventually("the node knows", func() bool {
		c.clock.Advance(100 * time.Millisecond)
		s, _ := c.ready()
		return s == http.StatusServiceUnavailable
	})
	if _, body := c.ready(); !strings.Contains(body, "journal full") {
		t.Errorf("/readyz: %s", body)
	}
	refused := sipp.Call(t, t.Context(), sipp.Caller{Target: c.node.sip.Addrs()[0].Addr.String(), Number: demo.Number, Expect: 503})
	if refused.Successful != 1 {
		t.Errorf("%v\n%s", refused, refused.Errors)
	}
	c.pass(1)
	c.leave(running)
	c.eventually("the stay is settled", func() bool { c.clock.Advance(100 * time.Millisecond); return len(c.records()) == 1 })
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	c.eventually("new calls are accepted again", func() bool { c.clock.Advance(100 * time.Millisecond); s, _ := c.ready(); return s == http.StatusOK })
	c.leave(c.join())
	c.eventually("everything is told", func() bool {
		c.clock.Advance(100 * time.Millisecond)
		return len(c.records()) == 2 && c.node.host.Load().Conferences == 0 && c.node.calls.Calls() == 0 && c.node.storage.Journal.Stats().Waiting == 0
	})
	c.complete(2)
}

func TestStatusRemembersAnOutageAndForgetsIt(t *testing.T) {
	c := startOutageLab(t)
	c.cut(c.proxy.Cut)
	call := c.joinAlone()
	c.eventually("the status shows the outage", func() bool {
		c.clock.Advance(100 * time.Millisecond)
		s := c.node.status()
		return s.StoreTimeouts.Count > 0 && s.OfflineStays.Count == 1 && s.OfflineCreditStays == 1 && s.JournalLagSeconds > 0
	})
	c.leave(call)
	c.heal()
	if s := c.node.status(); s.StoreTimeouts.Count == 0 || s.OfflineStays.Count != 1 {
		t.Errorf("just after the outage: %+v", s)
	}
	c.eventually("the status is clear", func() bool {
		c.clock.Advance(10 * time.Second)
		s := c.node.status()
		return s.StoreTimeouts.Count == 0 && s.OfflineStays.Count == 0 && s.OfflineCreditStays == 0 && s.JournalLagSeconds == 0
	})
}
