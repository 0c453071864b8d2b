package personaldata

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerErasures(s)
	registerHolds(s)
	registerRetention(s)
}
