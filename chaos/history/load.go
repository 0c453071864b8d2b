package history

import "time"

// Load has the observations of a scenario's load.
type Load struct {
	Calls []LoadCall `json:"calls"`
	// Offline are the increases of the nodes' counters of stays on offline credit.
	Offline []OfflineStays `json:"offline,omitempty"`
	// Unread are the nodes whose counter could not be read after the last call.
	Unread []string `json:"unread,omitempty"`
}

// LoadCall is a short call without audio. Its number has early media, so it is answered only when it is admitted to its room.
type LoadCall struct {
	From     string    `json:"from"` // the calling number, unique in the run
	Node     string    `json:"node"`
	Dialed   time.Time `json:"dialed"`
	Answered time.Time `json:"answered,omitzero"`
	Ended    time.Time `json:"ended"`
	// Endpoint and Location are the kind and the place of its phone, if the scenario names them.
	Endpoint string `json:"endpoint,omitempty"`
	Location string `json:"location,omitempty"`
	// Failure says why it was not answered, or was ended by the node.
	Failure string `json:"failure,omitempty"`
	// Stored is when its usage record was first seen in the database, which is polled from the end of the last call on.
	Stored time.Time `json:"stored,omitzero"`
	// Unseated is set if the call's trace shows that it ended before it had a seat. Such a call needs no usage record.
	Unseated bool `json:"unseated,omitempty"`
}

// OfflineStays counts the stays that drew on offline credit at a node between two readings.
type OfflineStays struct {
	Node  string    `json:"node"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	Stays int       `json:"stays"`
}
