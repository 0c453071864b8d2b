package office

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerOffices(s)
	registerCallGroups(s)
	registerAgents(s)
	registerNightKeys(s)
	registerCalendarFiles(s)
}
