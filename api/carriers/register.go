package carriers

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerCarriers(s)
	registerCallbacks(s)
	registerRules(s)
}
