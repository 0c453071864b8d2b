package people

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerTokens(s)
	registerPeople(s)
	registerSessions(s)
}
