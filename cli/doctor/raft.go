package doctor

import (
	"context"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/server/clustering"
)

// electionTime is how long a site may be without a leader before that counts as an error.
const electionTime, electionPoll = 4 * time.Second, 250 * time.Millisecond

// raftLeader asks the running node whether its site has a Raft leader.
func raftLeader(ctx context.Context, p *examination) {
	if p.config.ClusterDir == "" || !p.running {
		return
	}
	node, err := clustering.Ask(ctx, p.config.ClusterDir, p.places.Cluster)
	for end := time.Now().Add(electionTime); err == nil && node.Raft.Leader == "" && time.Now().Before(end); {
		time.Sleep(electionPoll)
		node, err = clustering.Ask(ctx, p.config.ClusterDir, p.places.Cluster)
	}
	switch {
	case err != nil:
		p.add("site", Error, "if the node is still starting, run the doctor again later; otherwise see its log",
			"failed to query the running node for its site's Raft leader: %v", err)
	case node.Raft.Leader != "":
		p.add("site", OK, "", "%s has the Raft leader %s", node.Site, node.Raft.Leader)
	case len(node.Raft.Voters) > 0:
		p.add("site", Error, "start the missing voters, and open the ports of --cluster between them",
			"%s has no Raft leader: this node reaches no majority of %s", node.Site, strings.Join(node.Raft.Voters, ", "))
	case p.config.Founders == "":
		p.add("site", Error, "for a new site, list its nodes in --founders at each of them; for a running one, name one of its nodes in --join",
			"%s has no Raft leader: this node is in no Raft group, and is not a founder", node.Site)
	default:
		p.add("site", Error, "start all founders with the same --founders, open the ports of --cluster between them, and name one in --join",
			"%s has no Raft leader: its founders %s have not all met", node.Site, p.config.Founders)
	}
}
