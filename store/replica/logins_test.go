package replica

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

func fillFields(of reflect.Value) {
	for field, value := range of.Fields() {
		switch value.Kind() {
		case reflect.Bool:
			value.SetBool(true)
		case reflect.Int:
			value.SetInt(7)
		case reflect.Struct:
			fillFields(value)
		default:
			value.SetString(strings.Repeat(field.Name, 20))
		}
	}
}

func TestPackingKeepsEveryField(t *testing.T) {
	var want store.SIPUser
	fillFields(reflect.ValueOf(&want).Elem())
	want.ByDevice = "" // it is not stored
	p := pack(store.SIPUser{Username: want.Username, Realm: "other"}, "first") + pack(want, "second")
	if got, customer := p.find(want.Realm); got != want || customer != "second" {
		t.Errorf("%+v of %q", got, customer)
	}
	if got, customer := p.find("none"); got != (store.SIPUser{}) || customer != "" {
		t.Errorf("in another realm: %+v of %q", got, customer)
	}
}

func TestLoginsFollowChanges(t *testing.T) {
	w := newWorld(t)
	ctx, r, otherNode := t.Context(), w.open(), sqltest.Open(t, w.dsn)
	l := r.Logins()
	expect := func(what string, want store.SIPUser, rules int) {
		t.Helper()
		if got, _ := l.User("r", "ann"); got != want || len(l.Rules()) != rules || l.Outdated("ann") {
			t.Errorf("%s: %+v, %d rules, outdated: %v", what, got, len(l.Rules()), l.Outdated("ann"))
		}
	}
	w.must(r.Refresh(ctx))
	for what, follow := range map[string]func(context.Context) error{"a refresh": r.Refresh, "a catch-up": l.readRecent} {
		w.must(otherNode.DeleteSIPUser(ctx, "r", "ann"))
		w.must(otherNode.DeleteCallRule(ctx, w.rule.ID))
		expect("before "+what, w.user, 1)
		w.must(follow(ctx))
		expect(what+" after a removal", store.SIPUser{}, 0)
		w.user.Name = what
		w.must(w.source.PutSIPUser(ctx, w.user))
		if !l.Outdated("ann") || l.Outdated("bob") {
			t.Error("this node's change must outdate its user, and no other")
		}
		w.must(w.source.CreateCallRule(ctx, w.rule))
		w.must(follow(ctx))
		expect(what+" after an addition", w.user, 1)
	}
	w.must(r.Refresh(ctx))
	if len(l.recentUsers) != 0 || l.recentRules != nil {
		t.Error("a refresh leaves recent changes behind")
	}
	w.must(r.Close())
	if got, customer := w.open().Logins().User("r", "ann"); got != w.user || customer != w.room.CustomerID {
		t.Errorf("after a restart: %+v of %q", got, customer)
	}
}

func TestAChangeAfterManyIsFollowedAlone(t *testing.T) {
	w := newWorld(t)
	ctx, r := t.Context(), w.open()
	for i := range 200 {
		u := w.user
		u.Username = fmt.Sprint("user", i)
		w.must(w.source.PutSIPUser(ctx, u))
	}
	w.must(r.Refresh(ctx))
	for i, ahead := range []time.Duration{0, 10 * time.Second} { // the second change seems to have committed late
		w.clock.Advance(time.Since(w.clock.Now()) + ahead)
		w.must(r.Refresh(ctx))
		w.user.Name = fmt.Sprint("Ann ", i)
		w.must(w.source.PutSIPUser(ctx, w.user))
		w.must(r.Refresh(ctx))
		if got, _ := r.Logins().User("r", "ann"); got != w.user || r.Stats().Followed != uint64(i+1) || !r.Stats().All.Equal(began) {
			t.Errorf("%+v after %+v", got, r.Stats())
		}
	}
}
