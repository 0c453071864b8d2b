package journal

import (
	"bytes"
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/losses"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/revision"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/storetest"
)

// masking stands in for encryption. It also shows that a node seals what it receives.
type masking struct{ key byte }

func (r masking) Seal(_ string, data []byte) []byte {
	sealed := bytes.Clone(data)
	for i := range sealed {
		sealed[i] ^= r.key
	}
	return sealed
}

func (r masking) Open(label string, data []byte) ([]byte, error) { return r.Seal(label, data), nil }

// revising returns a node that records its configuration changes, and another one on its database that gets copies of them.
func revising(t *testing.T) (a, b *retentive) {
	a = newRetentive(t)
	db, err := sqlstore.Open(t.Context(), a.name.DSN(), sqlstore.Claiming(store.Generation{}))
	a.must(err)
	t.Cleanup(func() { db.Close() })
	b = &retentive{server: a.server, dsn: a.dsn, node: "b"}
	b.retain(newWorldAt(t, db))
	for i, n := range []*retentive{a, b} {
		other := []*retentive{b, a}[i]
		n.stop()
		r := n.config.Retention
		r.Revisions, r.Sealer = n.Store.Revisions(r.Node), masking{byte(i + 1)}
		r.NewAccounts = func(context.Context) ([]store.NewAccount, error) { return nil, nil }
		r.Share = func(_ context.Context, lines []byte) []string {
			n.must(other.journal.Copies().Receive(lines))
			return nil
		}
		n.open()
		n.run()
		n.watermarked()
		n.Store.Revisions(r.Node).Record(func() func(context.Context, revision.Revision) { return n.journal.Direct().Revise() })
	}
	return a, b
}

func (r *retentive) setLimits(id store.AccountID, credit money.Amount, blocked bool) {
	r.Helper()
	limits := store.AccountEdit{Blocked: new(blocked), Settings: func(a *store.Account) {
		a.CreditLimit = credit
		a.MaxParticipants = 0
	}}
	_, err := r.Store.EditAccount(r.Context(), store.Scope{}, id, limits)
	r.must(err)
}

func (r *retentive) accountOf(id store.AccountID) store.Account {
	r.Helper()
	a, err := r.Store.Account(r.Context(), store.Scope{}, id)
	r.must(err)
	return a
}

func TestAnotherNodeReplaysChangesAndPayments(t *testing.T) {
	t.Parallel()
	a, b := revising(t)
	goBack := a.dump()
	added := a.account
	added.ID, added.Name, added.Balance = store.NewAccountID(), "added", 300*money.Unit
	a.must(a.Store.CreateAccount(t.Context(), added, "test"))
	a.setLimits(added.ID, 0, true)
	audited := store.WithAuditor(t.Context(), func(_, _ any) (store.TrailEntry, bool) {
		return store.TrailEntry{ID: store.NewTrailID(), At: t0, Operation: "top-up"}, true
	})
	_, err := a.journal.Direct().PostEntry(audited, store.LedgerEntry{ID: store.NewEntryID(), AccountID: added.ID, At: t0,
		Kind: store.EntryTopUp, Amount: 500 * money.Unit, Author: "test"})
	a.must(err)
	a.stop()
	a.must(errors.Join(os.RemoveAll(a.config.Dir), goBack()))

	b.until(func() bool { return b.replayed.Load() > 0 })
	trail, err := b.Store.ListTrail(t.Context(), store.Scope{}, store.TrailFilter{}, store.Page{Limit: 10})
	if got := b.accountOf(added.ID); !got.Blocked || got.Balance != 800*money.Unit || err != nil || len(trail) != 1 {
		t.Errorf("%+v; the audit trail has %+v, %v", got, trail, err)
	}
}

func TestAnotherNodeDeliversCopiedCharges(t *testing.T) {
	t.Parallel()
	a, b := revising(t)
	var copied []store.XDR
	a.config.Retention.Charged = func(x store.XDR) { copied = append(copied, x) }
	goBack := a.dump()
	a.business()
	b.watermarked() // two watermarks show it the loss
	b.watermarked()
	a.stop()
	a.must(goBack())
	b.until(func() bool { return b.replayed.Load() > 0 })
	for range 2 {
		b.must(b.journal.Copies().Deliver(t.Context(), copied))
		a.whole(0)
	}
	a.open() // it was only stopped
	a.run()
	a.watermarked()
	a.whole(0)
}

func TestConflictIsOneNamedDeadLetter(t *testing.T) {
	t.Parallel()
	a, b := revising(t)
	goBack := a.dump()
	a.setLimits(a.account.ID, 10, false)
	a.stop()
	b.stop()
	a.must(goBack())
	direct, err := sqlstore.Open(t.Context(), a.dsn)
	a.must(err)
	limits := store.AccountEdit{Blocked: new(false), Settings: func(a *store.Account) {
		a.CreditLimit = 20
		a.MaxParticipants = 0
	}}
	_, err = direct.EditAccount(t.Context(), store.Scope{}, a.account.ID, limits)
	a.must(errors.Join(err, direct.Close()))
	for _, n := range []*retentive{b, a} {
		n.open()
		n.run()
		n.watermarked()
	}
	letters, err := b.journal.DeadLetters(10)
	if err != nil || len(letters) != 1 || !strings.Contains(letters[0].Reason, a.account.Name) || a.journal.Stats().DeadLetters != 0 {
		t.Fatalf("%+v, %v; at the other node: %+v", letters, err, a.journal.Stats())
	}
	if got := a.accountOf(a.account.ID).CreditLimit; got != 20 {
		t.Errorf("the credit limit is %d", got)
	}
}

func TestASecondRestoreAddsNoDeadLetter(t *testing.T) {
	t.Parallel()
	a, b := revising(t)
	goBack := a.dump()
	a.setLimits(a.account.ID, 10, false)
	a.stop()
	for restores := 1; restores <= 2; restores++ {
		b.stop()
		a.must(goBack())
		direct, err := sqlstore.Open(t.Context(), a.dsn)
		a.must(err)
		limits := store.AccountEdit{Blocked: new(false), Settings: func(a *store.Account) {
			a.CreditLimit = 20
			a.MaxParticipants = 0
		}}
		_, err = direct.EditAccount(t.Context(), store.Scope{}, a.account.ID, limits)
		a.must(errors.Join(err, direct.Close()))
		b.open()
		b.run()
		b.watermarked()
		if stats := b.journal.Stats(); stats.Died != 1 || stats.DeadLetters != 1 {
			t.Fatalf("after %d restores: %+v", restores, stats)
		}
	}
}

func TestHeldReplayLeavesAChangeOut(t *testing.T) {
	t.Parallel()
	a, b := revising(t)
	goBack := a.dump()
	a.setLimits(a.account.ID, 9000, false)
	b.setLimits(a.account.ID, 9000, true)
	_, err := a.journal.Replay().Hold(t.Context(), "ann")
	a.must(err)
	b.stop() // the hold outlasts a restart
	b.open()
	b.run()
	for restores := range int64(2) {
		a.must(goBack())
		if restores == 0 {
			a.until(func() bool { return a.journal.Replay().Status().Waiting })
			b.until(func() bool { return b.journal.Replay().Status().Waiting })
			lost := b.journal.Replay().Status().Lost
			if len(lost) != 2 || a.accountOf(a.account.ID).Blocked || a.journal.Verify(t.Context()) == nil {
				t.Fatalf("the held replay has begun, or lists %+v", lost)
			}
			if _, err := b.journal.Replay().Release(t.Context(), []revision.ID{"mistyped"}); !errors.Is(err, store.ErrInvalid) {
				t.Errorf("an unknown id: %v", err)
			}
			_, err = b.journal.Replay().Release(t.Context(), []revision.ID{lost[0].ID})
			b.must(err)
		}
		a.until(func() bool { return a.replayed.Load() > restores })
		b.until(func() bool { return b.replayed.Load() > restores })
		if got := a.accountOf(a.account.ID); got.CreditLimit != 0 || !got.Blocked {
			t.Errorf("after restore %d: credit limit %d, blocked %v", restores+1, got.CreditLimit, got.Blocked)
		}
	}
}

func TestPaymentToALeftOutAccountIsNamed(t *testing.T) {
	t.Parallel()
	a, b := revising(t)
	goBack, kept := a.dump(), a.account.ID
	a.loseAccount()()
	entry, err := a.journal.Direct().PostEntry(t.Context(), store.LedgerEntry{ID: store.NewEntryID(), AccountID: a.account.ID,
		At: time.Now().UTC(), Kind: store.EntryTopUp, Amount: 11 * money.Unit, Author: "ann"})
	a.must(err)
	_, err = a.journal.Replay().Hold(t.Context(), "ann")
	a.must(err)
	a.must(goBack())
	b.until(func() bool { return b.journal.Replay().Status().Waiting })
	_, err = b.journal.Replay().Release(t.Context(), []revision.ID{b.journal.Replay().Status().Lost[0].ID})
	b.must(err)
	b.until(func() bool { return b.journal.Stats().DeadLetters > 0 })
	letters, err := b.journal.DeadLetters(1)
	if err != nil || !strings.Contains(letters[0].Reason, "top-up of 11.00 by ann") || b.journal.Stats().Failed > maxStrikes/2 {
		t.Errorf("%+v, %v; %+v", letters, err, b.journal.Stats())
	}
	conflicts := func() []losses.Conflict {
		evidence, err := b.Store.Watermarks().Losses(t.Context())
		b.must(err)
		return evidence.Conflicts
	}
	if got := conflicts(); len(got) != 1 || !strings.Contains(got[0].Reason, "top-up of 11.00 by ann") {
		t.Errorf("the alarm names %+v", got)
	}
	entry.AccountID = kept
	b.must(b.Store.RepostEntry(t.Context(), entry))
	if got := conflicts(); len(got) > 0 {
		t.Errorf("the ledger has the payment, and the alarm names %+v", got)
	}
}

func TestReplayCommandsCommute(t *testing.T) {
	o := replayCommands{file: storetest.Folder(t) + "/hold.json"}
	for _, more := range []replayOrdered{{Released: []string{"first"}},
		{Holds: []Hold{{ID: "first"}, {ID: "second"}}}, {Holds: []Hold{{ID: "second"}}}} {
		if err := o.add(more, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	if len(o.sum.Holds) != 1 || o.sum.Holds[0].ID != "second" {
		t.Errorf("%+v", o.sum)
	}
}

// No watermark follows the payment.
func TestALostPaymentRaisesTheAlarm(t *testing.T) {
	t.Parallel()
	a, b := revising(t)
	b.stop()
	a.stop()
	b.open()
	a.open()
	goBack := a.dump()
	_, err := a.journal.Direct().PostEntry(t.Context(), store.LedgerEntry{ID: store.NewEntryID(), AccountID: a.account.ID, At: t0,
		Kind: store.EntryTopUp, Amount: money.Unit, Author: "test"})
	a.must(errors.Join(err, goBack()))
	replays := a.replayed.Load()
	a.run()
	b.run()
	a.until(func() bool { return a.replayed.Load() > replays || b.replayed.Load() > 0 })
	if balance := a.accountOf(a.account.ID).Balance; len(a.rewinds()) == 0 || balance != a.account.Balance+money.Unit {
		t.Errorf("the balance is %s, after the rewinds %+v", balance, a.rewinds())
	}
}

// deafStore loses the answers to payments, before or after their commit.
type deafStore struct {
	Store
	commits map[store.EntryID]bool
}

func (s deafStore) PostEntry(ctx context.Context, e store.LedgerEntry) (_ store.LedgerEntry, err error) {
	if s.commits[e.ID] {
		_, err = s.Store.PostEntry(ctx, e)
	}
	return store.LedgerEntry{}, errors.Join(err, store.ErrUnreached)
}

func TestAPaymentWhoseAnswerWasLostIsReplayed(t *testing.T) {
	t.Parallel()
	a, b := revising(t)
	goBack := a.dump()
	committed, lost := store.NewEntryID(), store.NewEntryID()
	a.stop()
	a.open()
	a.journal.store = deafStore{a.journal.store, map[store.EntryID]bool{committed: true}}
	a.run()
	a.watermarked()
	for id, amount := range map[store.EntryID]money.Amount{committed: 5 * money.Unit, lost: 70 * money.Unit} {
		e := store.LedgerEntry{ID: id, AccountID: a.account.ID, At: t0, Kind: store.EntryTopUp, Amount: amount, Author: "test"}
		if _, err := a.journal.Direct().PostEntry(t.Context(), e); !errors.Is(err, store.ErrUnreached) {
			t.Fatal(err)
		}
	}
	a.until(func() bool {
		d := &a.journal.retention.inDoubt
		d.mu.Lock()
		defer d.mu.Unlock()
		return len(d.list) <= 1
	})
	a.stop()
	a.must(errors.Join(os.RemoveAll(a.config.Dir), goBack()))
	b.until(func() bool { return b.replayed.Load() > 0 })
	if balance := b.accountOf(a.account.ID).Balance; balance != a.account.Balance+5*money.Unit {
		t.Errorf("the balance was %s, and is %s", a.account.Balance, balance)
	}
}
