package numbers

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerNumbers(s)
	registerDestinations(s)
	registerCallLinks(s)
}
