package usage

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerXDRs(s)
	registerUsage(s)
	registerStatements(s)
	registerRevenue(s)
	registerCounts(s)
}
