package store

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Nodes stores the runs of nodes, which are needed to close stays after a crash.
type Nodes interface {
	// StartRun records a new run of a node, with StartedAt as its first heartbeat.
	StartRun(ctx context.Context, r NodeRun) error
	// Heartbeat moves the run's HeartbeatAt forward, never back.
	Heartbeat(ctx context.Context, node string, incarnation int64, at time.Time) error
	// LastRun is the latest run of a node; ErrNotFound if it has had none.
	LastRun(ctx context.Context, node string) (NodeRun, error)
	// LastRunsBelow returns the latest run of each node, by name, if it is below a level and was not declared lost.
	LastRunsBelow(ctx context.Context, level uint64) ([]NodeRun, error)
	// StopRun records an orderly end. Stopping twice keeps the first end.
	StopRun(ctx context.Context, node string, incarnation int64, at time.Time) error
	// LoseRun records that an operator has declared the node of a run lost.
	LoseRun(ctx context.Context, node string, incarnation int64, at time.Time) error
	// OpenStaysOfDeadRuns returns the open participants whose ingress is a run of
	// node other than incarnation, each with the last heartbeat of its run and what it
	// has reserved.
	OpenStaysOfDeadRuns(ctx context.Context, node string, incarnation int64) ([]DeadStay, error)
	// CloseConferencesOfDeadRuns ends the open conferences of such runs, each at
	// its run's last heartbeat, with reason "node-failure", and returns how many.
	CloseConferencesOfDeadRuns(ctx context.Context, node string, incarnation int64) (int, error)
	// CloseCallsOfDeadRuns ends the open calls of a node that started before
	// the current run, each at the last heartbeat of the run that it began in,
	// with cause "node-failure", and returns how many.
	CloseCallsOfDeadRuns(ctx context.Context, node string, incarnation int64) (int, error)

	// CreditParts returns how a site's nodes divide the offline credit. A node with the value n has 1/n; with 0 it is counted, but has no
	// part yet.
	CreditParts(ctx context.Context, site string) (map[string]int, error)
	// TakeCreditPart gives a node 1/parts of the credit, or none for 0, and reports whether it did. Shrinking a part always succeeds.
	// Otherwise there must be no more nodes than parts, and none with a larger part, so that the sum never exceeds the whole.
	TakeCreditPart(ctx context.Context, at Place, parts int) (given bool, err error)
	// DropCreditPart forgets a node that will not come back: the others may have its part.
	DropCreditPart(ctx context.Context, node string) error
}

// OpenStay is a stay in progress, as its node copies it to a mirror. Its JSON is the format between nodes.
type OpenStay struct {
	Participant Participant   `json:"participant"`
	RoomName    string        `json:"roomName"`
	Reserved    money.Amount  `json:"reserved"`
	Lasted      time.Duration `json:"lasted"` // so far; negative while its call rings
}

// DeadStay is an open stay whose node has died.
type DeadStay struct {
	Participant Participant
	LastSeen    time.Time     // the run's last heartbeat; zero: unknown
	Steady      time.Duration // of that heartbeat, for Participant.Steady; 0: unknown
	Reserved    money.Amount  // what the stay may cost at most
}
