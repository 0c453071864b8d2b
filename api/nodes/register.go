package nodes

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerCluster(s)
	registerJournal(s)
	registerCodecs(s)
	registerSetup(s)
}
