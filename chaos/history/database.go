package history

import "time"

// Database has the observations of the database's servers and of lost commits.
type Database struct {
	// Primary and Replica are the places of the servers at the beginning. Each promotion swaps them.
	Primary string `json:"primary"`
	Replica string `json:"replica,omitempty"`
	// Watched counts the ledger entries that were seen at any time.
	Watched int    `json:"watched"`
	Losses  []Loss `json:"losses,omitempty"`
	// Alarms are all that the API showed during the run, each text once.
	Alarms      []Alarm      `json:"alarms,omitempty"`
	Inspections []Inspection `json:"inspections,omitempty"`
	Changes     []Change     `json:"changes,omitempty"`
	// Attempts are the requests with those tokens that a node has accepted, and the first that it has refused after each. An earlier
	// refusal may be that of a token that it has never heard of.
	Attempts []Attempt `json:"attempts,omitempty"`
	// Probes counts the requests with revoked tokens.
	Probes int `json:"probes,omitempty"`
}

// ChangeKind is a kind of administrative change.
type ChangeKind string

const (
	AddsToken    ChangeKind = "add token"
	RevokesToken ChangeKind = "revoke token"
	AddsRoom     ChangeKind = "add room"
	RemovesRoom  ChangeKind = "remove room"
)

// Change is a change of the configuration. One that has failed may have been made or not.
type Change struct {
	Kind    ChangeKind `json:"kind"`
	Object  string     `json:"object"` // its name
	Node    string     `json:"node"`
	From    time.Time  `json:"from"`
	To      time.Time  `json:"to"`
	Failure string     `json:"failure,omitempty"`
	// Exists reports whether the database has the object at the end, and Audited how many audit entries it has of it.
	Exists  bool `json:"exists"`
	Audited int  `json:"audited"`
}

// Removes reports whether the change deletes its object.
func (c Change) Removes() bool { return c.Kind == RevokesToken || c.Kind == RemovesRoom }

// Attempt is a request with a token.
type Attempt struct {
	Token    string    `json:"token"` // its name
	Node     string    `json:"node"`
	At       time.Time `json:"at"`
	Accepted bool      `json:"accepted,omitempty"`
	Valid    bool      `json:"valid,omitempty"` // or else its revocation had been acknowledged
}

// Loss is a set of ledger entries that were in the database, and vanished together.
type Loss struct {
	From    time.Time `json:"from"`
	To      time.Time `json:"to,omitzero"` // when the last one was back; zero: never
	Entries int       `json:"entries"`
	Missing int       `json:"missing,omitempty"` // of them, at the end
}

// Alarm is an alarm of the cluster.
type Alarm struct {
	Seen time.Time `json:"seen"` // first
	What string    `json:"what"`
}

// Inspection compares an old primary with its state when it was superseded.
type Inspection struct {
	At      time.Time `json:"at"`
	Changed []string  `json:"changed,omitempty"` // tables
	Failure string    `json:"failure,omitempty"` // why it could not be read
}

// Recording is a recording that the database had at some time, and the result of downloading it at the end.
type Recording struct {
	ID      string    `json:"id"`
	Room    string    `json:"room"`
	Started time.Time `json:"started"`
	Stopped time.Time `json:"stopped,omitzero"` // as first seen

	Failure string        `json:"failure,omitempty"` // why it could not be downloaded or decoded
	Interim string        `json:"interim,omitempty"` // the same at the scenario's playback
	Audio   time.Duration `json:"audio"`             // the length of all its segments
	Sound   bool          `json:"sound"`             // they are not all silent
}

// NoAudio is the Failure of a recording that exists, and has no frame.
const NoAudio = "it has no segments"
