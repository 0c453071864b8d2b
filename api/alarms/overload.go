package alarms

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

// deploy/prometheus/alerts.yml has the same thresholds.
const (
	// behindAfter is well above the 1 to 2 s of records that a healthy journal holds at a round trip of 300 ms.
	behindAfter = 15 * time.Second
	// repeatedly is how many timeouts or failed deliveries are more than a hiccup.
	repeatedly = 3
)

// overloadAlarms report nodes that cannot keep up with new calls, and a database that is too slow without being down. Each symptom
// gives one alarm that names all affected nodes.
func overloadAlarms(sites []v1.SiteDetail) (list []v1.Alarm) {
	var timeouts, failures, behind, holding, drew, refusing affected
	var lag time.Duration
	for _, s := range sites {
		for _, n := range s.Members {
			if !n.Alive || n.Revoked || n.Problem != "" {
				continue
			}
			if keepsTimingOut(n.NodeStatus) {
				timeouts.add(n, n.StoreTimeouts.Count, n.StoreTimeouts.Since)
			}
			if !inOutage(n.NodeStatus) && n.JournalFailures.Count >= repeatedly {
				failures.add(n, n.JournalFailures.Count, n.JournalFailures.Since)
			}
			if journalBehind(n.NodeStatus) {
				behind.add(n, int(n.JournalRecords), n.JournalOldest)
				lag = max(lag, journalLag(n.NodeStatus))
			}
			if n.OverloadRefusals.Count > 0 {
				refusing.add(n, n.OverloadRefusals.Count, n.OverloadRefusals.Since)
			}
			if n.OfflineCreditStays > 0 {
				holding.add(n, n.OfflineCreditStays, n.OfflineStays.Since)
			} else if n.OfflineStays.Count > 0 {
				drew.add(n, n.OfflineStays.Count, n.OfflineStays.Since)
			}
		}
	}
	recently := fmt.Sprintf("in the last %.0f minutes", v1.RecentWindow.Minutes())
	return slices.Concat(
		refusing.alarm(true,
			fmt.Sprintf("Call setup was overloaded at %s: %s refused with 503 %s.", refusing.names(), refusing.counted("call"), recently),
			"Carriers should try another node after a 503. Spread the calls over more nodes, or give these more processors."),
		timeouts.alarm(true,
			fmt.Sprintf("The database keeps timing out for %s: %d times %s.", timeouts.names(), timeouts.total, recently),
			"Queries fail or exceed --store-timeout; the node's log has the errors. Check the database's load and the round trip to it."),
		failures.alarm(false,
			fmt.Sprintf("Journal deliveries keep failing at %s: %d attempts so far.", failures.names(), failures.total),
			"No record is lost. Look for lock conflicts and slow statements in the database, or for another node that is cut off from it. "+
				"The node logs the errors at --log-level debug."),
		behind.alarm(false,
			fmt.Sprintf("The journal is %s behind at %s, with %s waiting.", lag.Round(time.Second), behind.names(), behind.counted("record")),
			"Usage records and balances are late. After an outage this clears by itself. "+
				"Otherwise check the database's load and locks, and the round trip to it."),
		holding.alarm(true,
			fmt.Sprintf("Offline credit is in use at %s for %s that the database did not authorize in time.", holding.names(),
				holding.counted("stay")),
			"Calls are rejected once an account's offline credit is used up. Check the database and the network to it."),
		drew.alarm(false,
			fmt.Sprintf("Offline credit was used at %s for %s %s.", drew.names(), drew.counted("stay"), recently),
			"Database queries timed out. If there was no outage, check its load and the round trip to it."),
	)
}

func keepsTimingOut(s v1.NodeStatus) bool { return s.StoreTimeouts.Count >= repeatedly }

// inOutage is true for a plain outage, which has its own alarm and explains a waiting journal. It is false for a
// database that comes and goes, so that the journal alarms do not flicker with it.
func inOutage(s v1.NodeStatus) bool { return s.Store == "away" && !keepsTimingOut(s) }

func journalLag(s v1.NodeStatus) time.Duration {
	return time.Duration(s.JournalLagSeconds * float64(time.Second))
}

func journalBehind(s v1.NodeStatus) bool { return !inOutage(s) && journalLag(s) > behindAfter }

// affected collects the nodes that show one symptom.
type affected struct {
	nodes []v1.Place
	total int
	since time.Time // the earliest that is known
}

func (a *affected) add(n v1.NodeDetail, count int, since time.Time) {
	a.nodes = append(a.nodes, v1.Place{Site: n.Site, Node: n.Node.Node})
	a.total += count
	if !since.IsZero() && (a.since.IsZero() || since.Before(a.since)) {
		a.since = since
	}
}

// names is "node m1" or "nodes m1, m2".
func (a *affected) names() string {
	var names []string
	for _, n := range a.nodes {
		names = append(names, n.Node)
	}
	if len(names) == 1 {
		return "node " + names[0]
	}
	return "nodes " + strings.Join(names, ", ")
}

// counted is the total with its noun: "1 stay", "2 stays".
func (a *affected) counted(noun string) string {
	if a.total == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", a.total, noun)
}

// alarm returns one alarm, or none if no node is affected. Site and Node are set if there is only one of them.
func (a *affected) alarm(severe bool, what, do string) []v1.Alarm {
	if len(a.nodes) == 0 {
		return nil
	}
	alarm := v1.Alarm{Severe: severe, Since: a.since, What: what, Do: do}
	first := a.nodes[0]
	if !slices.ContainsFunc(a.nodes, func(p v1.Place) bool { return p.Site != first.Site }) {
		alarm.Site = first.Site
	}
	if len(a.nodes) == 1 {
		alarm.Node = first.Node
	}
	return []v1.Alarm{alarm}
}
