package alarms

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/losses"
)

// rewindsTimeout bounds the query, because alarms are needed most while the database is unavailable.
const rewindsTimeout = 2 * time.Second

// Rewinds raises and clears the alarms about lost commits.
type Rewinds struct {
	Store backend.Rewinds
	Now   func() time.Time
}

func (r Rewinds) Register(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/cluster/alarms/acknowledge", ID: "acknowledge-alarms", Tag: "Cluster",
		Summary: "Acknowledge that the database went back in time", Access: auth.Operator,
		Doc: "This alarm stays until it is acknowledged. All others clear with their cause."}, r.acknowledge)
}

func (r Rewinds) acknowledge(ctx context.Context, _ *rest.Empty) (*rest.Reply[v1.Settled], error) {
	n, err := r.Store.Acknowledge(ctx, r.Now())
	return &rest.Reply[v1.Settled]{Body: v1.Settled{Count: int(n)}}, err
}

// Read queries the database unless the nodes report it unavailable, which has its own alarm.
func (r Rewinds) Read(ctx context.Context, sites []v1.SiteDetail) []v1.Alarm {
	reached := slices.ContainsFunc(sites, func(s v1.SiteDetail) bool {
		return slices.ContainsFunc(s.Members, func(n v1.NodeDetail) bool { return n.Store == "ok" || n.StoreProblem == v1.StoreReplaying })
	})
	if !reached {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, rewindsTimeout)
	defer cancel()
	evidence, err := r.Store.Losses(ctx)
	if err != nil {
		return []v1.Alarm{{What: "The check for lost database commits failed.", Do: "Retry, or try another node. The error: " + err.Error()}}
	}
	var alarms []v1.Alarm
	for _, span := range evidence.Spans() {
		alarms = append(alarms, lostSpan(span, sites))
	}
	if nodes := withoutWatermarks(sites, evidence.Watermarks); len(nodes) > 0 {
		for i := range alarms {
			alarms[i].What += " Charges and top-ups at " + strings.Join(nodes, ", ") + " are lost too: they have no position to replay from."
		}
	}
	for _, gap := range evidence.Gaps {
		alarms = append(alarms, gapAlarm(gap))
	}
	return alarms
}

// HoldAlarm reports that an operator holds the replay.
func HoldAlarm(since time.Time, by string) v1.Alarm {
	return v1.Alarm{Since: since, Do: "Restore the backup, or: conclave journal release",
		What: fmt.Sprintf("The replay is held since %s, by %s. After a failover or a restore the database would not be used.",
			since.Format(losses.Layout), by)}
}

func gapAlarm(gap losses.Gap) v1.Alarm {
	return v1.Alarm{Severe: true, Code: v1.AlarmDatabaseWentBack, Since: gap.To, Lost: v1.TimeSpan{From: gap.From, To: gap.To},
		What: gap.Lost(),
		Do: "If a node still has its disk, start it. Otherwise repeat the payments and changes, above all those that revoked a token or " +
			"a password. Then: conclave cluster alarms --acknowledge"}
}

// withoutWatermarks are the nodes that use the database and have no watermark there.
func withoutWatermarks(sites []v1.SiteDetail, watermarks map[string][]time.Time) (nodes []string) {
	for _, s := range sites {
		for _, n := range s.Members {
			if _, has := watermarks[n.Node.Node]; !has && n.Store == "ok" && n.Ready == "ready" {
				nodes = append(nodes, n.Node.Node)
			}
		}
	}
	return nodes
}

func lostSpan(span losses.Span, sites []v1.SiteDetail) v1.Alarm {
	from, to := span.From.UTC().Truncate(time.Second), span.To.UTC().Add(time.Second-1).Truncate(time.Second)
	what := fmt.Sprintf("The database went back in time, and lost its commits from %s to %s.",
		from.Format(losses.Layout), to.Format(losses.Layout))
	a := v1.Alarm{Severe: true, Code: v1.AlarmDatabaseWentBack, Since: span.NoticedAt, Lost: v1.TimeSpan{From: from, To: to},
		What: strings.Join(slices.Concat([]string{what}, span.Pending(), span.Lost()), " "),
		Do:   "The nodes replay configuration changes, charges, payments and recordings; do not enter those again. "}
	if slices.ContainsFunc(span.Absent, func(n losses.Stranded) bool { return !isAlive(sites, n.Node) }) {
		a.Do = "Start the stopped nodes with their original disks. " + a.Do
	}
	if len(span.Lost()) > 0 {
		a.Do += "The losses named here are the exception: repeat those that you want. The audit trail has the dead letters' changes, " +
			"but none that were lost with a disk. "
	}
	a.Do += "Repeat changes that were made in SQL or through a node of an older release. Then: conclave cluster alarms --acknowledge"
	return a
}

func isAlive(sites []v1.SiteDetail, node string) bool {
	return slices.ContainsFunc(sites, func(s v1.SiteDetail) bool {
		return slices.ContainsFunc(s.Members, func(n v1.NodeDetail) bool { return n.Node.Node == node && n.Alive })
	})
}

// refusedAlarms explains why nodes refuse a reachable database.
func refusedAlarms(sites []v1.SiteDetail) []v1.Alarm {
	problems := map[string]*affected{v1.StoreSuperseded: {}, v1.StoreReadOnly: {}, v1.StoreOldSchema: {}, v1.StoreReplaying: {},
		v1.StoreHeld: {}}
	for _, s := range sites {
		for _, n := range s.Members {
			if nodes := problems[n.StoreProblem]; nodes != nil && n.Alive && n.Problem == "" {
				nodes.add(n, 1, n.ReadySince)
			}
		}
	}
	superseded, readOnly, replaying := problems[v1.StoreSuperseded], problems[v1.StoreReadOnly], problems[v1.StoreReplaying]
	return slices.Concat(
		superseded.alarm(true,
			fmt.Sprintf("The only writable database server reachable from %s is a former primary, and is not used.", superseded.names()),
			"Start the current primary, or wait for its restore. Only if it is permanently lost: "+
				"conclave adopt-database, which discards its changes."),
		readOnly.alarm(true, fmt.Sprintf("The database servers reachable from %s are read-only.", readOnly.names()),
			"If a cluster manager such as Patroni runs, wait: it promotes a replica by itself. "+
				"Otherwise check the primary and its firewall, and start it or promote a replica."),
		problems[v1.StoreOldSchema].alarm(true, "The database lacks tables, as after restoring a backup from before an upgrade.",
			"When the restore is complete, restart one node. It migrates the database."),
		problems[v1.StoreHeld].alarm(true, "The database is restored, and is not used while the replay is held.",
			"List the changes with conclave journal changes. Then: conclave journal release [--leave-out ID]"),
		replaying.alarm(false, fmt.Sprintf("Records that the database has lost are being replayed by %s.", replaying.names()),
			"Wait. Until then, calls continue as during a database outage."))
}
