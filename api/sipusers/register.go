package sipusers

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerUsers(s)
	registerRegistrations(s)
	registerPushGateways(s)
	registerUserSettings(s)
	registerMailboxes(s)
	registerPhoneAccounts(s)
	registerPresence(s)
	registerUserCalls(s)
	registerPhoneSetup(s)
	registerDevices(s)
}
