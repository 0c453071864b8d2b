package trunk

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestObsoleteRegistrationsEndOnce(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*store.Carrier)
		ends   int
	}{
		"a new name":      {func(c *store.Carrier) { c.Name = "renamed" }, 0},
		"a new password":  {func(c *store.Carrier) { c.Password = "corrected" }, 0},
		"a new user":      {func(c *store.Carrier) { c.Username = "c5678" }, 1},
		"a new address":   {func(c *store.Carrier) { c.Address = "b" }, 1},
		"another carrier": {func(c *store.Carrier) { c.ID = "b" }, 1},
	} {
		carrier := carriers("a")[0].Carrier
		carrier.Registers, carrier.Username = true, "c1234"
		d, _ := deskOf(carrier)
		d.sip = idleRegistrations{}
		d.due(carrier)
		c.change(&carrier)
		present := []store.Carrier{carrier}
		if first, second := len(d.obsolete(present)), len(d.obsolete(present)); first != c.ends || second != 0 {
			t.Errorf("%s: %d registrations end, and then %d", name, first, second)
		}
		if c.ends > 0 && len(d.due(carrier)) != 1 {
			t.Errorf("%s: the node does not register at once", name)
		}
	}
}
