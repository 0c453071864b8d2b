package webhook

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// watched is a store that reports each attempt after recording it.
type watched struct {
	*sqlstore.Store
	attempts chan store.Attempt
}

func (w watched) EndAttempt(ctx context.Context, a store.Attempt) error {
	err := w.Store.EndAttempt(ctx, a)
	w.attempts <- a
	return err
}

type fixture struct {
	*testing.T
	store   watched
	clock   *clockwork.FakeClock
	log     *strings.Builder // read it when no deliverer runs
	logger  hclog.Logger     // shared by all deliverers; it serializes writes
	account store.Account
}

func newFixture(t *testing.T, s *sqlstore.Store) *fixture {
	f := &fixture{T: t, clock: clockwork.NewFakeClockAt(time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)), log: &strings.Builder{}}
	f.logger = hclog.New(&hclog.LoggerOptions{Output: f.log, Level: hclog.Debug})
	f.store = watched{s, make(chan store.Attempt, 1000)}
	customer := store.Customer{ID: store.NewCustomerID(), Name: "Acme", CreatedAt: f.clock.Now()}
	tariff := store.Tariff{ID: store.NewTariffID(), Name: "standard", Currency: "USD"}
	low := 10 * money.Unit
	f.account = store.Account{ID: store.NewAccountID(), CustomerID: customer.ID, Name: "conf1234", Currency: "USD", TariffID: tariff.ID,
		Balance: 11 * money.Unit, LowBalance: &low, CreatedAt: f.clock.Now()}
	f.must(s.CreateCustomer(t.Context(), customer))
	f.must(s.CreateTariff(t.Context(), tariff))
	f.must(s.CreateAccount(t.Context(), f.account, "test"))
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// run runs a deliverer until the test ends, or until it is stopped.
func (f *fixture) run(r Reach) (d *Deliverer, stop func()) {
	ctx, cancel := context.WithCancel(f.Context())
	d = New(f.store, r, f.clock, f.logger)
	d.client.Timeout = time.Hour // in tests, a missing response is deliberate
	done := make(chan error, 1)
	go func() { done <- d.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			f.Error(err)
		}
	})
	f.Cleanup(stop)
	return d, stop
}

// receiver is a customer's server, with a webhook that leads to it.
type receiver struct {
	*httptest.Server
	webhook store.Webhook
	got     chan payload
}

// receive begins to receive. answer may be nil.
func (f *fixture) receive(answer http.HandlerFunc) *receiver {
	f.Helper()
	r := &receiver{got: make(chan payload, 1000)}
	r.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, err := io.ReadAll(req.Body)
		seconds, _ := strconv.ParseInt(req.Header.Get("webhook-timestamp"), 10, 64)
		want, signErr := sign(r.webhook.Secret, req.Header.Get("webhook-id"), time.Unix(seconds, 0), body)
		var p payload
		if err != nil || signErr != nil || !slices.Contains(strings.Fields(req.Header.Get("webhook-signature")), want) || json.Unmarshal(body, &p) != nil || string(p.ID) != req.Header.Get("webhook-id") {
			f.Errorf("%v %s", req.Header, body)
		}
		r.got <- p
		if answer != nil {
			answer(w, req)
		}
	}))
	f.Cleanup(r.Close)
	r.webhook = store.Webhook{ID: store.NewWebhookID(), CustomerID: f.account.CustomerID, URL: r.URL + "/hook?key=hidden", Secret: NewSecret(), CreatedAt: f.clock.Now()}
	f.must(f.store.CreateWebhook(f.Context(), r.webhook))
	return r
}

func (f *fixture) test(r *receiver, n int) {
	f.Helper()
	for range n {
		_, err := f.store.TestWebhook(f.Context(), store.Scope{}, r.webhook.ID, f.clock.Now())
		f.must(err)
	}
}

// event returns a receiver's only event from the store.
func (f *fixture) event(r *receiver) store.Event {
	f.Helper()
	events, err := f.store.ListEvents(f.Context(), store.Scope{}, r.webhook.ID, store.Page{})
	if err != nil || len(events) != 1 {
		f.Fatalf("%+v, %v", events, err)
	}
	return events[0]
}

var anywhere = Reach{Private: true}

// A signed request notifies the owner of a low balance, and names its subject.
func TestLowBalanceIsDelivered(t *testing.T) {
	f := newFixture(t, sqltest.SQLite(t))
	r := f.receive(nil)
	_, err := f.store.PostEntry(t.Context(), store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.account.ID, At: f.clock.Now(), Kind: store.EntryAdjustment, Amount: -2 * money.Unit, Reason: "test", Author: "ann"})
	f.must(err)
	d, _ := f.run(anywhere)
	p := <-r.got
	if want := `{"accountId":"` + string(f.account.ID) + `","accountName":"conf1234","balance":"9.00","threshold":"10.00","currency":"USD","funds":"9.00"}`; p.Type != store.EventLowBalance || string(p.Data) != want || !p.Timestamp.Equal(f.clock.Now()) {
		t.Errorf("%+v %s", p, p.Data)
	}
	<-f.store.attempts
	if e := f.event(r); e.EndedAt.IsZero() || e.Error != "" || e.Attempts != 1 || d.Stats() != (Stats{Delivered: 1}) {
		t.Errorf("%+v, %+v", e, d.Stats())
	}
}

// The signature is that of Standard Webhooks; this is the example that their libraries are tested with.
func TestSignature(t *testing.T) {
	got, err := sign("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", "msg_p5jXN8AQM9LWM0D4loKWxJek", time.Unix(1614265330, 0), []byte(`{"test": 2432232314}`))
	if err != nil || got != "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=" {
		t.Error(got, err)
	}
}

// While a secret is rotated, receivers may go by either: requests have both signatures.
func TestRotatedSecret(t *testing.T) {
	f := newFixture(t, sqltest.SQLite(t))
	signatures := make(chan int, 2)
	r := f.receive(func(_ http.ResponseWriter, req *http.Request) {
		signatures <- len(strings.Fields(req.Header.Get("webhook-signature")))
	})
	f.run(anywhere)
	now := f.clock.Now()
	rotated, err := f.store.RotateSecret(t.Context(), store.Scope{}, r.webhook.ID, NewSecret(), now, now.Add(time.Hour))
	f.must(err)
	for _, knows := range []store.Webhook{r.webhook, rotated} {
		r.webhook = knows
		f.test(r, 1)
		f.clock.Advance(pollInterval)
		<-r.got
		if n := <-signatures; n != 2 {
			t.Errorf("%d signatures", n)
		}
	}
}

// A receiver that was down gets the event when it is up; the id is the same.
func TestReceiverDownThenUp(t *testing.T) {
	f := newFixture(t, sqltest.SQLite(t))
	answers := make(chan int, 3)
	for _, status := range []int{0, http.StatusFound, http.StatusNoContent} {
		answers <- status
	}
	r := f.receive(func(w http.ResponseWriter, _ *http.Request) {
		status := <-answers
		if status == 0 {
			panic(http.ErrAbortHandler) // the connection breaks
		}
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(status)
	})
	f.test(r, 1)
	d, _ := f.run(anywhere)
	first := <-r.got
	for _, want := range []string{"EOF", "answered 302", ""} {
		a := <-f.store.attempts
		if !strings.Contains(a.Error, want) || strings.Contains(a.Error, "hidden") || (want == "") != a.Next.IsZero() {
			t.Errorf("%+v, want %q", a, want)
		}
		if want != "" {
			f.clock.Advance(a.Next.Sub(f.clock.Now()))
			if again := <-r.got; again.ID != first.ID {
				t.Errorf("%s, then %s", first.ID, again.ID)
			}
		}
	}
	if d.Stats() != (Stats{Delivered: 1, Failed: 2}) {
		t.Errorf("%+v", d.Stats())
	}
}

// An undeliverable event is abandoned after days, which is reported; after 410 Gone it is abandoned at once.
func TestGivenUp(t *testing.T) {
	for status, attempts := range map[int]int{http.StatusInternalServerError: 10, http.StatusGone: 1} {
		f := newFixture(t, sqltest.SQLite(t))
		r := f.receive(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) })
		f.test(r, 1)
		d, stop := f.run(anywhere)
		begin := f.clock.Now()
		for a := (<-f.store.attempts); !a.Next.IsZero(); a = <-f.store.attempts {
			f.clock.Advance(a.Next.Sub(f.clock.Now()))
		}
		stop()
		e := f.event(r)
		if took := f.clock.Since(begin); e.Attempts != attempts || e.EndedAt.IsZero() || !strings.Contains(e.Error, strconv.Itoa(status)) || attempts > 1 && took < 3*24*time.Hour {
			t.Errorf("%d: after %v: %+v", status, took, e)
		}
		if log := f.log.String(); d.Stats().GivenUp != 1 || !strings.Contains(log, "[ERROR] webhook delivery failed permanently") || strings.Contains(log, r.webhook.Secret) || strings.Contains(log, "hidden") {
			t.Errorf("%+v\n%s", d.Stats(), log)
		}
	}
}

// A receiver that does not answer keeps nobody else waiting, and has few requests at once.
func TestSlowReceiver(t *testing.T) {
	f := newFixture(t, sqltest.SQLite(t))
	release := make(chan struct{})
	slow, quick := f.receive(func(http.ResponseWriter, *http.Request) { <-release }), f.receive(nil)
	f.test(slow, 20)
	f.test(quick, 20)
	f.run(anywhere)
	for range 20 {
		<-quick.got
	}
	for range 20 {
		if a := <-f.store.attempts; a.Error != "" {
			t.Error(a.Error)
		}
	}
	if n := len(slow.got); n > atOnceEach {
		t.Errorf("the slow receiver has %d requests at once", n)
	}
	close(release)
	for range 20 {
		<-slow.got
	}
}

// A customer whose receivers all hang has only its share of the node's requests.
func TestACustomerHasAShareOfTheRequests(t *testing.T) {
	f := newFixture(t, sqltest.SQLite(t))
	release := make(chan struct{})
	defer close(release)
	for range store.MaxWebhooks {
		f.test(f.receive(func(http.ResponseWriter, *http.Request) { <-release }), atOnceEach)
	}
	f.clock.Advance(time.Second)
	other := store.Customer{ID: store.NewCustomerID(), Name: "Other", CreatedAt: f.clock.Now()}
	f.must(f.store.CreateCustomer(t.Context(), other))
	f.account.CustomerID = other.ID
	quick := f.receive(nil)
	f.test(quick, 10)
	d, _ := f.run(anywhere)
	for range 10 {
		<-quick.got
	}
	if _, free := d.load(); atOnce-free > atOnce/3+atOnceEach {
		t.Errorf("%d requests are under way", atOnce-free)
	}
}

// Whichever node sends an event, it is sent once.
func TestSeveralDeliverers(t *testing.T) {
	server := postgres.Template{Prepare: sqltest.Migrate}
	for name, open := range map[string]func(testing.TB) *sqlstore.Store{"SQLite": sqltest.SQLite,
		"PostgreSQL": func(t testing.TB) *sqlstore.Store { return sqltest.Open(t, server.Copy(t)) }} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, open(t))
			r := f.receive(nil)
			f.test(r, 20)
			for range 3 {
				f.run(anywhere)
			}
			for range 20 {
				if a := <-f.store.attempts; a.Error != "" {
					t.Error(a.Error)
				}
			}
			seen := map[store.EventID]bool{}
			for len(r.got) > 0 {
				p := <-r.got
				if seen[p.ID] {
					t.Errorf("%s came twice", p.ID)
				}
				seen[p.ID] = true
			}
			if len(seen) != 20 {
				t.Errorf("%d events came", len(seen))
			}
		})
	}
}

// The next node resends an event in flight at once after a stop, and when its lease has expired after a crash.
func TestRestart(t *testing.T) {
	f := newFixture(t, sqltest.SQLite(t))
	r := f.receive(func(_ http.ResponseWriter, req *http.Request) {
		if f.clock.Now().Hour() == 10 {
			<-req.Context().Done() // no answer in the first hour
		}
	})
	f.test(r, 1)
	_, stop := f.run(anywhere)
	first := <-r.got
	stop()
	if a := <-f.store.attempts; a.Error == "" || !a.Next.Equal(f.clock.Now()) {
		t.Errorf("%+v", a)
	}
	due, err := f.store.ClaimEvents(t.Context(), f.clock.Now(), f.clock.Now().Add(lease), nil, 1) // by a node that dies
	if err != nil || len(due) != 1 {
		t.Fatalf("%+v, %v", due, err)
	}
	f.clock.Advance(time.Hour)
	f.run(anywhere)
	if again := <-r.got; again.ID != first.ID {
		t.Errorf("%s, then %s", first.ID, again.ID)
	}
	if a := <-f.store.attempts; a.Error != "" || a.Number != 3 {
		t.Errorf("%+v", a)
	}
}

// Nothing is sent to private networks, nor to this machine, by whatever name.
func TestPrivateAddressesAreRefused(t *testing.T) {
	f := newFixture(t, sqltest.SQLite(t))
	r := f.receive(nil)
	f.test(r, 1)
	f.run(Reach{})
	if a := <-f.store.attempts; !strings.Contains(a.Error, "127.0.0.1 is private") || len(r.got) != 0 {
		t.Errorf("%+v", a)
	}
	own := Reach{Own: func(a netip.Addr) bool { return a == netip.MustParseAddr("8.8.4.4") }}
	for address, allowed := range map[string]bool{
		"8.8.8.8": true, "2606:4700::1111": true, "8.8.4.4": false, "::ffff:8.8.4.4": false, "10.1.2.3": false, "100.64.0.1": false, "169.254.169.254": false,
		"192.168.0.1": false, "0.0.0.0": false, "255.255.255.255": false, "::1": false, "::": false, "fe80::1%eth0": false, "fd00::1": false,
		"::ffff:127.0.0.1": false, "64:ff9b::7f00:1": false, "2002:7f00:1::": false, "ff02::1": false, "::127.0.0.1": false,
	} {
		if err := own.check(netip.MustParseAddr(address)); (err == nil) != allowed {
			t.Errorf("%s: %v", address, err)
		}
	}
	for address, allowed := range map[string]bool{"https://example.com/x": true, "http://example.com/x": false, "https://127.0.0.1/": false, "https://[::1]:8080/": false} {
		if err := own.CheckURL(address); (err == nil) != allowed {
			t.Errorf("%s: %v", address, err)
		}
	}
}
