package registrar

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

var (
	noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	bob  = store.SIPUser{Username: "bob", HA1MD5: "1", AccountID: "acme"}
)

func register(t *Table, u store.SIPUser, at time.Time, contacts ...signaling.Registered) error {
	return t.Register(&signaling.Register{Contacts: contacts, All: contacts == nil}, signaling.Flow{}, u, store.Place{}, at)
}

func uris(bindings []Binding) (list []string) {
	for _, b := range bindings {
		list = append(list, b.URI)
	}
	return list
}

func TestBindings(t *testing.T) {
	var table Table
	now := noon
	step := func(what string, want []string, contacts ...signaling.Registered) {
		t.Helper()
		now = now.Add(time.Second)
		if err := register(&table, bob, now, contacts...); err != nil {
			t.Fatal(err)
		}
		if got := uris(Phones(bob, table.Of("bob", now))); !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", what, got, want)
		}
	}
	step("a telephone", []string{"desk"}, signaling.Registered{URI: "desk", Lasts: 4 * time.Second})
	step("another", []string{"home", "desk"}, signaling.Registered{URI: "home", Instance: "mobile", RegID: 1, Lasts: time.Hour})
	step("it has moved", []string{"train", "desk"}, signaling.Registered{URI: "train", Instance: "mobile", RegID: 1, Lasts: time.Hour})
	step("its second flow rings no second time", []string{"wifi", "desk"}, signaling.Registered{URI: "wifi", Instance: "mobile", RegID: 2, Lasts: time.Hour})
	step("that ends, and the first telephone expires", []string{"train"}, signaling.Registered{URI: "wifi", Instance: "mobile", RegID: 2})
	for _, changed := range []store.SIPUser{{Username: "bob", HA1MD5: "2", AccountID: "acme"}, {Username: "bob", HA1MD5: "1", AccountID: "other"}} {
		if got := Phones(changed, table.Of("bob", now)); got != nil {
			t.Errorf("%+v has the telephones %v", changed, uris(got))
		}
	}
	step("all are removed", nil)
}

func TestAPhoneThatRewritesItsContactStaysRegistered(t *testing.T) {
	token := &signaling.Push{Provider: "fcm", Token: "abc"}
	for kind, phone := range map[string]signaling.Registered{
		"a URI alone": {}, "an instance": {Instance: "app"}, "a flow": {Instance: "app", RegID: 1}, "a token": {Push: token},
		"both": {Instance: "app", Push: token},
	} {
		contact := func(uri string, lasts time.Duration) signaling.Registered {
			c := phone
			c.URI, c.Lasts = uri, lasts
			return c
		}
		added, removed := contact("new", time.Hour), contact("old", 0)
		for order, requests := range map[string][][]signaling.Registered{
			"the new contact first": {{added, removed}}, "the removal first": {{removed, added}},
			"the removal in a later request": {{added}, {removed}}, "the removal in an earlier request": {{removed}, {added}},
			"a repeated request": {{added, removed}, {added, removed}},
		} {
			var table Table
			expect := func(want []string, requests ...[]signaling.Registered) {
				t.Helper()
				for _, contacts := range requests {
					if err := register(&table, bob, noon, contacts...); err != nil {
						t.Fatal(err)
					}
				}
				if got := uris(table.Of("bob", noon)); !slices.Equal(got, want) {
					t.Errorf("%s, %s: the bindings are %v, want %v", kind, order, got, want)
				}
			}
			expect([]string{"old"}, []signaling.Registered{contact("old", time.Hour)})
			expect([]string{"new"}, requests...)
			expect(nil, []signaling.Registered{contact("new", 0)})
		}
	}
}

func TestAnAppSignsOutFromANewAddress(t *testing.T) {
	var table Table
	err := errors.Join(register(&table, bob, noon, signaling.Registered{URI: "home", Instance: "app", Lasts: time.Hour}),
		register(&table, bob, noon, signaling.Registered{URI: "train", Instance: "app"}))
	if got := uris(table.Of("bob", noon)); err != nil || got != nil {
		t.Errorf("the bindings are %v, want none; error: %v", got, err)
	}
}

func TestARequestThatWasOvertaken(t *testing.T) {
	var table Table
	ask := func(cseq uint32, lasts time.Duration) error {
		return table.Register(&signaling.Register{CallID: "1", CSeq: cseq, Contacts: []signaling.Registered{{URI: "desk", Lasts: lasts}}}, signaling.Flow{}, bob, store.Place{}, noon)
	}
	if err := errors.Join(ask(2, 0), ask(1, time.Hour)); !errors.Is(err, ErrOvertaken) || table.Count(noon) != 0 {
		t.Errorf("%v; %d bindings", err, table.Count(noon))
	}
}

func TestAUserTakesLittleRoom(t *testing.T) {
	var table Table
	now := noon
	for i := range 1000 {
		now = now.Add(time.Millisecond)
		if err := register(&table, bob, now, signaling.Registered{URI: fmt.Sprint(i), Lasts: time.Hour}); err != nil {
			t.Fatal(err)
		}
	}
	all := uris(table.Of("bob", now))
	if len(all) != MaxPhones || all[0] != "999" || table.size > maxEntries || len(table.log) > 2*maxEntries {
		t.Errorf("%v in %d entries", all, table.size)
	}
	table.Learn(nil, now.Add(2*time.Hour))
	if len(table.log)+len(table.users) != 0 {
		t.Errorf("%d entries are left", len(table.log))
	}
}

func TestRemovedUsersGiveWayInAFullTable(t *testing.T) {
	testenv.Long(t)
	desk := signaling.Registered{URI: "desk", Lasts: time.Hour}
	others := make([]Binding, maxAll)
	for i := range others {
		others[i] = Binding{User: fmt.Sprint(i), Changed: noon, Until: noon.Add(time.Hour)}
	}
	removed := map[string]bool{}
	table := Table{IsRemoved: func(user string) bool { return removed[user] }}
	table.Learn(others, noon)
	if err := register(&table, bob, noon, desk); !errors.Is(err, ErrFull) {
		t.Errorf("with all users: %v", err)
	}
	removed["7"] = true
	now := noon.Add(sweepInterval)
	if err := register(&table, bob, now, desk); err != nil || len(table.Of("7", now)) != 0 {
		t.Errorf("with a removed user: %v", err)
	}
	removed["8"] = true
	now = now.Add(sweepInterval)
	table.Learn([]Binding{{User: "carol", Changed: now, Until: now.Add(time.Hour)}}, now)
	if len(table.Of("carol", now)) != 1 || table.Count(now) != maxAll {
		t.Errorf("another node's binding: %v among %d", table.Of("carol", now), table.Count(now))
	}
}

// Telephones come and go at three nodes, which ask one another in any order. In the end all know the last word of each.
func TestNodesComeToAgree(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var nodes [3]Table
		var places [3][3]uint64
		now, want := noon, map[string]bool{}
		ask := func(to, from, most int) {
			var told []Binding
			told, places[to][from] = nodes[from].Since(places[to][from], most)
			nodes[to].Learn(told, now)
		}
		node := rapid.IntRange(0, 2)
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			now = now.Add(time.Second)
			uri, stays := fmt.Sprint(rapid.IntRange(0, 5).Draw(t, "telephone")), rapid.IntRange(0, 1).Draw(t, "stays")
			if err := register(&nodes[node.Draw(t, "at")], bob, now, signaling.Registered{URI: uri, Lasts: time.Duration(stays) * time.Hour}); err != nil {
				t.Fatal(err)
			}
			want[uri] = stays == 1
			ask(node.Draw(t, "to"), node.Draw(t, "from"), 2)
		}
		for i := range 9 {
			ask(i/3, i%3, 100)
		}
		for i := range nodes {
			for uri, stays := range want {
				if slices.Contains(uris(nodes[i].Of("bob", now)), uri) != stays {
					t.Fatalf("node %d has %v, want %v", i, uris(nodes[i].Of("bob", now)), want)
				}
			}
		}
	})
}
