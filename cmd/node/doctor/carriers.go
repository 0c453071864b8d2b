package doctor

import (
	"context"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/cmd/node/clustering"
)

// carriers asks the running node which carriers fail. Those are warnings, because the fault may be the carrier's.
func carriers(ctx context.Context, p *examination) {
	if p.config.ClusterDir == "" || !p.running {
		return
	}
	status, err := clustering.AskStatus(ctx, p.config.ClusterDir, p.places.Cluster)
	if err != nil || status.Carriers == nil { // raftLeader reports a node that does not respond
		return
	}
	for _, problem := range status.Carriers.Problems {
		alarm := api.CarrierAlarm("this node", problem)
		p.add("carriers", Warning, alarm.Do, "%s", alarm.What)
	}
}
