package rooms

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerRooms(s)
	registerInvitations(s)
	registerJoinLinks(s)
}
