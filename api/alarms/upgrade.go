package alarms

import (
	"fmt"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/gossip"
)

// OfUpgrade names the absent nodes that hold new features back. The list of nodes shows the running ones with their versions.
func OfUpgrade(older []gossip.Member) (list []v1.Alarm) {
	for _, m := range older {
		if !m.Alive {
			list = append(list, v1.Alarm{Site: m.Site, Node: m.Node, Since: m.Since.UTC(),
				What: fmt.Sprintf("Node %s of site %s holds new features back: it last ran an older release, and may return.", m.Node, m.Site),
				Do:   "Upgrade and start it. If it is permanently gone: conclave nodes remove " + m.Node})
		}
	}
	return list
}
