package gossip

import (
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/gossip/watch"
)

func TestVouchingRevivesOnlyTheNewestRun(t *testing.T) {
	for name, c := range map[string]struct {
		vouched     uint64
		left, alive bool
	}{
		"same run": {2, false, true}, "older run": {1, false, false}, "left": {2, true, false}, "restarted": {3, true, true},
	} {
		members, now := newTable(&watch.Set{}), time.Now()
		members.alive(Member{Site: "b", Node: "b1", Incarnation: 2, Left: c.left}, netip.AddrPort{}, now)
		members.gone("b/b1", now)
		changed := members.vouch(map[string]Member{"b/b1": {Site: "b", Node: "b1", Incarnation: c.vouched}}, now)
		if m := members.list()[0]; m.Alive != c.alive || changed != c.alive || len(members.addresses()) > 0 {
			t.Errorf("%s: %+v, changed: %v, joined: %v", name, m, changed, members.addresses())
		}
		members.vouch(nil, now)
		if m := members.list()[0]; m.Alive || m.Incarnation != max(2, c.vouched) {
			t.Errorf("%s, no longer vouched for: %+v", name, m)
		}
	}
}
