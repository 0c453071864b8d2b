package replica

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

// learning returns a refreshed replica that is notified of the store's changes.
func (w *world) learning() *Replica {
	r := w.open()
	w.must(r.Refresh(w.Context()))
	w.source.Revisions("n").Record(func() func(context.Context, revision.Revision) {
		return func(_ context.Context, rev revision.Revision) { r.Learn(rev) }
	})
	return r
}

func (w *world) setPassword(digit string) {
	w.user.HA1MD5, w.user.HA1SHA256 = strings.Repeat(digit, 32), strings.Repeat(digit, 64)
	w.must(w.source.PutSIPUser(w.Context(), w.user))
}

func (w *world) block(on bool) {
	_, err := w.source.EditAccount(w.Context(), store.Scope{}, w.user.AccountID, store.AccountEdit{Blocked: &on})
	w.must(err)
}

// The database fails before the next refresh, and then the node restarts.
func TestRevocationsHoldBeforeTheReplicaHasThem(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	first := w.learning()
	w.must(w.source.DeleteToken(ctx, w.token.ID))
	w.setPassword("1")
	w.setPassword("2")
	w.block(true)
	w.must(first.Close())
	r := w.open()
	reader := NewReader(w.source, r, &guard{unavailable: true})
	check := func(when string) {
		_, token := reader.TokenByHash(ctx, w.token.Hash)
		user, err := reader.SIPUser(ctx, "r", "ann")
		login, _ := r.Logins().User("r", "ann")
		account, _ := reader.Account(ctx, store.Scope{}, w.user.AccountID)
		if named, err := reader.AccountByName(ctx, store.Scope{}, account.Name); err != nil || !named.Blocked {
			t.Errorf("%s: by its name, blocked %v, %v", when, named.Blocked, err)
		}
		if !errors.Is(token, store.ErrNotFound) || err != nil || user.HA1MD5 != w.user.HA1MD5 || login != user || !account.Blocked {
			t.Errorf("%s: token %v; user %+v, %v; login %+v; blocked %v", when, token, user, err, login, account.Blocked)
		}
	}
	check("after a restart")
	w.clock.Advance(time.Second)
	w.must(r.Refresh(ctx))
	check("after a refresh")
	if _, err := os.Stat(r.revocations.recent.file); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the revocations outlast a refresh: %v", err)
	}
}

func TestARevocationCanBeUndone(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.setPassword("0")
	reader := NewReader(w.source, w.learning(), &guard{unavailable: true})
	w.block(true)
	w.block(false)
	if a, err := reader.Account(ctx, store.Scope{}, w.user.AccountID); err != nil || a.Blocked {
		t.Errorf("blocked %v, %v", a.Blocked, err)
	}
	w.must(w.source.DeleteSIPUser(ctx, "r", "ann"))
	if _, err := reader.SIPUser(ctx, "r", "ann"); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a removed user: %v", err)
	}
	for _, digit := range []string{"0", "1", "0"} {
		w.setPassword(digit)
		if u, err := reader.SIPUser(ctx, "r", "ann"); err != nil || u.HA1MD5 != w.user.HA1MD5 {
			t.Errorf("password %s: %s, %v", digit, u.HA1MD5, err)
		}
	}
}

// The node has not heard of the revocation from another one.
func TestATokenThatTheDatabaseHasRefusedStaysRefused(t *testing.T) {
	w, g := newWorld(t), &guard{}
	r := w.open()
	w.must(r.Refresh(t.Context()))
	w.must(w.source.DeleteToken(t.Context(), w.token.ID))
	for _, g.unavailable = range []bool{false, true} {
		if _, err := NewReader(w.source, r, g).TokenByHash(t.Context(), w.token.Hash); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("away %v: %v", g.unavailable, err)
		}
	}
}

// A restored database has the token until this node's journal is replayed.
func TestARevocationOutlastsAnUnconfirmedRefresh(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	var doubt error
	w.config.Confirm = func(context.Context) error { return doubt }
	r := w.learning()
	w.must(w.source.DeleteToken(ctx, w.token.ID))
	w.must(w.source.CreateToken(ctx, w.token))
	doubt = errUnavailable
	w.clock.Advance(time.Second)
	refresh := r.Refresh(ctx)
	_, err := NewReader(w.source, r, &guard{unavailable: true}).TokenByHash(ctx, w.token.Hash)
	if !errors.Is(refresh, doubt) || !errors.Is(err, store.ErrNotFound) {
		t.Errorf("the refresh: %v; the token: %v", refresh, err)
	}
}

// refusals counts which of the token, the password "0" and the account a node refuses after a refresh.
func (w *world) refusals(r *Replica) (n int) {
	w.clock.Advance(time.Second)
	w.must(r.Refresh(w.Context()))
	reader := NewReader(w.source, r, &guard{})
	_, err := reader.TokenByHash(w.Context(), w.token.Hash)
	user, _ := reader.SIPUser(w.Context(), "r", "ann")
	account, _ := reader.Account(w.Context(), store.Scope{}, w.user.AccountID)
	for _, refused := range []bool{errors.Is(err, store.ErrNotFound), !strings.HasPrefix(user.HA1MD5, "0"), account.Blocked} {
		if refused {
			n++
		}
	}
	return n
}

// In a partition a node reads revocations from the database, and gets no revisions. Then the database loses them.
func TestRevocationsWithoutRevisionsOutlastAFailover(t *testing.T) {
	revoke := func(w *world) {
		w.must(w.source.DeleteToken(w.Context(), w.token.ID))
		w.setPassword("1")
		w.block(true)
	}
	restore := func(w *world) {
		w.must(w.source.CreateToken(w.Context(), w.token))
		w.setPassword("0")
		w.block(false)
	}
	for name, c := range map[string]struct {
		restarts, healed bool // before the failover
		then             func(*world, *Replica)
		want             int
	}{
		"until they are replayed":         {want: 3},
		"also if a start has read them":   {restarts: true, want: 3},
		"the replay may leave them out":   {healed: true},
		"they can be undone after replay": {then: func(w *world, r *Replica) { revoke(w); w.refusals(r); restore(w) }},
		"they expire":                     {then: func(w *world, _ *Replica) { w.clock.Advance(observedTime) }},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.setPassword("0")
			r := w.open()
			w.must(r.Refresh(t.Context()))
			var delayed []revision.Revision
			w.source.Revisions("n").Record(func() func(context.Context, revision.Revision) {
				return func(_ context.Context, rev revision.Revision) { delayed = append(delayed, rev) }
			})
			revoke(w)
			if c.restarts {
				w.must(r.Close())
				r = w.open()
			}
			if got := w.refusals(r); got != 3 {
				t.Fatalf("%d refusals before the failover", got)
			}
			for i := 0; c.healed && i < len(delayed); i++ {
				r.Learn(delayed[i])
			}
			r.Hold()
			restore(w)
			r.Restart()
			w.refusals(r)
			w.must(r.Close())
			r = w.open()
			if c.then != nil {
				c.then(w, r)
			}
			if got := w.refusals(r); got != c.want {
				t.Errorf("%d refusals, want %d", got, c.want)
			}
			if named := r.LostRevocations(); strings.Count(named, "the ") != c.want || strings.Contains(named, `""`) {
				t.Errorf("the alarm names %s", named)
			}
		})
	}
}

func TestARevokedDeviceIsRefusedBeforeTheReplicaKnows(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	var devices []store.Device
	for _, name := range []string{"kept", "lost"} {
		devices = append(devices, store.Device{Name: name, Vendor: store.Snom, Credential: store.DeviceCredential{Tag: store.DeviceTag(name)}})
	}
	w.user.Devices = store.DevicesOf(devices)
	w.must(w.source.PutSIPUser(ctx, w.user))
	r := w.learning()
	w.user.Devices = store.DevicesOf(devices[:1])
	w.must(w.source.PutSIPUser(ctx, w.user))
	user, err := NewReader(w.source, r, &guard{unavailable: true}).SIPUser(ctx, "r", "ann")
	if login, _ := r.Logins().User("r", "ann"); err != nil || login != user || !slices.Equal(user.Devices.Tags(), []store.DeviceTag{"kept"}) {
		t.Errorf("user %+v, %v; login %+v", user, err, login)
	}
}

func TestARemovedPBXAddressIsRefusedDuringAnOutage(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	kept := store.PBX{Enabled: true, Address: store.PBXAddress{Host: "192.0.2.1", Port: 5060, Transport: "udp"}}
	all := kept
	all.Second, all.TrustUDP = store.PBXAddress{Host: "192.0.2.2", Port: 5060, Transport: "tcp"}, true
	w.user.PBX = all
	w.must(w.source.PutSIPUser(ctx, w.user))
	r := w.learning()
	for _, want := range []store.PBX{kept, all} {
		w.user.PBX = want
		w.must(w.source.PutSIPUser(ctx, w.user))
		if user, err := NewReader(w.source, r, &guard{unavailable: true}).SIPUser(ctx, "r", "ann"); err != nil || user.PBX != want {
			t.Errorf("got %+v, %v; want %+v", user.PBX, err, want)
		}
	}
}
