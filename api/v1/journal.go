package v1

import (
	"encoding/json"
	"time"
)

// DeadLetter is a record that the database has permanently refused.
type DeadLetter struct {
	ID     string          `json:"id"`
	Dead   time.Time       `json:"dead" doc:"When it became a dead letter"`
	Reason string          `json:"reason" doc:"Why the database rejected it"`
	Made   time.Time       `json:"made,omitzero" doc:"When the record was written"`
	Kind   string          `json:"kind,omitempty" doc:"Type of the record. Absent if it is unreadable"`
	Key    string          `json:"key,omitempty" doc:"Ordering key: a room, a call, or a run of the node"`
	Record json.RawMessage `json:"record,omitempty" doc:"The record"`
}

// Journal is the state of a node's journal.
type Journal struct {
	Site        string       `json:"site"`
	Node        string       `json:"node"`
	Records     int64        `json:"records" doc:"Records queued for the database"`
	Oldest      time.Time    `json:"oldest,omitzero" doc:"When the oldest queued record was written"`
	Bytes       int64        `json:"bytes" doc:"Size on disk"`
	MaxBytes    int64        `json:"maxBytes"`
	Dead        int64        `json:"dead" doc:"Number of dead letters"`
	DeadLetters []DeadLetter `json:"deadLetters" nullable:"false" doc:"The oldest dead letters"`
}

// Requeue names dead letters that are to be delivered again.
type Requeue struct {
	IDs []string `json:"ids,omitempty" maxItems:"1000" doc:"If omitted: all readable ones"`
}

// Discard names the dead letters to drop.
type Discard struct {
	IDs []string `json:"ids" minItems:"1" maxItems:"1000"`
	Why string   `json:"why" minLength:"1" maxLength:"255" doc:"The reason, which is stored with them"`
}

// Settled says how many dead letters were requeued or discarded.
type Settled struct {
	Count int `json:"count"`
}

// Replay is the state of the replay that follows a restore of the database.
type Replay struct {
	Held    bool         `json:"held" doc:"Whether the replay waits for a release"`
	HeldBy  string       `json:"heldBy,omitempty"`
	HeldAt  time.Time    `json:"heldAt,omitzero"`
	Waiting bool         `json:"waiting" doc:"Whether the node has found the restored database, and the replay waits now"`
	Changes []LostChange `json:"changes" nullable:"false" doc:"The configuration changes that it lacks, in their order"`
}

// LostChange is a configuration change that waits for its replay.
type LostChange struct {
	ID        string    `json:"id"`
	At        time.Time `json:"at"`
	Who       string    `json:"who,omitempty"`
	Operation string    `json:"operation" doc:"As in the audit trail"`
	Object    string    `json:"object,omitempty"`
	Fields    string    `json:"fields,omitempty" doc:"The changed fields with their new values, shortened and without secrets"`
}

// ReplayRelease ends the hold of a replay.
type ReplayRelease struct {
	LeaveOut []string `json:"leaveOut,omitempty" maxItems:"1000" doc:"The ids of changes that are not replayed"`
}

// ReplayOrdered is the result of a hold or a release.
type ReplayOrdered struct {
	Unreached []string `json:"unreached,omitempty" doc:"Nodes that do not have the order yet"`
}
