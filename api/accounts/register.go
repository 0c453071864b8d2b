package accounts

import (
	"github.com/conclave-voice/conclave/api/rest"
)

// Register adds the package's operations.
func Register(s *rest.Server) {
	registerCustomers(s)
	registerAccounts(s)
	registerBilling(s)
	registerPrices(s)
	registerBranding(s)
}
