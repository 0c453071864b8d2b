package api

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// Rewinds are the spans of time whose commits the database has lost.
type Rewinds interface {
	// Rewinds lists those that are not acknowledged, by their beginning, and the times of each node's checkpoints, one for each disk.
	Rewinds(ctx context.Context) ([]store.Rewind, map[string][]time.Time, error)
	Acknowledge(ctx context.Context, at time.Time) (int64, error)
}

// rewindsTime bounds the wait for the database: alarms are needed most while that is away.
const rewindsTime = 2 * time.Second

// rewindAlarms raises the alarms about lost commits, and takes them back.
type rewindAlarms struct {
	store Rewinds
	now   func() time.Time
}

func (r rewindAlarms) register(s *server) {
	register(s, endpoint{method: http.MethodPost, path: "/cluster/alarms/acknowledge", id: "acknowledge-alarms", tag: "Cluster",
		summary: "Acknowledge that the database went back in time", access: auth.Operator,
		doc: "This alarm stays until it is acknowledged. All others clear with their cause."}, r.acknowledge)
}

func (r rewindAlarms) acknowledge(ctx context.Context, _ *empty) (*reply[v1.Settled], error) {
	n, err := r.store.Acknowledge(ctx, r.now())
	return &reply[v1.Settled]{v1.Settled{Count: int(n)}}, err
}

// read asks the database unless the nodes say that it is away, which is an alarm of its own.
func (r rewindAlarms) read(ctx context.Context, sites []v1.SiteDetail) []v1.Alarm {
	reached := slices.ContainsFunc(sites, func(s v1.SiteDetail) bool {
		return slices.ContainsFunc(s.Members, func(n v1.NodeDetail) bool { return n.Store == "ok" || n.StoreProblem == v1.StoreReplaying })
	})
	if !reached {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, rewindsTime)
	defer cancel()
	list, checkpoints, err := r.store.Rewinds(ctx)
	if err != nil {
		return []v1.Alarm{{What: "The check for lost database commits failed.", Do: "Retry, or try another node. The error: " + err.Error()}}
	}
	alarms := lostSpans(list, checkpoints)
	if nodes := withoutCheckpoints(sites, checkpoints); len(nodes) > 0 {
		for i := range alarms {
			alarms[i].What += " Charges and top-ups at " + strings.Join(nodes, ", ") + " are lost too: they have no checkpoint to replay from."
		}
	}
	return alarms
}

// withoutCheckpoints are the nodes that use the database and have no checkpoint there.
func withoutCheckpoints(sites []v1.SiteDetail, checkpoints map[string][]time.Time) (nodes []string) {
	for _, s := range sites {
		for _, n := range s.Members {
			if _, has := checkpoints[n.Node.Node]; !has && n.Store == "ok" && n.Ready == "ready" {
				nodes = append(nodes, n.Node.Node)
			}
		}
	}
	return nodes
}

// lostSpans has one alarm for the rewinds that overlap: each node reports the same event.
func lostSpans(list []store.Rewind, checkpoints map[string][]time.Time) (alarms []v1.Alarm) {
	for len(list) > 0 {
		span := list[0]
		var incomplete, missing, replaced []string
		for ; len(list) > 0 && !list[0].From.After(span.To); list = list[1:] {
			if w := list[0]; w.Incomplete {
				incomplete = append(incomplete, w.Journal.Node)
			}
			span.To = slices.MaxFunc([]time.Time{span.To, list[0].To}, time.Time.Compare)
			span.NoticedAt = slices.MinFunc([]time.Time{span.NoticedAt, list[0].NoticedAt}, time.Time.Compare)
		}
		for _, node := range slices.Sorted(maps.Keys(checkpoints)) {
			times := checkpoints[node]
			switch {
			case !slices.ContainsFunc(times, span.Strands):
			case !span.Strands(times[len(times)-1]): // a later journal is up to date
				replaced = append(replaced, node)
			default:
				missing = append(missing, node)
			}
		}
		alarms = append(alarms, lostSpan(span, incomplete, missing, replaced))
	}
	return alarms
}

func lostSpan(span store.Rewind, incomplete, missing, replaced []string) v1.Alarm {
	const layout = time.DateTime + " UTC"
	from, to := span.From.UTC().Truncate(time.Second), span.To.UTC().Add(time.Second-1).Truncate(time.Second)
	a := v1.Alarm{Severe: true, Code: v1.AlarmDatabaseWentBack, Since: span.NoticedAt, Lost: v1.TimeSpan{From: from, To: to},
		What: fmt.Sprintf("The database went back in time: changes from %s to %s may be lost.", from.Format(layout), to.Format(layout)),
		Do: "The nodes replay new accounts, charges, top-ups, refunds, adjustments and recordings; do not enter those again. " +
			"Repeat other changes, such as new rooms, blocks and revoked tokens. Then: conclave cluster alarms --acknowledge"}
	if len(missing) > 0 {
		a.What += " The records of " + strings.Join(missing, ", ") + " are not replayed yet, and exports of new xDRs wait for them."
		a.Do = "Start the stopped nodes with their original disks. " + a.Do
	}
	if nodes := strings.Join(replaced, ", "); nodes != "" {
		a.What += " The charges and payments of " + nodes + " in that period are lost with a disk."
		a.Do = "Enter the payments again that were made at " + nodes + " and that the ledger lacks. For the other nodes: " + a.Do
	}
	if len(incomplete) > 0 {
		a.What += " Charges are lost too: the journal of " + strings.Join(incomplete, ", ") + " does not cover the whole period."
	}
	return a
}

// refusedAlarms say why nodes do without a database that answers.
func refusedAlarms(sites []v1.SiteDetail) []v1.Alarm {
	problems := map[string]*affected{v1.StoreSuperseded: {}, v1.StoreReadOnly: {}, v1.StoreOldSchema: {}, v1.StoreReplaying: {}}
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
			"Start the primary, or promote a replica."),
		problems[v1.StoreOldSchema].alarm(true, "The database lacks tables, as after restoring a backup from before an upgrade.",
			"When the restore is complete, restart one node. It migrates the database."),
		replaying.alarm(false, fmt.Sprintf("Records that the database has lost are being replayed by %s.", replaying.names()),
			"Wait. Until then, calls continue as during a database outage."))
}
