package callfailover

import (
	"cmp"
	"context"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/server/component"
)

// maxListed stuck calls are named in a node's status.
const maxListed = 100

// Describe adds the node's failovers, service addresses and standby site to its status.
func (s *System) Describe(status *v1.NodeStatus) {
	calls, part := s.config.Calls, v1.Continuity{Standby: s.standbyStatus()}
	status.StuckCalls = calls.Handovers.Remaining().Stuck
	stuck := calls.Handovers.Stuck()
	for _, id := range stuck[:min(len(stuck), maxListed)] {
		part.StuckCalls = append(part.StuckCalls, string(id))
	}
	calls.Outcomes.Review(calls.Replication.Run)
	for _, i := range calls.Outcomes.Incidents() {
		part.Failovers = append(part.Failovers, v1.Failover{Node: i.Node, Moved: int(i.Moved), Kept: int(i.Kept), Lost: int(i.Lost),
			Revived: i.Revived, Pending: i.Pending, Since: i.Since.UTC(), Latest: i.Latest.UTC()})
	}
	for _, state := range s.keeper.States() {
		if state.Served {
			state.Problem = cmp.Or(state.Problem, s.hook.Problem(state.Addresses...))
		} else if state.Home != calls.Place.Node && state.Problem == "" {
			continue
		}
		for _, a := range state.Addresses {
			part.ServiceAddresses = append(part.ServiceAddresses,
				v1.ServiceAddress{Address: a.Addr.String(), Home: state.Home, Served: state.Served, Problem: state.Problem})
		}
	}
	if len(part.Failovers)+len(part.ServiceAddresses)+len(part.StuckCalls) > 0 || part.Standby != nil {
		status.Continuity = &part
	}
}

// reportTimeout bounds the wait of a stopping node for another one.
const reportTimeout = 2 * time.Second

// ReportStop waits until ctx is done, which must be after the calls have ended. Then it leaves their count to another node.
func (s *System) ReportStop(ctx context.Context) error {
	<-ctx.Done()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), reportTimeout)
	defer cancel()
	if ended := s.config.Calls.Handovers.Ended(); ended > 0 && !s.reportLosses(ctx, ended) {
		s.config.Logger.Warn("no other node counts the calls that this stop has ended", "calls", ended)
	}
	return nil
}

// Metrics registers the figures.
func (s *System) Metrics(gauge, counter component.Metric) {
	outcomes := &s.config.Calls.Outcomes
	counter("failover_calls_moved_total", "Calls of other nodes that continue here after a failover or a handover.",
		func() float64 { return float64(outcomes.Totals().Moved) })
	counter("failover_calls_kept_total", "Calls that stay here after a stall, a partition or a handover, because no other node reached them.",
		func() float64 { return float64(outcomes.Totals().Kept) })
	counter("failover_calls_lost_total", "Calls that ended because their node failed or stopped, and no other node reached them.",
		func() float64 { return float64(outcomes.Totals().Lost) })
	gauge("stuck_calls", "Calls of a draining or stopping node that no other node can reach, so that a stop would end them.",
		func() float64 { return float64(s.config.Calls.Handovers.Remaining().Stuck) })
	gauge("service_addresses", "Service addresses that this node serves, its own and those of other nodes.", s.servedAddresses)
	gauge("standby_lag_seconds", "Age of the standby site's copy of this site: +Inf without a usable one, 0 without a standby site.", s.standbyLag)

	counter("calls_taken_over_total", "The same as conclave_failover_calls_moved_total.",
		func() float64 { return float64(outcomes.Totals().Moved) })
	counter("calls_not_taken_over_total", "Failed failovers: calls of dead nodes whose callers could not be reached.",
		func() float64 { return float64(outcomes.Totals().Unreached) })
	counter("calls_given_total", "Calls that this node has handed over to another.",
		func() float64 { return float64(outcomes.Totals().Given) })
	counter("calls_lost_total", "Calls that failed over to another node because it considered this one dead.",
		func() float64 { return float64(outcomes.Totals().Taken) })
	gauge("calls_kept", "Calls of this node whose state is replicated for failover.",
		func() float64 { return float64(s.config.Cluster.Custody().Own()) })
}

func (s *System) servedAddresses() (n float64) {
	for _, state := range s.keeper.States() {
		if state.Served {
			n += float64(len(state.Addresses))
		}
	}
	return n
}
