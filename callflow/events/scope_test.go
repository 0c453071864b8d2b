package events

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestResellerReadsItsCustomersOnly(t *testing.T) {
	scope := store.APIToken{ID: "t", Role: store.TokenReseller, Customers: store.NewCustomerSet("a", "b")}.Scope()
	f := Filter{Customer: scope.CustomerID, Customers: scope.Customers}
	for customer, want := range map[store.CustomerID]bool{"a": true, "b": true, "c": false, noCustomer: false, "": false} {
		about := About{Customer: customer}
		if f.passes(&Event{Type: store.EventBalanceChanged, About: about}) != want {
			t.Errorf("an event of %q: want %t", customer, want)
		}
		if f.passes(&Event{Type: TypeLost, About: about}) != (want || customer == "") {
			t.Errorf("a loss of %q", customer)
		}
	}
}
