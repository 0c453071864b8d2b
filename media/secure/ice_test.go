package secure

import (
	"encoding/binary"
	"net/netip"
	"testing"
	"time"

	"github.com/pion/stun/v4"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

func TestOfCompetingNominationsTheFirstWithTheHighestPriorityWins(t *testing.T) {
	c := channel(t)
	ours := c.ICE(offeranswer.Credentials{Ufrag: "peer", Password: "one"})
	for i, n := range []struct {
		name     string
		after    time.Duration
		priority uint32
		chosen   bool
	}{
		{"a relay by TCP", 0, 100, true},
		{"a relay by TLS", 20 * time.Millisecond, 100, false},
		{"a direct path", 40 * time.Millisecond, 900, true},
		{"a relay by UDP", 60 * time.Millisecond, 500, false},
		{"a NAT's new port", nominationRound, 900, true},
		{"a worse network", time.Minute, 100, true},
	} {
		request := check(ours, []stun.Setter{
			stun.RawAttribute{Type: stun.AttrUseCandidate},
			stun.RawAttribute{Type: stun.AttrPriority, Value: binary.BigEndian.AppendUint32(nil, n.priority)},
		}, nil)
		from := netip.AddrPortFrom(netip.MustParseAddr("203.0.113.5"), uint16(4000+i))
		if response, chosen := c.Check(request, from, time.Hour+n.after); response == nil || chosen != n.chosen {
			t.Errorf("%s: answered %t, chosen %t", n.name, response != nil, chosen)
		}
	}
}
