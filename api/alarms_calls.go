package api

import (
	"fmt"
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

// downAlarm says what has become of the calls of a node that does not answer.
func downAlarm(s v1.SiteDetail, n v1.NodeDetail) v1.Alarm {
	name := n.Node.Node
	alarm := v1.Alarm{Severe: true, Site: n.Site, Node: name, Since: n.Since,
		Do: "Check its machine and start it. If it is permanently gone: conclave nodes remove " + name}
	down := fmt.Sprintf("Node %s of site %s is down. ", name, n.Site)
	sum := failoverOf(s, name, func(_ v1.NodeDetail, f v1.Failover) bool { return f.Latest.After(n.Since.Add(-failoverLead)) })
	switch {
	case !slices.ContainsFunc(s.Members, func(m v1.NodeDetail) bool { return m.Alive && m.Problem == "" }):
		alarm.What = fmt.Sprintf("Node %s of site %s does not answer, nor does any other there. If only the network to the site is cut, "+
			"its calls go on; otherwise they are lost.", name, n.Site)
		alarm.Do = "Check the network to the site, and then its machines. If the node is permanently gone: conclave nodes remove " + name
	case s.Raft != nil && s.Raft.Leader == "":
		alarm.What = down + "Its calls cannot fail over while the site has no quorum."
	case sum == v1.Failover{}:
		alarm.What = down + "No calls have failed over from it."
	default:
		alarm.What = down + "Of its calls, " + outcomesOf(sum) + "."
	}
	return alarm
}

// failoverOf adds up what the nodes of a site report about the calls of one.
func failoverOf(s v1.SiteDetail, node string, counts func(v1.NodeDetail, v1.Failover) bool) (sum v1.Failover) {
	for _, m := range s.Members {
		for _, f := range m.Failovers {
			if f.Node != node || f.Moved+f.Kept+f.Lost+f.Pending == 0 || !counts(m, f) {
				continue
			}
			sum.Moved, sum.Kept, sum.Lost, sum.Pending = sum.Moved+f.Moved, sum.Kept+f.Kept, sum.Lost+f.Lost, sum.Pending+f.Pending
			if sum.Since.IsZero() || f.Since.Before(sum.Since) {
				sum.Since = f.Since
			}
		}
	}
	return sum
}

func outcomesOf(f v1.Failover) string {
	text := fmt.Sprintf("%d moved to other nodes", f.Moved)
	if f.Kept > 0 {
		text += fmt.Sprintf(", %d stayed", f.Kept)
	}
	if f.Pending > 0 {
		text += fmt.Sprintf(", %d not reached yet", f.Pending)
	}
	return text + fmt.Sprintf(", and %d lost", f.Lost)
}

// failoverAlarms report recently lost calls of nodes that are not down, calls that hold up a drain, and problems with service addresses.
func failoverAlarms(s v1.SiteDetail) (list []v1.Alarm) {
	const advice = "Phones behind a NAT need a service address or a second registration to survive their node: see docs/operator/outages.md."
	site := s.Site.Site
	recent := func(m v1.NodeDetail, f v1.Failover) bool { return m.Time.Sub(f.Latest) < v1.RecentWindow }
	var reported []string
	for _, m := range s.Members {
		name := m.Node.Node
		for _, f := range m.Failovers {
			down := slices.ContainsFunc(s.Members, func(o v1.NodeDetail) bool { return o.Node.Node == f.Node && !o.Alive })
			if sum := failoverOf(s, f.Node, recent); sum.Lost > 0 && !down && !slices.Contains(reported, f.Node) {
				reported = append(reported, f.Node)
				list = append(list, v1.Alarm{Site: site, Node: f.Node, Since: sum.Since, Do: advice,
					What: fmt.Sprintf("Node %s failed or stopped recently. Of its calls, %s.", f.Node, outcomesOf(sum))})
			}
		}
		if m.StuckCalls > 0 {
			list = append(list, v1.Alarm{Site: site, Node: name, Do: "Wait until they have ended, because a stop would end them. " + advice,
				What: fmt.Sprintf("Node %s is draining, and no other node can reach %d of its %d calls.", name, m.StuckCalls, m.Calls)})
		}
		for _, a := range m.ServiceAddresses {
			if a.Problem != "" {
				list = append(list, v1.Alarm{Severe: true, Site: site, Node: name, Do: "Check the node's log, and run conclave doctor there.",
					What: fmt.Sprintf("Service address %s does not work at node %s: %s.", a.Address, name, a.Problem)})
			}
		}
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
		What: "Clocks differ from the queried node's: " + strings.Join(offsets, ", ") + ". Of two changes to a phone's settings, the older may win."}}
}
