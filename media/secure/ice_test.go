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
		request := check(ours, nominating(n.priority), nil)
		from := netip.AddrPortFrom(netip.MustParseAddr("203.0.113.5"), uint16(4000+i))
		if response, chosen := c.Check(request, from, time.Hour+n.after); response == nil || chosen != n.chosen {
			t.Errorf("%s: answered %t, chosen %t", n.name, response != nil, chosen)
		}
	}
}

func TestTheFirstConsentCheckBreaksATieOfNominations(t *testing.T) {
	c := channel(t)
	ours := c.ICE(offeranswer.Credentials{Ufrag: "peer", Password: "one"})
	for _, n := range []struct {
		name       string
		after      time.Duration
		port       uint16
		attributes []stun.Setter
		chosen     bool
	}{
		{"the first path", 0, 1, nominating(500), true},
		{"an equal path", 20 * time.Millisecond, 2, nominating(500), false},
		{"a worse path", 40 * time.Millisecond, 3, nominating(100), false},
		{"a check during the round", time.Second, 2, nil, false},
		{"a check of the worse path", 4 * time.Second, 3, nil, false},
		{"consent on the equal path", 5 * time.Second, 2, nil, true},
		{"a later check of the first path", 6 * time.Second, 1, nil, false},
	} {
		from := netip.AddrPortFrom(netip.MustParseAddr("203.0.113.5"), 4000+n.port)
		if response, chosen := c.Check(check(ours, n.attributes, nil), from, time.Hour+n.after); response == nil || chosen != n.chosen {
			t.Errorf("%s: answered %t, chosen %t", n.name, response != nil, chosen)
		}
	}
}

func nominating(priority uint32) []stun.Setter {
	return []stun.Setter{
		stun.RawAttribute{Type: stun.AttrUseCandidate},
		stun.RawAttribute{Type: stun.AttrPriority, Value: binary.BigEndian.AppendUint32(nil, priority)},
	}
}
