package sqlstore

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

const runColumns = "node, incarnation, site, started_at, heartbeat_at, stopped_at, heartbeat_steady, protocol_level"

func (s *Store) StartRun(ctx context.Context, r store.NodeRun) error {
	if err := r.Validate(); err != nil {
		return fmt.Errorf("record the start of a node: %w", err)
	}
	return s.transact(ctx, "record the start of node "+r.Node, func(q tx) error {
		_, err := insert(ctx, q, "node_run", runColumns, "ON CONFLICT (node, incarnation) DO NOTHING",
			r.Node, r.Incarnation, r.Site, micros(r.StartedAt), micros(r.StartedAt), 0, r.Steady.Microseconds(), int64(r.Level))
		return err
	})
}

func (s *Store) Heartbeat(ctx context.Context, node string, incarnation int64, at time.Time) error {
	return s.Deliver(ctx, store.Batch{Beats: []store.NodeRun{{Place: store.Place{Node: node}, Incarnation: incarnation, HeartbeatAt: at}}})
}

// heartbeats are the latest of a batch for each run.
type heartbeats struct {
	latest  map[runID]store.NodeRun
	started map[runID]bool
}

type runID struct {
	node        string
	incarnation int64
}

func readRuns(p *pipeline, beats []store.NodeRun) heartbeats {
	h := heartbeats{map[runID]store.NodeRun{}, map[runID]bool{}}
	for _, b := range beats {
		run := runID{b.Node, b.Incarnation}
		if known, ok := h.latest[run]; ok {
			b.Steady = max(b.Steady, known.Steady)
			if known.HeartbeatAt.After(b.HeartbeatAt) {
				b.HeartbeatAt = known.HeartbeatAt
			}
		}
		h.latest[run] = b
	}
	for run := range h.latest { // of one node, as a rule
		p.query(func(scanner) error { h.started[run] = true; return nil },
			"SELECT 1 FROM node_run WHERE node = $1 AND incarnation = $2", run.node, run.incarnation)
	}
	return h
}

// write moves the heartbeats forward. The monotonic time may advance without the wall time, because the clock
// may have been set back.
func (h heartbeats) write(p *pipeline) error {
	for run, b := range h.latest {
		if !h.started[run] {
			return fmt.Errorf("run %d of node %s: %w", run.incarnation, run.node, store.ErrNotFound)
		}
		p.exec(`UPDATE node_run SET heartbeat_at = CASE WHEN heartbeat_at < $3 THEN $3 ELSE heartbeat_at END,
			heartbeat_steady = CASE WHEN heartbeat_steady < $4 THEN $4 ELSE heartbeat_steady END
			WHERE node = $1 AND incarnation = $2`, run.node, run.incarnation, micros(b.HeartbeatAt), b.Steady.Microseconds())
	}
	return nil
}

func (s *Store) LastRun(ctx context.Context, node string) (store.NodeRun, error) {
	return find(ctx, s, "last run of node "+node, scanRun,
		"SELECT "+runColumns+" FROM node_run WHERE node = $1 ORDER BY incarnation DESC LIMIT 1", node)
}

func (s *Store) LastRunsBelow(ctx context.Context, level uint64) ([]store.NodeRun, error) {
	return all(ctx, s, "nodes of older releases", scanRun, "SELECT "+runColumns+` FROM node_run WHERE protocol_level < $1 AND lost_at = 0
		AND (node, incarnation) IN (SELECT node, MAX(incarnation) FROM node_run GROUP BY node) ORDER BY node`, int64(level))
}

// NodeRun returns one run of a node.
func (s *Store) NodeRun(ctx context.Context, node string, incarnation int64) (store.NodeRun, error) {
	return find(ctx, s, "run of node "+node, scanRun,
		"SELECT "+runColumns+" FROM node_run WHERE node = $1 AND incarnation = $2", node, incarnation)
}

func scanRun(r scanner) (run store.NodeRun, err error) {
	err = r.Scan(&run.Node, &run.Incarnation, &run.Site, instant{&run.StartedAt}, instant{&run.HeartbeatAt}, instant{&run.StoppedAt},
		span{&run.Steady, time.Microsecond}, &run.Level)
	return run, err
}

// RunningNodes returns the nodes with a run that has neither stopped nor fallen silent.
func (s *Store) RunningNodes(ctx context.Context) ([]string, error) {
	return all(ctx, s, "running nodes", scanValue[string],
		`SELECT DISTINCT node FROM node_run WHERE stopped_at = 0 AND heartbeat_at >= $1`,
		micros(fault.Clock().Now().Add(-silentFor)))
}

func (s *Store) StopRun(ctx context.Context, node string, incarnation int64, at time.Time) error {
	return s.transact(ctx, "record the end of node "+node, func(q tx) error {
		return advanceRun(ctx, q, node, incarnation, "UPDATE node_run SET stopped_at = $3 WHERE node = $1 AND incarnation = $2 AND stopped_at = 0", micros(at))
	})
}

// LoseRun records that an operator has declared the node of a run lost.
func (s *Store) LoseRun(ctx context.Context, node string, incarnation int64, at time.Time) error {
	return s.transact(ctx, "record the loss of node "+node, func(q tx) error {
		return advanceRun(ctx, q, node, incarnation, "UPDATE node_run SET lost_at = $3 WHERE node = $1 AND incarnation = $2", micros(at))
	})
}

// advanceRun changes a run where the condition of update holds; that it does not is no
// error, but a run that was never started is.
func advanceRun(ctx context.Context, q querier, node string, incarnation int64, update string, to ...any) error {
	n, err := affected(q.ExecContext(ctx, update, append([]any{node, incarnation}, to...)...))
	if err != nil || n > 0 {
		return err
	}
	n, err = count(ctx, q, "SELECT COUNT(*) FROM node_run WHERE node = $1 AND incarnation = $2", node, incarnation)
	if err == nil && n == 0 {
		return store.ErrNotFound
	}
	return err
}

func (s *Store) OpenStaysOfDeadRuns(ctx context.Context, node string, incarnation int64) ([]store.DeadStay, error) {
	const ofRun = " FROM node_run AS run WHERE run.node = participant.ingress_node AND run.incarnation = participant.incarnation"
	return all(ctx, s, "open stays of earlier runs of node "+node, scanDeadStay, "SELECT "+participantColumns+`,
		COALESCE((SELECT heartbeat_at`+ofRun+`), 0), COALESCE((SELECT heartbeat_steady`+ofRun+`), 0), reserved
		FROM participant WHERE ingress_node = $1 AND incarnation <> $2 AND left_at = 0 ORDER BY id`, node, incarnation)
}

func scanDeadStay(r scanner) (d store.DeadStay, err error) {
	d.Participant, err = scanParticipant(r, instant{&d.LastSeen}, span{&d.Steady, time.Microsecond}, &d.Reserved)
	return d, err
}

// endWithItsRun ends conferences at the last heartbeat of the runs that had them.
const endWithItsRun = `UPDATE conference SET end_reason = 'node-failure', ended_at =
	COALESCE((SELECT run.heartbeat_at FROM node_run AS run
		WHERE run.node = conference.node AND run.incarnation = conference.incarnation AND run.heartbeat_at > conference.started_at), started_at) `

func (s *Store) CloseConferencesOfDeadRuns(ctx context.Context, node string, incarnation int64) (int, error) {
	return executeCounting(ctx, s, "close conferences of earlier runs of node "+node,
		endWithItsRun+"WHERE node = $1 AND incarnation <> $2 AND ended_at = 0", node, incarnation)
}

// runIsOver holds for a conference that is open although a later run of its node has begun.
const runIsOver = `ended_at = 0
	AND EXISTS (SELECT 1 FROM node_run AS later WHERE later.node = conference.node AND later.incarnation > conference.incarnation)`

func (s *Store) CloseCallsOfDeadRuns(ctx context.Context, node string, incarnation int64) (int, error) {
	// A call does not say its run: it is the last one to start before the call, an
	// incarnation being its run's start.
	return executeCounting(ctx, s, "close calls of earlier runs of node "+node, `UPDATE call SET cause = 'node-failure', ended_at =
		COALESCE((SELECT run.heartbeat_at FROM node_run AS run
			WHERE run.node = call.node AND run.incarnation <= call.started_at AND run.heartbeat_at > call.started_at
			ORDER BY run.incarnation DESC LIMIT 1), started_at)
		WHERE node = $1 AND started_at < $2 AND ended_at = 0`, node, incarnation)
}
