package gossip

import (
	"net/netip"
	"reflect"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/conclave-voice/conclave/cluster/gossip/watch"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

func TestMetadataFormat(t *testing.T) {
	m := metadata{Member{Site: "munich", Node: "m1", Incarnation: 1 << 50, Role: RoleProcessing,
		Addresses: Addresses{SIP: "192.0.2.1:5060", RPC: "192.0.2.1:7940", HTTP: "192.0.2.1:8080",
			LocalGossip: netip.MustParseAddrPort("192.0.2.1:7942"), WideGossip: netip.MustParseAddrPort("[2001:db8::1]:7943")},
		Load: Load{Participants: 3, Capacity: 400}, Draining: true, Left: true, Raft: []byte("raft"), Version: "0.1.0", Level: 12,
		Primary: Primary{Database: 5, Number: 6}}}
	for f, value := range reflect.ValueOf(m.Member).Fields() {
		if value.IsZero() && f.Name != "Alive" && f.Name != "Vouched" && f.Name != "Since" { // each node has its own of these
			t.Errorf("freeze the field %s in a golden file of its own", f.Name)
		}
	}
	if got, err := decode(wiretest.FrozenBytes(t, "metadata", m.encode())); err != nil || !reflect.DeepEqual(got, m) {
		t.Errorf("got %+v, %v", got, err)
	}
}

// The answer to a ping has the node's incarnation and its uptime.
func TestPingPayloadFormat(t *testing.T) {
	p := &pool{self: &self{member: Member{Incarnation: 7, Since: time.Now().Add(-time.Hour)}}, members: newTable(&watch.Set{})}
	p.members.alive(Member{Site: "munich", Node: "m1"}, netip.AddrPort{}, time.Now())
	p.NotifyPingComplete(&memberlist.Node{Name: "munich/m1"}, 0, wiretest.Recorded(t, "ping", p.AckPayload()))
	if r, known := p.members.run("munich/m1", 7); !known || time.Since(r.began).Round(time.Hour) != time.Hour {
		t.Errorf("the node began at %v (known: %t), want an hour ago", r.began, known)
	}
}
