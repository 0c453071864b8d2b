package callcontrol

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerControlSocket(s)
	registerApplicationClients(s)
	registerLiveCalls(s)
	registerEvents(s)
}
