package doctor

import (
	"context"

	"github.com/conclave-voice/conclave/api/alarms"
	"github.com/conclave-voice/conclave/server/clustering"
)

// carriers asks the running node which carriers fail. Those are warnings, because the fault may be the carrier's.
func carriers(ctx context.Context, p *examination) {
	if p.config.ClusterDir == "" || !p.running {
		return
	}
	node, err := clustering.Ask(ctx, p.config.ClusterDir, p.places.Cluster)
	if err != nil || node.Status.Carriers == nil { // raftLeader reports a node that does not respond
		return
	}
	for _, problem := range node.Status.Carriers.Problems {
		alarm := alarms.CarrierAlarm("this node", problem)
		p.add("carriers", Warning, alarm.Do, "%s", alarm.What)
	}
}
