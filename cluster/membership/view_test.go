package membership

import (
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
)

type members []gossip.Member

func (m members) Members() []gossip.Member { return slices.Clone(m) }

func TestRevokedIncarnationCountsAsDead(t *testing.T) {
	all := members{
		{Site: "a", Node: "a1", Level: MinLevel, Alive: true},
		{Site: "b", Node: "b1", Incarnation: 1, Level: MinLevel, Alive: true},
	}
	v := New(certs.Identity{Site: "a", Node: "a1"}, all)
	v.SetRevoked(all[1], true)
	if len(v.Peers()) != 0 || len(v.OtherSites()) != 0 || !v.Reported()[1].Alive {
		t.Errorf("revoked: peers %v, reported %v", v.Peers(), v.Reported())
	}
	all[1].Incarnation++
	if len(v.Peers()) != 1 || len(v.SitePeers()) != 0 {
		t.Errorf("restarted: peers %v, at this site %v", v.Peers(), v.SitePeers())
	}
}
