package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sort"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

const overlap = 2 * time.Minute

// copying is a store, its replica, and the objects to change.
type copying struct {
	*world
	t       testing.TB
	copy    *Store
	copier  *Copier
	rooms   []store.Room
	tokens  []store.TokenID
	users   int
	numbers int
}

func newCopying(t testing.TB, dsn string) *copying {
	c := &copying{t: t, world: newWorld(t, openMigrated(t, dsn)), copy: openMigrated(t, onSQLite.Copy(t))}
	c.copier = NewCopier(c.s, c.copy, overlap, time.Minute)
	return c
}

func (c *copying) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// follow refreshes the replica as its owner does.
func (c *copying) follow() int {
	c.t.Helper()
	times, err := c.copier.Times(c.t.Context())
	c.must(err)
	n, err := c.copier.Changes(c.t.Context(), times.Changes, time.Now())
	c.must(err)
	return n
}

// balances refreshes the balances as the replica's owner does.
func (c *copying) balances() {
	c.t.Helper()
	times, err := c.copier.Times(c.t.Context())
	c.must(err)
	c.must(c.copier.Balances(c.t.Context(), times.Balances, time.Now()))
}

func (c *copying) rate(prefix string, perMinute int) store.Rate {
	return store.Rate{TariffID: c.account.TariffID, Service: store.ServiceConferencing, Prefix: prefix,
		Price: store.Price{PerMinute: money.Amount(perMinute), First: time.Minute, Next: time.Minute}}
}

// dump returns the replicated data, as one text per table.
func dump(t testing.TB, s *Store) map[string]string {
	t.Helper()
	tables := map[string]string{}
	for _, p := range parts {
		list, err := rows(t.Context(), s.read, func(r scanner) (string, error) {
			values := make([]any, strings.Count(p.columns, ",")+1)
			targets := make([]any, len(values))
			for i := range values {
				targets[i] = &values[i]
			}
			err := r.Scan(targets...)
			return fmt.Sprintf("%q", values), err
		}, "SELECT "+p.columns+" FROM "+p.table)
		if err != nil {
			t.Fatal(err)
		}
		sort.Strings(list)
		tables[p.table] = strings.Join(list, "\n")
	}
	return tables
}

func (c *copying) same(when string) {
	c.t.Helper()
	want, got := dump(c.t, c.s), dump(c.t, c.copy)
	for table := range want {
		if got[table] != want[table] {
			c.t.Fatalf("%s, %s:\n%s\nwant\n%s", when, table, got[table], want[table])
		}
	}
}

// change does one thing to the catalogue.
func (c *copying) change(rng *rand.Rand) string {
	ctx := c.t.Context()
	account, customer := c.account.ID, c.account.CustomerID
	kind := rng.IntN(19)
	if len(c.rooms) < 3 {
		kind = 0
	}
	i := rng.IntN(max(len(c.rooms), 1))
	switch kind {
	case 0, 1:
		r, err := c.s.CreateRoom(ctx, c.newRoom(), 6)
		c.must(err)
		c.rooms = append(c.rooms, r)
	case 2:
		r := c.rooms[i]
		r.Name, r.HostCode, r.GuestCode, r.Keys = "renamed", r.GuestCode, r.HostCode, map[string]store.Action{"1": store.ActionEnd}
		changed, err := c.s.UpdateRoom(ctx, store.Scope{}, r)
		c.must(err)
		c.rooms[i] = changed
	case 3: // a code goes to another room
		r, other := c.rooms[i], c.rooms[(i+1)%len(c.rooms)]
		c.must(c.s.DeleteRoom(ctx, store.Scope{}, r.ID))
		other.GuestCode = r.HostCode
		changed, err := c.s.UpdateRoom(ctx, store.Scope{}, other)
		c.must(err)
		c.rooms[(i+1)%len(c.rooms)] = changed
		c.rooms = slices.Delete(c.rooms, i, i+1)
	case 4:
		c.must(c.s.DeleteRoom(ctx, store.Scope{}, c.rooms[i].ID))
		c.rooms = slices.Delete(c.rooms, i, i+1)
	case 5:
		c.numbers++
		c.must(c.s.CreateAccessNumber(ctx, store.AccessNumber{ID: store.NewAccessNumberID(), Number: fmt.Sprint(1000 + c.numbers),
			Application: store.ApplicationConference, CodeSpace: "space", RoomID: c.rooms[i].ID, CustomerID: customer}))
	case 6:
		c.must(c.s.PutRate(ctx, c.rate(fmt.Sprint(rng.IntN(5)), rng.IntN(1000))))
	case 13: // removed, and sometimes restored
		id := store.NewCustomerID()
		c.must(c.s.CreateCustomer(ctx, store.Customer{ID: id, Name: string(id)}))
		c.follow()
		c.must(c.s.DeleteCustomer(ctx, id, time.Now()))
		if rng.IntN(2) == 0 {
			_, err := c.s.RestoreCustomer(ctx, id)
			c.must(err)
		}
	case 14:
		id := store.NewTariffID()
		c.must(c.s.CreateTariff(ctx, store.Tariff{ID: id, Name: string(id), Currency: "USD"}))
		c.follow()
		_, err := c.s.RenameTariff(ctx, id, "renamed "+string(id))
		c.must(err)
		c.must(c.s.DeleteTariff(ctx, id, time.Now()))
	case 15:
		n := store.AccessNumber{ID: store.NewAccessNumberID(), Number: "77", Application: store.ApplicationConference, CodeSpace: "other"}
		c.must(c.s.CreateAccessNumber(ctx, n))
		c.follow()
		n.Language = "de"
		c.must(c.s.UpdateAccessNumber(ctx, n))
		c.follow()
		c.must(c.s.DeleteAccessNumber(ctx, n.ID))
	case 16:
		r := store.CallRule{ID: store.NewRuleID(), Position: 7777, Action: store.RuleTrust}
		c.must(c.s.CreateCallRule(ctx, r))
		c.follow()
		c.must(c.s.DeleteCallRule(ctx, r.ID))
	case 17:
		u := store.SIPUser{Realm: "r", Username: "gone", AccountID: account, HA1MD5: fmt.Sprintf("%032x", 1), HA1SHA256: fmt.Sprintf("%064x", 1)}
		c.must(c.s.PutSIPUser(ctx, u))
		c.follow()
		u.Username = "went"
		c.must(c.s.RenameSIPUser(ctx, "gone", u))
		c.follow()
		c.must(c.s.DeleteSIPUser(ctx, "r", "went"))
	case 18:
		p := store.Product{ID: store.NewProductID(), Name: "gone", Currency: "USD", Services: []store.ProductService{{Service: store.ServiceConferencing, TariffID: c.account.TariffID}}}
		c.must(c.s.PutProduct(ctx, p))
		c.follow()
		c.must(c.s.DeleteProduct(ctx, p.ID))
	case 12:
		r := c.rate(fmt.Sprint(rng.IntN(5)), 1)
		if rng.IntN(2) == 0 {
			r.Prefix = ""
		}
		c.must(c.s.PutRate(ctx, r))
		c.must(c.s.DeleteRate(ctx, r))
	case 7:
		c.users++
		c.must(c.s.PutSIPUser(ctx, store.SIPUser{Realm: fmt.Sprint("r", rng.IntN(2)), Username: fmt.Sprint("u", c.users%7), AccountID: account,
			HA1MD5: fmt.Sprintf("%032x", c.users), HA1SHA256: fmt.Sprintf("%064x", c.users)}))
	case 8:
		credit, seats := money.Amount(rng.IntN(1000)), rng.IntN(10)
		limits := store.AccountEdit{Blocked: new(rng.IntN(2) == 0)}
		limits.Settings = func(a *store.Account) { a.CreditLimit, a.MaxParticipants = credit, seats }
		_, err := c.s.EditAccount(ctx, store.Scope{}, account, limits)
		c.must(err)
	case 9:
		c.users++
		token := store.APIToken{ID: store.NewTokenID(), Name: "t", Hash: fmt.Sprintf("%064x", c.users), Role: store.TokenCustomer, CustomerID: customer}
		c.must(c.s.CreateToken(ctx, token))
		c.tokens = append(c.tokens, token.ID)
	case 10:
		if len(c.tokens) > 0 {
			c.must(c.s.DeleteToken(ctx, c.tokens[0]))
			c.tokens = c.tokens[1:]
		}
	case 11:
		c.numbers++
		c.must(c.s.CreateCallRule(ctx, store.CallRule{ID: store.NewRuleID(), Position: c.numbers, Source: netip.MustParsePrefix("192.0.2.0/24"), Action: store.RuleTrust}))
	}
	return fmt.Sprint("change of kind ", kind)
}

// After any changes, a replica that follows them equals the store.
func TestCopyFollowsEveryChange(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		seed := rand.Uint64()
		rng := rand.New(rand.NewPCG(seed, 0))
		t.Logf("seed %d", seed)
		c := newCopying(t, dsn)
		c.must(c.copier.All(t.Context(), time.Now()))
		c.same("at first")
		for range 60 {
			var what []string
			for range 1 + rng.IntN(4) {
				what = append(what, c.change(rng))
			}
			if n := c.follow(); n == 0 && !slices.Contains(what, "change of kind 10") {
				t.Errorf("%v: nothing was followed", what)
			}
			c.same(fmt.Sprint("after ", what))
		}
		if n := c.follow(); n != 0 {
			t.Errorf("%d changes followed again", n)
		}
		c.must(c.s.BeginStay(t.Context(), c.newStay(), money.Unit))
		if n := c.follow(); n != 0 {
			t.Errorf("%d changes: a stay is no change of the catalogue", n)
		}
		c.balances()
		c.same("after reading balances")
		// Another process resumes from here.
		c.change(rng)
		c.copier = NewCopier(c.s, c.copy, overlap, time.Minute)
		c.follow()
		c.same("in the next process")
	})
}

// When one rate changes, the replica reads no other, so it misses unlogged changes. A node of the previous release logs only the tariff,
// and then all its rates are read.
func TestCopyReadsTheRateThatChanged(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		c, ctx := newCopying(t, dsn), t.Context()
		c.must(c.s.PutRate(ctx, c.rate("49", 1)))
		c.must(c.s.PutRate(ctx, c.rate("4989", 2)))
		c.must(c.copier.All(ctx, time.Now()))
		_, err := c.s.write.ExecContext(ctx, "UPDATE tariff_rate SET per_minute = 7 WHERE prefix = '49'")
		c.must(err)
		c.must(c.s.PutRate(ctx, c.rate("4989", 3)))
		costs := func(when string, want ...money.Amount) {
			t.Helper()
			c.follow()
			for i, prefix := range []string{"49", "4989"} {
				r, err := c.copy.RateFor(ctx, c.account, store.ServiceConferencing, prefix, t0)
				if err != nil || r.Prefix != prefix || r.PerMinute != want[i] {
					t.Errorf("%s: %+v, %v; want %v", when, r, err, want[i])
				}
			}
		}
		costs("one rate was changed", 1, 3)
		c.must(c.s.PutRate(ctx, c.rate("4989", 4)))
		_, err = c.s.write.ExecContext(ctx, "INSERT INTO change (at, id, entity, name) VALUES ($1, 'x', 'rate', $2)", micros(time.Now()), string(c.account.TariffID))
		c.must(err)
		costs("a node of the version before changed the tariff, too", 7, 4)
	})
}

// A transaction that commits late, or on a node whose clock is behind, is found. Changes later than the overlap, and unlogged ones, are
// found by a full refresh.
func TestCopyFindsLateChanges(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		c := newCopying(t, dsn)
		ctx := t.Context()
		c.must(c.copier.All(ctx, time.Now()))
		rename := func(name string, behind time.Duration) {
			c.must(c.s.transact(ctx, "late", func(q tx) error {
				if _, err := q.ExecContext(ctx, "UPDATE customer SET name = $1 WHERE id = $2", name, c.account.CustomerID); err != nil {
					return err
				}
				_, err := insert(ctx, q, "change", "at, id, entity, name", "", micros(time.Now().Add(-behind)), name, customers, c.account.CustomerID)
				return err
			}))
		}
		for _, w := range []struct {
			behind time.Duration
			want   int
		}{{time.Minute, 1}, {-time.Hour, 1}, {10 * time.Minute, 0}} {
			c.follow()
			rename("behind "+w.behind.String(), w.behind)
			if n := c.follow(); n != w.want {
				t.Errorf("behind %v: %d changes", w.behind, n)
			}
			if n := c.follow(); n != 0 {
				t.Errorf("behind %v: followed again", w.behind)
			}
		}
		c.must(c.copier.All(ctx, time.Now()))
		c.same("after reading everything")
		for forgotten := 1; forgotten > 0; {
			var err error
			forgotten, err = c.s.ForgetChanges(ctx, time.Now().Add(2*time.Hour))
			c.must(err)
		}
		if n, err := count(ctx, c.s.read, "SELECT COUNT(*) FROM change"); err != nil || n != 0 {
			t.Errorf("%d notes are left, %v", n, err)
		}
		c.must(c.s.transact(ctx, "many changes", func(q tx) error {
			var notes [][]any
			for i := range maxChanges + 1 {
				notes = append(notes, []any{micros(time.Now()), fmt.Sprint("many ", i), accounts, c.account.ID})
			}
			return insertAll(ctx, q, "change", "at, id, entity, name", "", notes)
		}))
		if _, err := c.copier.Changes(ctx, time.Now(), time.Now()); !errors.Is(err, ErrTooMany) {
			t.Errorf("%v", err)
		}
	})
}

// Refreshes are atomic to readers: a code always leads to its room, and an aborted refresh changes nothing.
func TestCopyIsAlwaysWhole(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		c := newCopying(t, dsn)
		ctx := t.Context()
		c.must(c.copier.All(ctx, time.Now()))
		stop := make(chan struct{})
		var wg sync.WaitGroup
		for range 2 {
			wg.Go(func() {
				for {
					select {
					case <-stop:
						return
					default:
					}
					if m, err := c.copy.RoomByCode(ctx, c.room.CodeSpace, c.room.HostCode); err != nil || m.Role != store.RoleModerator {
						t.Errorf("%+v %v", m, err)
						return
					}
				}
			})
		}
		rng := rand.New(rand.NewPCG(1, 2))
		for range 20 {
			c.change(rng)
			c.follow()
			c.must(c.copier.All(ctx, time.Now()))
		}
		c.change(rng)
		before := dump(t, c.copy)
		cut, cancel := context.WithCancel(ctx)
		err := c.copier.transfer(cut, "half", false, func(ctx context.Context, from, to querier) error {
			c.must(follow(cut, from, to, []note{{entity: customers, name: string(c.account.CustomerID)}}))
			if _, err := to.ExecContext(cut, "DELETE FROM room"); err != nil {
				return err
			}
			cancel()
			return parts[5].insert(cut, from, to, "", nil)
		})
		if !errors.Is(err, context.Canceled) {
			t.Errorf("%v", err)
		}
		for table, text := range dump(t, c.copy) {
			if before[table] != text {
				t.Errorf("%s has changed", table)
			}
		}
		close(stop)
		wg.Wait()
	})
}

// A price list that comes in parts is not copied whole after each.
func TestCopyFollowsRangesOfRates(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		c := newCopying(t, dsn)
		put := func(from, price int) {
			var list []store.Rate
			for i := range notedSingly + 1 {
				list = append(list, c.rate(fmt.Sprint(from+i), price))
			}
			c.must(c.s.PutRates(t.Context(), list))
		}
		put(1000, 1)
		c.must(c.copier.All(t.Context(), time.Now()))
		put(2000, 2)
		put(2030, 3)
		c.must(c.s.PutRate(t.Context(), c.rate("9", 4)))
		c.follow()
		c.same("after overlapping lists and a single rate")
		_, err := c.copy.write.ExecContext(t.Context(), "DELETE FROM tariff_rate WHERE prefix = '1000'")
		c.must(err)
		put(3000, 5)
		c.follow()
		if n, err := count(t.Context(), c.copy.read, "SELECT COUNT(*) FROM tariff_rate WHERE prefix IN ('1000', '3000', '3050')"); n != 2 {
			t.Errorf("%d rates, want only the two of the last list; %v", n, err)
		}
	})
}
