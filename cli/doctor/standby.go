package doctor

import (
	"context"

	"github.com/conclave-voice/conclave/api/alarms"
	"github.com/conclave-voice/conclave/server/clustering"
)

// standbySite asks the running node whether its site's calls would survive the site.
func standbySite(ctx context.Context, p *examination) {
	if p.config.Failover.Standby == "" || !p.running {
		return
	}
	node, err := clustering.Ask(ctx, p.config.ClusterDir, p.places.Cluster)
	if err != nil { // raftLeader reports a node that does not respond
		return
	}
	s := node.Status.Standby()
	if s == nil {
		p.add("standby site", Warning, "restart it", "the running node has no standby site")
		return
	}
	if want := p.config.Failover.Standby; s.Site != want {
		p.add("standby site", Warning, "correct standby-site, or restart the node", "the running node has %s, not %s", s.Site, want)
		return
	}
	if s.Problem == "" {
		p.add("standby site", OK, "", "%s", s)
	}
	for _, alarm := range alarms.StandbyAlarms("this site", *s) {
		p.add("standby site", Warning, alarm.Do, "%s", alarm.What)
	}
}
