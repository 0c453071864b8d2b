package history

import "time"

// Run is the whole history.
type Run struct {
	Scenario string    `json:"scenario"`
	Text     string    `json:"text,omitempty"` // of the scenario: with the seed it can be run again
	Seed     uint64    `json:"seed,omitempty"` // of all random choices
	Began    time.Time `json:"began"`
	Started  time.Time `json:"started,omitzero"` // from when the scenario's times count
	Ended    time.Time `json:"ended"`
	Sites    []Site    `json:"sites"`
	Faults   []Fault   `json:"faults"` // in the order in which they began
	Calls    []Call    `json:"calls"`
	Tenures  []Tenure  `json:"tenures"`
	Locates  []Locate  `json:"locates,omitempty"`
	Writes   []Sample  `json:"writes,omitempty"` // rows written to the database since the sample before
	Logs     []LogLine `json:"logs,omitempty"`   // warnings and errors of the nodes
	// Left is the state left over after all calls and faults had ended and the scenario's rest time had passed.
	Left []Remnant `json:"left,omitempty"`
	// Program is the build that the nodes have run, unless that is the harness's own.
	Program string `json:"program,omitempty"`
	// ServiceAddresses is set if UDP endpoints dial those.
	ServiceAddresses bool `json:"serviceAddresses,omitempty"`
	// Standby has the standby site of each site that has one.
	Standby map[string]string `json:"standby,omitempty"`
	// OnlyHeard is set for another conference server, of which only the callers' audio is known.
	OnlyHeard bool `json:"onlyHeard,omitempty"`
	// Looked counts the items checked for Left; with 0 an empty Left proves nothing.
	Looked int `json:"looked,omitempty"`
	// Stood are the stalls of the test machine, during which the callers' audio is unknown.
	Stood []Span `json:"stood,omitempty"`
	// Machine is zero in the reports of earlier releases.
	Machine Machine `json:"machine,omitzero"`
	// Load is nil if the scenario has none.
	Load *Load `json:"load,omitempty"`
	// Users is nil if the scenario has neither users nor an office.
	Users *Users `json:"users,omitempty"`
	// Database is nil unless the scenario places its servers, or takes it back in time.
	Database   *Database   `json:"database,omitempty"`
	Payments   []Payment   `json:"payments,omitempty"`
	Recordings []Recording `json:"recordings,omitempty"`
	Books
}

// Site is a site and its nodes.
type Site struct {
	Name  string   `json:"name"`
	Nodes []string `json:"nodes"`
}

// Fault is one injected fault, with its duration.
type Fault struct {
	ID   int       `json:"id"`   // from 1 on, in the order of the scenario
	Kind string    `json:"kind"` // of the fault menu, such as "cut" or "kill"
	On   []string  `json:"on"`   // the affected sites, links (a→b) or nodes
	Text string    `json:"text"` // in words, as the scenario has it
	From time.Time `json:"from"`
	To   time.Time `json:"to"` // zero: it lasted until the end
	// Missed is set if it was aimed at a step that nobody took in time.
	Missed bool `json:"missed,omitempty"`
}

// Role is a caller's role in its room.
type Role string

const (
	Moderator Role = "moderator"
	Speaker   Role = "speaker"
	Listener  Role = "listener" // hears, and must never be heard
)

// Call is a caller's record of its call, based only on its own sockets.
type Call struct {
	ID        int       `json:"id"`   // from 1 on; others name it so in Hears
	From      string    `json:"from"` // the number that it called from, which is in the records
	SIPCallID string    `json:"sipCallID"`
	Site      string    `json:"site"` // where the caller is: a site, or "public"
	Node      string    `json:"node"` // that it called
	Room      string    `json:"room"` // the access code that it sent
	Role      Role      `json:"role"`
	Dialed    time.Time `json:"dialed"`
	Answered  time.Time `json:"answered"`       // zero: never
	Joined    time.Time `json:"joined"`         // when it had entered its code and heard the room; zero: never
	Muted     time.Time `json:"muted,omitzero"` // when it muted itself permanently by *6; zero: never
	// Private is its whisper partner, and the start of the whisper.
	Private Private   `json:"private,omitzero"`
	Pauses  []Pause   `json:"pauses,omitempty"`
	Placed  Placed    `json:"placed,omitzero"`
	Ended   time.Time `json:"ended"` // zero: still open
	// End is how it ended: "hung up" by the caller, "released" by a BYE, "refused" with the
	// Status, or "lost": the caller gave up on a node that was silent.
	End    string `json:"end"`
	Status int    `json:"status,omitempty"` // of the last final response to the INVITE
	Reason string `json:"reason,omitempty"` // that came with the end: the header Reason, or the text of the status
	Hears  []Span `json:"hears"`
	// Endpoint is the kind of its phone, if the scenario names one.
	Endpoint string `json:"endpoint,omitempty"`
	// Video is set if it has offered video. Sees are the times from the first to the last picture of each caller in a row.
	Video bool   `json:"video,omitempty"`
	Sees  []Span `json:"sees,omitempty"`
	// Silent are the times in which no RTP came at all for longer than a packet or two.
	Silent []Span `json:"silent"`
	// Moves are the times at which the node changed the call by a re-INVITE.
	Moves []time.Time `json:"moves,omitempty"`
	// MovedTo has the node of each move, or else its address.
	MovedTo []string `json:"movedTo,omitempty"`
}

// Pause is a time for which a caller had muted itself by *6, or held its call.
type Pause struct {
	Hold bool `json:"hold,omitempty"`
	// From and To are when it began to send the digits or the re-INVITE. To is zero if it never came back.
	From time.Time `json:"from"`
	To   time.Time `json:"to,omitzero"`
}

// Private is a whisper between two callers, until they hang up.
type Private struct {
	With int       `json:"with"` // Call.ID; 0: there is none
	From time.Time `json:"from"`
}

// Span is a time; in Call.Hears, one in which one caller was heard.
type Span struct {
	Who  int       `json:"who,omitempty"` // Call.ID; 0: no caller of this run
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// Tenure is a node's time as the focus of a room, as the nodes and the database report it.
type Tenure struct {
	ID    string    `json:"id,omitempty"` // of the conference, as the database has it
	Room  string    `json:"room"`         // its access code
	Kind  string    `json:"kind"`         // "main" or "local"
	Site  string    `json:"site"`
	Node  string    `json:"node"`
	Epoch uint64    `json:"epoch"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"` // zero: still open
	End   string    `json:"end,omitempty"`
}

// Locate is one focus lookup at a site with its response, for the linearizability check.
type Locate struct {
	Client int       `json:"client"` // a client makes one query at a time
	Site   string    `json:"site"`
	Room   string    `json:"room"`
	Asked  time.Time `json:"asked"`
	Told   time.Time `json:"told"` // zero: there was no answer, and it may have had an effect
	Node   string    `json:"node,omitempty"`
	Epoch  uint64    `json:"epoch,omitempty"`
}

// Sample is a figure at a time.
type Sample struct {
	At    time.Time `json:"at"`
	Value float64   `json:"value"`
}

// LogLine is a line of a node's log.
type LogLine struct {
	At   time.Time `json:"at"`
	Node string    `json:"node"`
	File string    `json:"file"` // with the line's number behind a colon
	Text string    `json:"text"`
	// Crash is set for a panic or a data race.
	Crash bool `json:"crash,omitempty"`
}

// Remnant is a leftover or an inconsistency: a rule, and its violation.
type Remnant struct {
	Where string `json:"where"` // "database", or a node
	Rule  string `json:"rule"`
	What  string `json:"what"`
}
