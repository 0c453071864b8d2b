package sqlstore

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// A replay counts at the time of the change, and only what it adds.
func TestCountsAfterAReplay(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		add := func(s *Store, name string) {
			r.must(s.PutSIPUser(ctx, store.SIPUser{ID: store.NewUserID(), Username: name, Realm: "r", AccountID: r.account.ID,
				HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}))
		}
		start := time.Now()
		add(r.s, "ann")
		add(r.s, "bob")
		restored, lost := time.Now(), r.log.take()
		add(r.twin, "bob")
		if err := r.replay("n", lost); !errors.Is(err, store.ErrConflict) {
			r.Errorf("the replay of the first bob: %v", err)
		}
		got, err := r.twin.CustomerCounts(ctx, store.Scope{}, start, restored, store.Page{})
		if err != nil || len(got) != 1 || got[0].Users != (store.Count{Closing: 1, Peak: 1}) {
			r.Errorf("%+v, %v", got, err)
		}
	})
}

func TestCountsBeginWithTheUpgrade(t *testing.T) {
	s, ctx, upgrade := openMigrated(t, onSQLite.Copy(t)), t.Context(), t0.Add(time.Hour)
	newWorld(t, s)
	if err := execute(ctx, s, "mark", "INSERT INTO count_change VALUES ('', $1, '', 0, 0)", micros(upgrade)); err != nil {
		t.Fatal(err)
	}
	if _, err := s.CustomerCounts(ctx, store.Scope{}, t0, upgrade, store.Page{}); !errors.Is(err, store.ErrInvalid) {
		t.Errorf("before it: %v", err)
	}
	got, err := s.CustomerCounts(ctx, store.Scope{}, t0, upgrade.Add(time.Hour), store.Page{})
	if err != nil || len(got) != 1 || !got[0].From.Equal(upgrade) {
		t.Errorf("across it: %+v, %v", got, err)
	}
}
