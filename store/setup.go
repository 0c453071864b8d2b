package store

import "context"

// Inventory shows which of the objects that calls need exist. Removed ones do not count.
type Inventory struct {
	Carrier                   bool
	Route, EmergencyRoute     bool // to a carrier that is enabled
	Number                    bool
	Tariff                    bool
	Rate                      bool // with a price
	Customer                  bool
	Account                   bool
	Room                      bool
	ConferencingRate, SIPUser bool
	// Call is true while a caller is in a conference or a bridge, and once a usage record has a duration.
	Call  bool
	Rules []CallRule // by ascending position
	// Unlocated is a customer's SIP user whose phones can match no location, if there is one and an emergency route.
	Unlocated struct{ Customer, User string }
	// WithoutNumber is the name of a customer with SIP users but no number for callbacks, if there is one and an emergency route.
	WithoutNumber string
	// Anonymous is a SIP user who may call outside numbers and has no caller ID, if there is one and a route.
	Anonymous string
	// Unprotected is true without a protection period, as after an upgrade from a release that had none.
	Unprotected bool
	// Skipped are the setup steps that the operator does not need, by name.
	Skipped []string
}

// Setup has the state behind the first-run checklist.
type Setup interface {
	Inventory(ctx context.Context) (Inventory, error)
	// SkipSetupStep adds a step to Inventory.Skipped, or removes it. It is idempotent.
	SkipSetupStep(ctx context.Context, step string, skip bool) error
}
