package call

import (
	"context"
	"testing"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/store"
)

// countedNumbers has the access number 4930100 of the customer "owner".
type countedNumbers struct {
	billing.Store
	lookups int
}

func (s *countedNumbers) AccessNumberByNumber(_ context.Context, number string) (store.AccessNumber, error) {
	s.lookups++
	if number != "4930100" {
		return store.AccessNumber{}, store.ErrNotFound
	}
	return store.AccessNumber{CustomerID: "owner"}, nil
}

func TestAClaimedNumberIsLookedUpOnce(t *testing.T) {
	for name, toOthers := range map[string]string{"4930100": "ann7", "4930200": "4930200", "ann7": "ann7"} {
		c, numbers := newTestCall(store.Call{}), &countedNumbers{}
		c.Party.User, c.Node.Billing = "ann7", billing.NewService(numbers, billing.Policy{}, c.Node.Clock, c.Node.Logger)
		if got := c.CallerID(name, "owner"); got != name || (numbers.lookups == 0) != (name == c.Party.User) {
			t.Errorf("%s is shown as %s, after %d lookups", name, got, numbers.lookups)
		}
		numbers.lookups = 0
		if got := c.CallerID(name, "other"); got != toOthers || numbers.lookups > 0 {
			t.Errorf("%s is shown to another customer as %s, after %d further lookups", name, got, numbers.lookups)
		}
	}
}
