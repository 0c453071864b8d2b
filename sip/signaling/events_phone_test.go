package signaling

import (
	"net/netip"
	"testing"
)

func TestASubscriberIsToldFromTheUsersOtherPhones(t *testing.T) {
	for name, c := range map[string]struct {
		byProxy         bool
		source, contact string
		same            bool
	}{
		"the same socket":               {false, "192.0.2.1:5060", "<sip:ann@192.0.2.1>", true},
		"another connection":            {false, "192.0.2.1:4711", `"Ann" <sip:line1@10.0.0.2:5062;ob>;+sip.ice`, true},
		"a neighbour behind its NAT":    {false, "192.0.2.1:4711", "<sip:ann@10.0.0.3:5062>", false},
		"its address behind another":    {false, "192.0.2.9:5060", "<sip:ann@10.0.0.2:5062>", false},
		"another host of its proxy":     {true, "192.0.2.9:5060", "<sip:ann@10.0.0.2:5062>", true},
		"another phone of its proxy":    {true, "192.0.2.1:5060", "<sip:ann@10.0.0.3:5062>", false},
		"a request that has no Contact": {true, "192.0.2.1:5060", "", false},
	} {
		d := EventDialog{Target: "sip:ann@10.0.0.2:5062;transport=tcp", Flow: Flow{Remote: netip.MustParseAddrPort("192.0.2.1:5060")}}
		if c.byProxy {
			d.Routes = []string{"<sip:192.0.2.1;lr>"}
		}
		if got := d.IsWith(netip.MustParseAddrPort(c.source), c.contact); got != c.same {
			t.Errorf("%s counts as the subscriber: %v, want %v", name, got, c.same)
		}
	}
}
