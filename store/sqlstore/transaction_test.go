package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var t0 = time.Date(2026, 1, 2, 15, 4, 5, 123456000, time.UTC)

// world is an account with a room that has an open conference.
type world struct {
	s          *Store
	account    store.Account
	room       store.Room
	conference store.Conference
}

func newWorld(t testing.TB, s *Store) *world {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx := t.Context()
	customer := store.Customer{ID: store.NewCustomerID(), CreatedAt: t0}
	customer.Name = string(customer.ID)
	must(s.CreateCustomer(ctx, customer))
	tariff := store.Tariff{ID: store.NewTariffID(), Currency: "USD"}
	tariff.Name = string(tariff.ID)
	must(s.CreateTariff(ctx, tariff))
	w := &world{s: s, account: store.Account{ID: store.NewAccountID(), CustomerID: customer.ID, Name: string(customer.ID),
		Currency: "USD", TariffID: tariff.ID, Balance: 1_000_000 * money.Unit, CreatedAt: t0}}
	must(s.CreateAccount(ctx, w.account, "test"))
	var err error
	w.room, err = s.CreateRoom(ctx, w.newRoom(), 8)
	must(err)
	w.conference = store.Conference{ID: store.NewConferenceID(), RoomID: w.room.ID, CustomerID: customer.ID, AccountID: w.account.ID,
		Kind: store.KindMain, Epoch: 1, StartedAt: t0}
	must(s.OpenConference(ctx, w.conference))
	return w
}

func (w *world) newRoom() store.Room {
	return store.Room{ID: store.NewRoomID(), CustomerID: w.account.CustomerID, AccountID: w.account.ID, Name: "room", CodeSpace: "space",
		GuestRole: store.RoleSpeaker, EntrySound: store.SoundTone, ExitSound: store.SoundTone, CreatedAt: t0, UpdatedAt: t0}
}

func (w *world) newStay() store.Participant {
	return store.Participant{ID: store.NewParticipantID(), ConferenceID: w.conference.ID, RoomID: w.room.ID, CustomerID: w.account.CustomerID,
		AccountID: w.account.ID, Role: store.RoleSpeaker, JoinedAt: t0, Currency: "USD"}
}

func settlement(p store.Participant) store.XDR {
	return store.XDR{ID: p.ID, ConferenceID: p.ConferenceID, RoomID: p.RoomID, CustomerID: p.CustomerID, AccountID: p.AccountID,
		Service: store.ServiceConferencing, StartedAt: t0, EndedAt: t0.Add(time.Minute), Duration: time.Minute, Billed: time.Minute,
		Amount: money.Unit, Currency: "USD", RecordedAt: t0.Add(time.Minute)}
}

// The connection breaks before or after COMMIT takes effect. Each write happens once, and returns its first result.
func TestLostCommit(t *testing.T) {
	cutter, dsn := newCutter(t, onPostgreSQL.Copy(t))
	w := newWorld(t, replaying(t, openMigrated(t, dsn)).Store)
	ctx := t.Context()
	stay := func(t *testing.T) store.Participant {
		p := w.newStay()
		if err := w.s.BeginStay(ctx, p, money.Unit); err != nil {
			t.Fatal(err)
		}
		return p
	}
	writes := map[string]func(t *testing.T) func() error{
		"SettleStay": func(t *testing.T) func() error {
			p := stay(t)
			return func() error { return yes(w.s.SettleStay(ctx, settlement(p))) }
		},
		"SettleStay, a correction": func(t *testing.T) func() error {
			guess := settlement(stay(t))
			guess.Provisional = true
			if _, err := w.s.SettleStay(ctx, guess); err != nil {
				t.Fatal(err)
			}
			truth := guess
			truth.Provisional, truth.Amount = false, 2*money.Unit
			return func() error { return yes(w.s.SettleStay(ctx, truth)) }
		},
		"PostEntry": func(*testing.T) func() error {
			e := store.LedgerEntry{ID: store.NewEntryID(), AccountID: w.account.ID, At: t0, Kind: store.EntryTopUp, Amount: 1, Author: "ann"}
			return func() error { _, err := w.s.PostEntry(ctx, e); return err }
		},
		"CreateRoom": func(*testing.T) func() error {
			r := w.newRoom()
			return func() error {
				made, err := w.s.CreateRoom(ctx, r, 8)
				return same(made, err, func() (store.Room, error) { return w.s.Room(ctx, store.Scope{}, r.ID) })
			}
		},
		"UpdateRoom": func(*testing.T) func() error {
			r, err := w.s.CreateRoom(ctx, w.newRoom(), 8)
			r.Name, r.UpdatedAt = "changed", t0.Add(time.Hour)
			return func() error {
				changed, updateErr := w.s.UpdateRoom(ctx, store.Scope{}, r)
				return same(changed, errors.Join(err, updateErr), func() (store.Room, error) { return w.s.Room(ctx, store.Scope{}, r.ID) })
			}
		},
		"Draft": func(t *testing.T) func() error {
			return func() error {
				err := w.s.Draft(ctx, func(ctx context.Context, d store.Draft) error {
					r := w.newRoom() // with another id each time
					r.Name = t.Name()
					_, err := d.CreateRoom(ctx, r, 8)
					return err
				})
				made, readErr := w.s.RoomsNamed(ctx, store.Scope{}, t.Name(), store.Page{})
				return yes(len(made) == 1, errors.Join(err, readErr))
			}
		},
		"DeleteRoom": func(t *testing.T) func() error {
			r, err := w.s.CreateRoom(ctx, w.newRoom(), 8)
			return func() error { return errors.Join(err, w.s.DeleteRoom(ctx, store.Scope{}, r.ID)) }
		},
		"Once": func(t *testing.T) func() error {
			return func() error {
				return yes(w.s.Once(ctx, t.Name(), func(ctx context.Context, tx store.Store) error {
					_, err := tx.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: w.account.ID, At: t0, Kind: store.EntryTopUp, Amount: 1})
					return err
				}))
			}
		},
	}
	for name, prepare := range writes {
		for where, cut := range map[string]cutting{"before": before, "after": after} {
			t.Run(name+"/"+where, func(t *testing.T) {
				write := prepare(t)
				cutter.cut.Store(cut)
				commits := cutter.commits.Load()
				if err := write(); err != nil {
					t.Error(err)
				}
				want := int32(2) // one that is lost and one that is not
				if cut == after && (name == "PostEntry" || strings.HasPrefix(name, "SettleStay")) {
					want = 1 // they read first, and find that nothing is left to write
				}
				if n := cutter.commits.Load() - commits; n != want {
					t.Errorf("%d commits, want %d", n, want)
				}
			})
		}
	}
	w.consistent(t)
}

// The connection breaks in the only statement of a write, before it takes effect or after
// that. It has its effect once, and holds its account for no round trip: there is no COMMIT.
func TestLostStatement(t *testing.T) {
	cutter, dsn := newCutter(t, onPostgreSQL.Copy(t))
	w := newWorld(t, openMigrated(t, dsn))
	ctx := t.Context()
	for where, cut := range map[string]cutting{"before": before, "after": after} {
		t.Run(where, func(t *testing.T) {
			p := w.newStay()
			begin := func() error { return w.s.BeginStay(ctx, p, money.Unit) }
			extend := func() error { return w.s.ExtendReservation(ctx, p.ID, 3*money.Unit) }
			begins := cutter.begins.Load()
			for _, write := range []func() error{begin, extend} {
				cutter.at.Store((*string)(&p.ID))
				cutter.cut.Store(cut)
				if err := write(); err != nil || cutter.cut.Load() != never {
					t.Errorf("%v", err)
				}
			}
			if n := cutter.begins.Load() - begins; n != 0 {
				t.Errorf("%d transactions of several round trips", n)
			}
			w.consistent(t)
		})
	}
}

// A reservation grows while its stay changes and other stays begin. The account's reserved amount equals that of its stays.
func TestExtendedWhileItChanges(t *testing.T) {
	w := newWorld(t, openMigrated(t, onPostgreSQL.Copy(t)))
	ctx := t.Context()
	p := w.newStay()
	if err := w.s.BeginStay(ctx, p, 1); err != nil {
		t.Fatal(err)
	}
	const times = 200
	var all errgroup.Group
	all.Go(func() error {
		for total := range times {
			if err := w.s.ExtendReservation(ctx, p.ID, money.Amount(total+2)); err != nil {
				return err
			}
		}
		return nil
	})
	all.Go(func() error {
		for i := range times {
			if err := w.s.SetParticipantRole(ctx, p.ID, store.RoleSpeaker, i%2 == 0); err != nil {
				return err
			}
		}
		return nil
	})
	all.Go(func() error {
		for range times {
			if err := w.s.BeginStay(ctx, w.newStay(), 1); err != nil {
				return err
			}
		}
		return nil
	})
	if err := all.Wait(); err != nil {
		t.Fatal(err)
	}
	a, err := w.s.Account(ctx, store.Scope{}, w.account.ID)
	if want := money.Amount(times + 1 + times); err != nil || a.Reserved != want {
		t.Errorf("reserved %d, %v; want %d", a.Reserved, err, want)
	}
}

func yes(ok bool, err error) error {
	if err == nil && !ok {
		return errors.New("the answer is that somebody else did it")
	}
	return err
}

func same(got store.Room, err error, read func() (store.Room, error)) error {
	if err != nil {
		return err
	}
	if kept, err := read(); err != nil || !reflect.DeepEqual(got, kept) {
		return fmt.Errorf("returned %+v, kept %+v, %w", got, kept, err)
	}
	return nil
}

// consistent checks the account's invariants.
func (w *world) consistent(t *testing.T) {
	t.Helper()
	a, err := w.s.Account(t.Context(), store.Scope{}, w.account.ID)
	if err != nil {
		t.Fatal(err)
	}
	entries, err := w.s.ListEntries(t.Context(), store.Scope{}, a.ID, store.Page{Limit: 1000})
	var sum money.Amount
	for _, e := range entries {
		sum += e.Amount
	}
	audit, auditErr := w.s.Audit(t.Context())
	if err != nil || auditErr != nil || sum != a.Balance || len(audit.Wrong) > 0 {
		t.Errorf("balance %s, entries %s; %+v; %v %v", a.Balance, sum, audit.Wrong, err, auditErr)
	}
}

// Two transactions each read what the other writes. On PostgreSQL the loser learns of
// it at COMMIT, whose error a loop over savepoints would drop (write skew).
func TestWriteSkew(t *testing.T) {
	s := openMigrated(t, onPostgreSQL.Copy(t))
	var met sync.WaitGroup
	met.Add(2)
	var runs, inserted atomic.Int64
	var wg sync.WaitGroup
	for i := range 2 {
		wg.Go(func() {
			first := true
			did := false
			err := s.transact(t.Context(), "skew", func(q tx) error {
				runs.Add(1)
				did = false
				n, err := count(t.Context(), q, "SELECT COUNT(*) FROM once")
				if err != nil {
					return err
				}
				if first { // both have read before either writes
					first = false
					met.Done()
					met.Wait()
				}
				if n > 0 {
					return nil
				}
				did = true
				_, err = insert(t.Context(), q, "once", "name, run, done_at", "", fmt.Sprint("writer ", i), "", 0)
				return err
			})
			if err != nil {
				t.Error(err)
			}
			if did {
				inserted.Add(1)
			}
		})
	}
	wg.Wait()
	n, err := count(t.Context(), s.read, "SELECT COUNT(*) FROM once")
	if err != nil || n != 1 || inserted.Load() != 1 || runs.Load() != 3 {
		t.Errorf("%d rows, %d say that they wrote one, %d runs, %v", n, inserted.Load(), runs.Load(), err)
	}
}

// Retries are bounded by ctx, and for broken connections by count. Permanent errors are not retried.
func TestRetries(t *testing.T) {
	s := &Store{logger: hclog.NewNullLogger(), dialect: dialect{classify: func(error) class { return other }}}
	broken := errors.New("broken")
	for _, c := range []struct {
		class class
		want  int
	}{{other, 1}, {uniqueViolation, 1}, {connectionLost, 1 + maxConnectionLosses}} {
		tries := 0
		err := s.retry(t.Context(), "test", func() (class, error) { tries++; return c.class, broken })
		if tries != c.want || !errors.Is(err, broken) {
			t.Errorf("class %d: %d attempts, %v", c.class, tries, err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	tries := 0
	err := s.retry(ctx, "test", func() (class, error) {
		tries++
		if tries == 5 {
			cancel()
		}
		return raceLost, broken
	})
	if tries != 5 || !errors.Is(err, broken) {
		t.Errorf("%d attempts, %v", tries, err)
	}
}

// A writer that waits for another gives up with its ctx.
func TestWaitingForTheWriterEndsWithContext(t *testing.T) {
	s := openMigrated(t, onSQLite.Copy(t))
	ctx, cancel := context.WithCancel(t.Context())
	_, err := s.Once(t.Context(), "hold", func(context.Context, store.Store) error {
		time.AfterFunc(time.Millisecond, cancel)
		err := s.CreateCustomer(ctx, store.Customer{ID: store.NewCustomerID(), Name: "waits"})
		if !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// An unavailable server causes an immediate error, not a hang.
func TestServerUnavailable(t *testing.T) {
	cutter, dsn := newCutter(t, onPostgreSQL.Copy(t))
	s := openMigrated(t, dsn)
	cutter.listener.Close()
	s.write.SetMaxIdleConns(0) // drops open connections
	err := s.CreateCustomer(t.Context(), store.Customer{ID: store.NewCustomerID(), Name: "x"})
	if err == nil || !strings.Contains(err.Error(), "refused") {
		t.Error(err)
	}
}
