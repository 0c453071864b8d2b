package sqlstore

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// A change whose note is older than the overlap, as from a node whose clock is behind, is missed until the next census.
func TestMissedChangesAreCounted(t *testing.T) {
	c := newCopying(t, onSQLite.Copy(t))
	ctx, now := t.Context(), time.Now()
	c.must(c.copier.All(ctx, now))
	c.must(c.s.PutRate(ctx, c.rate("1", 1)))
	if n, err := c.copier.Changes(ctx, now, now.Add(censusEvery)); n != 1 || err != nil {
		t.Fatalf("%d changes, %v", n, err)
	}
	_, err := c.s.write.ExecContext(ctx, "INSERT INTO change (at, id, entity, name) VALUES ($1, 'late', 'room', 'r')", micros(now.Add(-time.Hour)))
	c.must(err)
	if _, err := c.copier.Changes(ctx, now, now.Add(2*censusEvery)); !errors.Is(err, ErrTooMany) {
		t.Errorf("a note was missed: %v", err)
	}
	c.must(c.copier.All(ctx, now))
	if n, err := c.copier.Changes(ctx, now, now.Add(censusEvery)); n != 0 || err != nil {
		t.Errorf("after copying everything: %d changes, %v", n, err)
	}
}

// The previous release rewrites only the columns that it knows, which must leave TLS and the SIP settings in force, in the replica too.
func TestCarrierSettingsSurviveThePreviousRelease(t *testing.T) {
	c := newCopying(t, onSQLite.Copy(t))
	ctx := t.Context()
	want := store.Carrier{ID: store.NewCarrierID(), Name: "Secure", Address: "sip.example.net", Transport: store.TransportTLS,
		SIP: store.CarrierSIP{Proxy: "sbc.example.net", Headers: []string{"X-Account: 1"}, TLSWildcard: true}}
	c.must(c.s.PutCarrier(ctx, want))
	_, err := c.s.write.ExecContext(ctx, "UPDATE carrier SET transport = 'udp', off = 1")
	c.must(err)
	c.must(c.copier.All(ctx, time.Now()))
	got, err := c.copy.CarrierNamed(ctx, want.Name)
	if err != nil || !got.Off || got.Transport != want.Transport || !got.SIP.Equal(want.SIP) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestCarriersAreCopied(t *testing.T) {
	c := newCopying(t, onSQLite.Copy(t))
	ctx := t.Context()
	c.must(c.copier.All(ctx, time.Now()))
	routes := func(want int, when string) {
		t.Helper()
		if got, err := c.copy.ListRoutes(ctx); len(got) != want || err != nil {
			t.Errorf("%s: %d routes, %v", when, len(got), err)
		}
	}
	carrier := store.Carrier{ID: store.NewCarrierID(), Name: "c", Address: "192.0.2.1:5060", Transport: "udp"}
	c.must(c.s.PutCarrier(ctx, carrier))
	c.must(c.s.CreateRoute(ctx, store.Route{ID: store.NewRouteID(), CarrierID: carrier.ID, Prefix: "49", Weight: 1}))
	c.follow()
	routes(1, "after a new one")
	_, err := c.s.write.ExecContext(ctx, "DELETE FROM route") // as a node of the release before does
	c.must(err)
	c.balances()
	routes(0, "after a removal without a note")
}

// A node whose own journal has lost nothing does not notice that a promoted server lacks the changes of other nodes.
func TestLostChangeHidesNoNewOne(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		c, ctx := newCopying(t, dsn), t.Context()
		c.must(c.copier.All(ctx, time.Now()))
		change := func(name string, n int, at time.Time) {
			var notes [][]any
			for i := range n {
				notes = append(notes, []any{micros(at), fmt.Sprint(name, i), accounts, c.account.ID})
			}
			c.must(c.s.transact(ctx, name, func(q tx) error { return insertAll(ctx, q, "change", "at, id, entity, name", "", notes) }))
		}
		change("old", 300, time.Now().Add(-5*time.Second))
		c.follow()
		c.must(c.s.transact(ctx, "lose a change", func(q tx) error {
			_, err := q.ExecContext(ctx, "DELETE FROM change WHERE id = 'old0'")
			return err
		}))
		change("new", 1, time.Now())
		if n := c.follow(); n != 1 {
			t.Errorf("the copy has followed %d changes, want 1", n)
		}
	})
}
