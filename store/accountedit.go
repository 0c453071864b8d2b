package store

import (
	"cmp"
)

// AccountEdit is a partial update of an account. Nil fields are left unchanged, so concurrent edits to them survive.
type AccountEdit struct {
	Name      *string // normalized by CleanName
	TariffID  *TariffID
	ProductID *ProductID // to "": none
	// Settings changes the limits and switches, which need no lookup. It is called several times, also with a blank account.
	Settings func(*Account)

	Blocked *bool
	// BlockedBy and EndsCalls belong to a block. An empty BlockedBy is the operator. A stronger block that the account has stays.
	BlockedBy Blocker
	EndsCalls bool
}

// Validate returns an error if the edit is invalid.
func (e AccountEdit) Validate() error {
	if e.Name != nil {
		if err := clean("account name", *e.Name); err != nil {
			return err
		}
	}
	return e.Applied(Account{Calls: SafeCallLimits()}).validateSettings()
}

// Applied returns the account with the changes.
func (e AccountEdit) Applied(a Account) Account {
	apply(&a.Name, e.Name)
	apply(&a.TariffID, e.TariffID)
	apply(&a.ProductID, e.ProductID)
	if e.Settings != nil {
		e.Settings(&a)
	}
	switch {
	case e.Blocked == nil:
	case *e.Blocked:
		by := a.Blocker().Stronger(cmp.Or(e.BlockedBy, BlockedByOperator))
		a.Blocked, a.BlockedBy, a.EndsCalls = true, by, a.EndsCalls || e.EndsCalls
		if by == BlockedByOperator {
			a.BlockedBy = ""
		}
	default:
		a.Blocked, a.BlockedBy, a.EndsCalls = false, "", false
	}
	if len(a.Calls.To) == 0 {
		a.Calls.To = nil // as the store reads it
	}
	return a
}

func apply[T any](field, given *T) {
	if given != nil {
		*field = *given
	}
}
