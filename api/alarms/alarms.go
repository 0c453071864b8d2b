package alarms

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

const (
	// nearlyFull is the percentage of seats in use at which a site needs more.
	nearlyFull = 90
	// longWaiting is the tolerated journal backlog while the database is available.
	longWaiting = 10_000
	// oldCopy is the age at which a local replica could cause wrong decisions about calls.
	oldCopy = 5 * time.Minute
)

// alarms say in plain words what is wrong in the cluster, and what to do. It is pure.
type alarms struct{ list []v1.Alarm }

// Of returns the alarms that the state of the sites and their nodes raises, together with others.
func Of(list []v1.SiteDetail, others ...v1.Alarm) []v1.Alarm {
	a := alarms{list: append([]v1.Alarm{}, others...)}
	for _, s := range list {
		a.site(s)
		for _, n := range s.Members {
			if n.Problem == "" || !n.Alive || s.Verdict != "down" { // else the link is to blame
				a.node(s, n)
			}
		}
		a.links(s)
		a.list = append(a.list, failoverAlarms(s)...)
	}
	a.database(list)
	a.encryption(list)
	a.list = append(a.list, overloadAlarms(list)...)
	a.list = append(a.list, refusedAlarms(list)...)
	a.list = append(a.list, carrierAlarms(list)...)
	a.list = append(a.list, answerRatioAlarms(list)...)
	a.list = append(a.list, pushAlarms(list)...)
	a.list = append(a.list, clockAlarms(list)...)
	slices.SortStableFunc(a.list, func(x, y v1.Alarm) int {
		if x.Severe != y.Severe {
			return map[bool]int{true: -1, false: 1}[x.Severe]
		}
		return cmp.Compare(x.Since.UnixMicro(), y.Since.UnixMicro())
	})
	return a.list
}

func (a *alarms) add(severe bool, site, node string, since time.Time, what, do string) {
	a.list = append(a.list, v1.Alarm{Severe: severe, Site: site, Node: node, Since: since, What: what, Do: do})
}

func (a *alarms) site(s v1.SiteDetail) {
	name := s.Site.Site
	if s.Mode == "up" || s.Mode == "down" {
		a.add(s.Mode == "down", name, "", s.Since, fmt.Sprintf("An operator has forced site %s %s, overriding the probes.", name, s.Mode),
			"To undo this: conclave sites auto "+name)
	}
	if s.Raft != nil && s.Raft.Leader == "" {
		a.leaderless(name, s.Raft.Voters)
	}
	seats, capacity := 0, 0
	for _, n := range s.Members {
		if n.Alive && !n.Draining {
			seats, capacity = seats+n.Participants, capacity+n.Capacity
		}
	}
	if capacity > 0 && seats*100 >= capacity*nearlyFull {
		a.add(false, name, "", time.Time{}, fmt.Sprintf("Site %s is nearly full: %d of %d seats are in use.", name, seats, capacity),
			"Add a node, or return a draining one to service.")
	}
}

// leaderless reports a site without a Raft leader. Without voters, its Raft group was never founded.
func (a *alarms) leaderless(site string, voters []string) {
	cause, fix := "a majority of its voters is missing", "Start the missing voters among "+strings.Join(voters, ", ")+". "+
		"If they run, a majority may have lost their disks: see docs/operator/operations.md."
	if len(voters) == 0 {
		cause = "its founders have not all connected"
		fix = "Start all nodes listed in founders, with the same list on each, and open the cluster ports between them. " +
			"Run conclave doctor on a node to check its side."
	}
	const effect = "Callers on different nodes may end up in separate conferences, and calls do not fail over."
	a.add(true, site, "", time.Time{}, fmt.Sprintf("Site %s has no Raft leader: %s. %s", site, cause, effect), fix)
}

func (a *alarms) node(s v1.SiteDetail, n v1.NodeDetail) {
	site, name := n.Site, n.Node.Node
	switch {
	case n.Revoked:
		return
	case n.Outdated:
		a.add(true, site, name, n.Since,
			fmt.Sprintf("Node %s of site %s runs a release that is too old for the cluster. Its callers are cut off from the others.", name, site),
			"Stop it, and start it with the release of the other nodes.")
		return
	case !n.Alive:
		a.list = append(a.list, downAlarm(s, n))
		return
	case n.Problem != "":
		a.add(false, site, name, time.Time{}, fmt.Sprintf("Node %s is alive but does not report its status.", name),
			"Check its log. The RPC error: "+n.Problem)
		return
	}
	switch n.Ready {
	case "overloaded":
		a.add(true, site, name, n.ReadySince, fmt.Sprintf("Node %s is overloaded and rejects new calls to protect audio quality.", name),
			"Add nodes, or give this one more CPUs.")
	case "journal full":
		a.add(true, site, name, n.ReadySince, fmt.Sprintf("Node %s rejects new calls because its journal is full.", name),
			"Free disk space on it, and check its connection to the database.")
	}
	a.recordings(n)
	if problem := n.RecognizerProblem; problem != "" {
		a.add(false, site, name, time.Time{}, fmt.Sprintf("Speech recognition fails at node %s: %s.", name, problem),
			"Check the recognizer, and the node's settings recognizer and recognizer-fallback.")
	}
	if lost := n.LostRevocations; lost != "" {
		a.add(true, site, name, time.Time{}, fmt.Sprintf("Node %s enforces changes that the database has lost: %s.", name, lost),
			"They return when the node that made them has replayed its journal. If that is lost, repeat them within a day. "+
				"To undo one, repeat it first, and wait until this alarm omits it.")
	}
	if n.DeadLetters > 0 {
		a.add(false, site, name, time.Time{},
			fmt.Sprintf("The database has permanently rejected %d journal records of node %s.", n.DeadLetters, name),
			"Run conclave journal show against this node to see the reasons, then requeue or discard the records.")
	}
	if n.Store != "away" && n.JournalRecords > longWaiting && !journalBehind(n.NodeStatus) {
		a.add(false, site, name, time.Time{}, fmt.Sprintf("%d journal records of node %s are queued although the database is available.",
			n.JournalRecords, name), "Check the node's log and the database's load.")
	}
	if age := time.Duration(n.CopyAgeSeconds) * time.Second; n.Store != "away" && age > oldCopy {
		a.add(false, site, name, time.Time{}, fmt.Sprintf("The database replica of node %s is %s old.", name, age),
			"Check the node's log. During a database outage it would authorize calls from this replica.")
	}
}

// links raises one alarm for each site that cannot reach this one, however many nodes report it.
func (a *alarms) links(s v1.SiteDetail) {
	down := map[string]v1.SiteView{}
	for _, v := range s.Views {
		if have, known := down[v.From.Site]; v.Verdict == "down" && v.Mode == "auto" && (!known || v.Since.Before(have.Since)) {
			down[v.From.Site] = v
		}
	}
	for _, v := range down {
		a.add(true, s.Site.Site, "", v.Since,
			fmt.Sprintf("Site %s cannot reach site %s. Their callers are in separate conferences, and calls between them are silent.",
				v.From.Site, s.Site.Site),
			"Check the network between them. If it is back within 30 s, all callers are together again; otherwise only new ones are.")
	}
}

// database raises one alarm for all nodes that cannot reach the database.
func (a *alarms) database(list []v1.SiteDetail) {
	var names []string
	var since time.Time
	all := 0
	for _, s := range list {
		for _, n := range s.Members {
			if !n.Alive || n.Problem != "" {
				continue
			}
			all++
			if n.Store != "away" || n.StoreProblem != "" {
				continue
			}
			names = append(names, n.Node.Node)
			if at := n.ReadySince; n.Ready == "store away" && (since.IsZero() || at.Before(since)) {
				since = at
			}
		}
	}
	if len(names) == 0 {
		return
	}
	who := "Nodes " + strings.Join(names, ", ") + " cannot reach the database."
	switch len(names) {
	case all:
		who = "The database is unavailable."
	case 1:
		who = "Node " + names[0] + " cannot reach the database."
	}
	a.add(true, "", "", since, who+" Calls continue from the nodes' replicas, within each account's offline credit.",
		"Check the database and the network to it. The nodes queue their records on disk meanwhile.")
}
