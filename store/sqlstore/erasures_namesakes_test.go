package sqlstore

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// Calls that were refused early have no customer, so only a SIP domain tells the users named 101 apart.
func TestErasureSparesNamesakes(t *testing.T) {
	onErasing(t, func(f erasing) {
		for from, mark := range map[string]string{"101": "Plain", "101@acme.example.com": "Own", "101@other.example.com": "Foreign"} {
			c := store.Call{ID: store.NewCallID(), Direction: "in", From: from, To: "200", Source: mark, StartedAt: t0, EndedAt: t0}
			step := store.CallStep{CallID: c.ID, Seq: 1, At: t0, Step: "digest", Detail: from + " " + mark}
			f.deliver(store.Batch{Calls: []store.Call{c}, Steps: []store.CallStep{step}})
		}
		erase := func(s personal.Subject) {
			s.ByOperator = true
			f.erase(s, false)
		}
		defer f.keeps("Foreign")()
		unchanged, salt := f.keeps("Plain"), personal.Salt("salt")
		erase(salt.User(f.account.CustomerID, "a", "101@acme.example.com").AlsoLocallyNamed("101"))
		f.lacks("acme.example.com")
		unchanged()
		erase(salt.User(f.account.CustomerID, "b", "101"))
		f.lacks("Plain")
	})
}
