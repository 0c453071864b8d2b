package standby

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/standby/siteloss"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// testimony is a node's answer about a site. It has durations, because clocks differ. Its JSON is the format between nodes.
type testimony struct {
	Silence time.Duration `json:"Silence"` // since it has last heard the site
	CopyAge time.Duration `json:"CopyAge"` // since its replica was last complete
}

func (r *receiver) testify(_ context.Context, _ certs.Identity, site string) (testimony, error) {
	var complete time.Time
	if held := r.replicaOf(site); held != nil {
		complete = held.state().complete
	}
	return testimony{r.Clock.Since(r.Liveness.lastHeard(site)), r.Clock.Since(complete)}, nil
}

// inquiry asks all witnesses at once.
type inquiry struct {
	*Config
	site   string
	copied replicaState

	mu sync.Mutex
	siteloss.Evidence
}

func (r *receiver) inquire(ctx context.Context, site string, copied replicaState) siteloss.Evidence {
	q := &inquiry{Config: r.Config, site: site, copied: copied,
		Evidence: siteloss.Evidence{Began: r.Clock.Now(), Isolated: len(copied.Witnesses) > 0, Heartbeats: map[string]time.Time{}}}
	ctx, cancel := context.WithTimeout(ctx, siteloss.Timing(copied.Timeout).Inquiry())
	defer cancel()
	nodes := r.nodesAt(site)
	waits := []func(){
		fanout.Start(q.witnesses(), func(m gossip.Member) { q.askNode(ctx, m) }),
		fanout.Start(copied.SIP, func(address netip.AddrPort) { q.askSIP(ctx, address.String()) }),
		fanout.Start(nodes, func(m gossip.Member) { q.askSIP(ctx, m.Addresses.SIP) }),
		fanout.Start(nodes, func(m gossip.Member) { q.askDatabase(ctx, m) }),
	}
	for _, wait := range waits {
		wait()
	}
	q.heard(r.Liveness.lastHeard(site))
	q.Ended, q.Isolated = r.Clock.Now(), q.Isolated || r.Group.Status().Leader == ""
	return q.Evidence
}

// witnesses are the other nodes of this site, and a few of each third site.
func (q *inquiry) witnesses() []gossip.Member {
	list := slices.DeleteFunc(q.nodesAt(q.self().Site), func(m gossip.Member) bool { return m.Node == q.self().Node })
	asked := map[string]bool{q.site: true, q.self().Site: true}
	for _, m := range q.View.Members() {
		if !asked[m.Site] {
			asked[m.Site], list = true, append(list, q.witnessesAt(m.Site)...)
		}
	}
	return list
}

func (q *inquiry) heard(at time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if at.After(q.Alive) {
		q.Alive = at
	}
}

func (q *inquiry) askNode(ctx context.Context, m gossip.Member) {
	t, err := rpc.Ask[string, testimony](ctx, q.Client, q.View.Identity(m.Site, m.Node), methodWitness, q.site)
	if err != nil {
		return
	}
	q.heard(q.Began.Add(-t.Silence))
	q.mu.Lock()
	defer q.mu.Unlock()
	q.Isolated = q.Isolated && m.Site == q.self().Site
	q.Superseded = q.Superseded || t.CopyAge < q.Began.Sub(q.copied.complete)
}

func (q *inquiry) askSIP(ctx context.Context, address string) {
	if responded(q.Probe(ctx, signaling.NextHop{Target: "sip:" + address + ";transport=udp"})) {
		q.heard(q.Clock.Now())
		q.mu.Lock()
		defer q.mu.Unlock()
		q.Serving = true
	}
}

func responded(err error) bool {
	_, refused := errors.AsType[*signaling.StatusError](err)
	return err == nil || refused
}

func (q *inquiry) askDatabase(ctx context.Context, m gossip.Member) {
	if beat, err := q.Heartbeat(ctx, m.Node); err == nil {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.Heartbeats[m.Node] = beat
	}
}
