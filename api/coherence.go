package api

import (
	"context"
	"net/http"
)

// Coherence lets programs see their own writes in calls, and their calls in what they read. coherence.Coordinator has the contracts.
type Coherence interface {
	Watch() (announce func(context.Context))
	Collect(context.Context)
}

// coherent wraps the handler of an operation. c may be nil.
func coherent(c Coherence, e endpoint, handle boundHandler) boundHandler {
	if c == nil {
		return handle
	}
	return func(ctx context.Context) (any, error) {
		if e.dependsOnCalls() {
			c.Collect(ctx)
		}
		if e.method != http.MethodGet {
			defer c.Watch()(ctx)
		}
		return handle(ctx)
	}
}

// dependsOnCalls reports whether an operation reads rows that calls write. Commands to conferences do not wait for them.
func (e endpoint) dependsOnCalls() bool {
	switch e.tag {
	case "Accounts", "Usage records", reportsTag:
		return true
	case "Calls", "Conferences", "Participants", "Recordings", "Spreadsheets", "Audit trail":
		return e.method == http.MethodGet
	case personalDataTag:
		return e.method == http.MethodPost
	case "Rooms", "Customers":
		return e.method == http.MethodDelete
	}
	return false
}
