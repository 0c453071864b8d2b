package alarms

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

const (
	// maxClockOffset is far above the error of NTP, and below the time between two changes that a person makes.
	maxClockOffset = 2 * time.Second
	// failoverLead is how long before gossip's verdict the calls of a node may have moved, as in a stop.
	failoverLead = time.Minute
)

// downAlarm reports an unresponsive node and the outcome of its calls.
func downAlarm(s v1.SiteDetail, n v1.NodeDetail) v1.Alarm {
	name := n.Node.Node
	alarm := v1.Alarm{Severe: true, Site: n.Site, Node: name, Since: n.Since,
		Do: "Check its machine and start it. If it is permanently gone: conclave nodes remove " + name}
	down := fmt.Sprintf("Node %s of site %s is down. ", name, n.Site)
	sum := failoverOf(s, name, func(_ v1.NodeDetail, f v1.Failover) bool { return f.Latest.After(n.Since.Add(-failoverLead)) })
	switch {
	case !slices.ContainsFunc(s.Members, func(m v1.NodeDetail) bool { return m.Alive && m.Problem == "" }):
		alarm.What = fmt.Sprintf("Node %s of site %s does not answer, nor does any other there. If only the network to the site is cut, "+
			"its calls go on; otherwise they are lost, unless a standby site takes them over.", name, n.Site)
		alarm.Do = "Check the network to the site, and then its machines. If the node is permanently gone: conclave nodes remove " + name
	case s.Raft != nil && s.Raft.Leader == "":
		alarm.What = down + "Its calls cannot fail over while the site has no quorum."
	case sum == v1.Failover{}:
		alarm.What = down + "No calls have failed over from it."
	default:
		alarm.What = down + "Its call legs " + outcomesOf(sum) + "."
	}
	return alarm
}

// failoverOf adds up what the nodes of a site report about the calls of one.
func failoverOf(s v1.SiteDetail, node string, counts func(v1.NodeDetail, v1.Failover) bool) (sum v1.Failover) {
	for _, m := range s.Members {
		for _, f := range m.Failovers() {
			if f.Node != node || f.Moved+f.Kept+f.Lost+f.Pending == 0 || !counts(m, f) {
				continue
			}
			sum.Moved, sum.Kept, sum.Lost, sum.Pending = sum.Moved+f.Moved, sum.Kept+f.Kept, sum.Lost+f.Lost, sum.Pending+f.Pending
			sum.Revived += f.Revived
			if sum.Since.IsZero() || f.Since.Before(sum.Since) {
				sum.Since = f.Since
			}
		}
	}
	sum.Lost = max(sum.Lost-sum.Revived, 0)
	return sum
}

func outcomesOf(f v1.Failover) string {
	text := fmt.Sprintf("moved to other nodes: %d", f.Moved)
	if f.Kept > 0 {
		text += fmt.Sprintf(", stayed: %d", f.Kept)
	}
	if f.Pending > 0 {
		text += fmt.Sprintf(", not reached yet: %d", f.Pending)
	}
	return text + fmt.Sprintf(", lost: %d", f.Lost)
}

// failoverAlarms report recently lost calls of nodes that are not down, calls that hold up a drain, and problems with service addresses.
func failoverAlarms(s v1.SiteDetail) (list []v1.Alarm) {
	const advice = "docs/operator/outages.md says which endpoints survive their node, and what the others need."
	site := s.Site.Site
	recent := func(m v1.NodeDetail, f v1.Failover) bool { return m.Time.Sub(f.Latest) < v1.RecentWindow }
	var reported []string
	for _, m := range s.Members {
		name := m.Node.Node
		for _, f := range m.Failovers() {
			down := slices.ContainsFunc(s.Members, func(o v1.NodeDetail) bool { return o.Node.Node == f.Node && !o.Alive })
			if sum := failoverOf(s, f.Node, recent); sum.Lost > 0 && !down && !slices.Contains(reported, f.Node) {
				reported = append(reported, f.Node)
				event := fmt.Sprintf("Node %s failed or stopped recently.", f.Node)
				if !slices.ContainsFunc(s.Members, func(o v1.NodeDetail) bool { return o.Node.Node == f.Node }) {
					event = fmt.Sprintf("Site %s has taken over from node %s.", site, f.Node)
				}
				list = append(list, v1.Alarm{Site: site, Node: f.Node, Since: sum.Since, Do: advice,
					What: event + " Its call legs " + outcomesOf(sum) + "."})
			}
		}
		if m.StuckCalls > 0 {
			list = append(list, v1.Alarm{Site: site, Node: name, Do: "Wait until they have ended, because a stop may end them. " + advice,
				What: fmt.Sprintf("Node %s is draining, and no other node can reach %d of its %d calls.", name, m.StuckCalls, m.Calls)})
		}
	}
	return slices.Concat(list, addressAlarms(s), siteStandbyAlarms(s))
}

// addressAlarms report service addresses that fail, or that no node serves.
func addressAlarms(s v1.SiteDetail) (list []v1.Alarm) {
	site, served := s.Site.Site, map[string]bool{}
	var unserved []string
	for _, m := range s.Members {
		for _, a := range m.ServiceAddresses() {
			served[a.Address] = served[a.Address] || a.Served || a.Problem != ""
			if a.Problem != "" {
				list = append(list, v1.Alarm{Severe: true, Site: site, Node: m.Node.Node, Do: "Check the node's log, and run conclave doctor there.",
					What: fmt.Sprintf("Service address %s does not work at node %s: %s.", a.Address, m.Node.Node, a.Problem)})
			}
		}
	}
	for _, address := range slices.Sorted(maps.Keys(served)) {
		if standby := s.Standby(); !served[address] && (standby == nil || !slices.Contains(standby.ServiceAddresses, address)) {
			unserved = append(unserved, address)
		}
	}
	switch {
	case len(unserved) > 0:
		list = append(list, v1.Alarm{Severe: true, Site: site,
			Do:   "It needs the site's quorum, and all nodes upgraded. A failover takes seconds.",
			What: "No node serves the service address " + strings.Join(unserved, ", ") + ", so its callers hear nothing."})
	case len(served) > 0 && len(s.Members) == 2:
		list = append(list, v1.Alarm{Site: site, Do: "Add a third node, or remove the setting service-address.",
			What: fmt.Sprintf("Site %s has service addresses and only two nodes. If the one that votes fails, all of them stop working.", site)})
	}
	return list
}

// clockAlarms report nodes whose clocks differ from the queried node's.
func clockAlarms(sites []v1.SiteDetail) []v1.Alarm {
	var offsets []string
	for _, s := range sites {
		for _, n := range s.Members {
			if offset := time.Duration(n.ClockOffsetSeconds * float64(time.Second)); offset.Abs() >= maxClockOffset {
				offsets = append(offsets, fmt.Sprintf("%s by %+.0f s", n.Node.Node, offset.Seconds()))
			}
		}
	}
	if len(offsets) == 0 {
		return nil
	}
	return []v1.Alarm{{Do: "Run NTP on all nodes, including the queried one.",
		What: "Clocks differ from the queried node's: " + strings.Join(offsets, ", ") +
			". Of two changes to a phone's settings, the older may win."}}
}
