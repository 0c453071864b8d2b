package sqlstore

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func (r rewound) stage() *Stage {
	stage, err := r.s.Stage(r.Context(), Excerpt{Customers: []store.CustomerID{r.account.CustomerID}})
	r.must(err)
	r.Cleanup(func() { r.must(stage.Close()) })
	return stage
}

func (r rewound) addAccount(s *Store, name string) store.Account {
	a := r.account
	a.ID, a.Name, a.Balance = store.NewAccountID(), name, 0
	r.must(s.CreateAccount(r.Context(), a, "test"))
	return a
}

func (r rewound) topUp(a store.Account) {
	_, err := r.s.PostEntry(r.Context(), store.LedgerEntry{
		ID: store.NewEntryID(), AccountID: a.ID, At: time.Now(), Kind: store.EntryTopUp, Amount: money.Unit, Reason: "test", Author: "test",
	})
	r.must(err)
}

func TestAStageKeepsMoneyThatArrivesMeanwhile(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		stage := r.stage()
		r.limit(stage.Store, 7*money.Unit, true)
		r.topUp(r.account)
		r.must(stage.Commit(ctx, time.Now()))
		a, err := r.s.Account(ctx, store.Scope{}, r.account.ID)
		if err != nil || a.Balance != r.account.Balance+money.Unit || a.CreditLimit != 7*money.Unit {
			r.Errorf("got the balance %s and the credit %s (%v), want the top-up and 7.00", a.Balance, a.CreditLimit, err)
		}
		r.must(r.replay("n", r.log.take()))
		r.hasLimits(7*money.Unit, true)
	})
}

func TestAStaleStageSavesNothing(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		remove := func(s *Store, a store.Account) { r.must(s.DeleteAccount(ctx, a.ID, time.Now())) }
		use := func(s *Store, a store.Account) {
			room := r.room
			room.ID, room.AccountID, room.HostCode, room.GuestCode = store.NewRoomID(), a.ID, "", ""
			_, err := s.CreateRoom(ctx, room, 8)
			r.must(err)
		}
		block := func(s *Store, a store.Account) {
			_, err := s.EditAccount(ctx, store.Scope{}, a.ID, store.AccountEdit{Blocked: new(true)})
			r.must(err)
		}
		takeName := func(s *Store, _ store.Account) { r.addAccount(s, "wanted twice") }
		useOnStage := func(_ *Store, a store.Account) {
			other := r.stage()
			use(other.Store, a)
			r.must(other.Commit(ctx, time.Now()))
		}
		addGroup := func(s *Store, a store.Account) {
			r.must(s.PutGroup(ctx, store.Group{ID: store.NewGroupID(), CustomerID: a.CustomerID, AccountID: a.ID, Name: "Sales", Extension: "201",
				GroupSettings: store.GroupSettings{Kind: store.GroupRing, Strategy: store.RingAll}}))
		}
		addUser := func(s *Store, a store.Account) {
			r.must(s.PutSIPUser(ctx, store.SIPUser{ID: store.NewUserID(), Username: "ann", Realm: "conclave", AccountID: a.ID, Extension: "201",
				HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("a", 64)}))
		}
		for name, c := range map[string]struct{ staged, meanwhile func(*Store, store.Account) }{
			"a changed row":            {remove, block},
			"another stage":            {use, useOnStage},
			"a taken extension":        {addGroup, addUser},
			"a taken name":             {takeName, takeName},
			"a removed account":        {use, remove},
			"an account that got used": {remove, use},
			"an account that got paid": {remove, func(_ *Store, a store.Account) { r.topUp(a) }},
		} {
			a := r.addAccount(r.s, name)
			stage := r.stage()
			beside := r.addAccount(stage.Store, "beside "+name)
			c.staged(stage.Store, a)
			c.meanwhile(r.s, a)
			if err := stage.Commit(ctx, time.Now()); !errors.Is(err, ErrStale) {
				r.Errorf("%s: got %v, want ErrStale", name, err)
			}
			if _, err := r.s.Account(ctx, store.Scope{}, beside.ID); !errors.Is(err, store.ErrNotFound) {
				r.Errorf("%s: got %v, want the stage's other account to be missing", name, err)
			}
		}
	})
}

func TestStagedRatesBeginAtTheCommit(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		stage, staged := r.stage(), kept(time.Now())
		r.must(stage.PutRate(ctx, store.Rate{TariffID: r.account.TariffID, Service: store.ServiceShort, From: staged,
			Price: store.Price{First: time.Second, Next: time.Second}}))
		committed := staged.Add(time.Minute)
		r.must(stage.Commit(ctx, committed))
		if got, err := r.s.RateFor(ctx, r.account, store.ServiceShort, "118", committed); !got.From.Equal(committed) {
			r.Errorf("the rate begins at %v (%v), want %v", got.From, err, committed)
		}
	})
}

func TestAStagedHoldStopsASweep(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		term := func(s *Store) int64 {
			n, err := count(ctx, s.read, "SELECT term FROM pruning")
			r.must(err)
			return n
		}
		stage, before := r.stage(), term(r.s)
		r.must(stage.Retention().AddHold(ctx, store.Hold{ID: store.NewHoldID(), CustomerID: r.account.CustomerID, Reason: "a case"}))
		r.must(stage.Commit(ctx, time.Now()))
		r.must(r.replay("n", r.log.take()))
		if term(r.s) == before || term(r.twin) == before {
			r.Error("want a new term of the pruner's lease, after the commit and after its replay")
		}
	})
}

func TestAStageKnowsActiveConferences(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		if err := r.stage().DeleteRoom(ctx, store.Scope{}, r.room.ID); !errors.Is(err, store.ErrInUse) {
			r.Errorf("removing the room: got %v, want ErrInUse", err)
		}
	})
}

func TestEveryRevisedTableIsStaged(t *testing.T) {
	notConfiguration := []string{"ledger_entry", recordingLinkTable, "skipped_setup_step", transcriptTable, trailTable}
	for _, table := range revisedTables {
		if stagedRows[table.name] == "" && !slices.Contains(notConfiguration, table.name) {
			t.Errorf("a stage would drop changes of %s; add it to stagedRows", table.name)
		}
	}
}
