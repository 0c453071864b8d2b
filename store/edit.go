package store

// Edit names a row that has been added, changed or removed, so that replicas do not answer for it until they have the change.
type Edit struct {
	Table string `json:"table"`
	// ID is the row's, or the name of a SIP user. If it is empty, any row of the table may have changed.
	ID string `json:"id,omitempty"`
}
