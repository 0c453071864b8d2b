package conferences

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerConferences(s)
	registerParticipants(s)
	registerBans(s)
	registerBreakoutRooms(s)
}
