package callcontrol

import (
	"net/http"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/store"
)

// switchboardEvents are those that a receptionist may read.
var switchboardEvents = []string{"call", "participant", "queue", "presence"}

// receptionistsEvents checks the event types that a receptionist asks for. None means all that it may read.
func receptionistsEvents(asked []store.EventType) ([]store.EventType, error) {
	allowed, err := events.Types(switchboardEvents)
	if err != nil || len(asked) == 0 {
		return allowed, err
	}
	for _, t := range asked {
		if !slices.Contains(allowed, t) {
			return nil, problem.New(http.StatusForbidden, "a receptionist may not read %s; choose from %s",
				t, strings.Join(switchboardEvents, ", "))
		}
	}
	return asked, nil
}
