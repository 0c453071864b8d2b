package rest

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/backend"
)

// coherent wraps the handler of an operation. c may be nil.
func coherent(c backend.Coherence, e Endpoint, handle boundHandler) boundHandler {
	if c == nil {
		return handle
	}
	return func(ctx context.Context) (any, error) {
		if e.dependsOnCalls() {
			c.Collect(ctx)
		}
		if e.Method != http.MethodGet {
			defer c.Watch()(ctx)
		}
		return handle(ctx)
	}
}

// dependsOnCalls reports whether an operation reads rows that calls write. Commands to conferences do not wait for them.
func (e Endpoint) dependsOnCalls() bool {
	switch e.Tag {
	case "Accounts", "Usage records", ReportsTag:
		return true
	case "Calls", "Conferences", "Participants", "Recordings", "Spreadsheets", "Audit trail":
		return e.Method == http.MethodGet
	case PersonalDataTag:
		return e.Method == http.MethodPost
	case "Rooms", "Customers":
		return e.Method == http.MethodDelete
	}
	return false
}

const (
	PersonalDataTag = "Personal data"
	// Each erasure reads all rows of its customer, and leaves a tombstone. So all but operators have limits, which include dry runs.
	MaxErasuresADay, MaxRunningErasures = 100, 5
	// MaxUses of each kind are named.
	MaxUses = 100
)

// ReportsTag groups the billing reports in the OpenAPI document.
const ReportsTag = "Statements and revenue"
