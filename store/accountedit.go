package store

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// AccountEdit is a partial update of an account. Nil fields are left unchanged, so concurrent edits to them survive.
type AccountEdit struct {
	Name            *string // normalized by CleanName
	TariffID        *TariffID
	ProductID       *ProductID // to "": none
	CreditLimit     *money.Amount
	LowBalance      **money.Amount // to nil: none
	OfflineCredit   **money.Amount // to nil: the nodes' default
	MaxParticipants *int
	// The fields of Account.Calls.
	CallsTo     *[]string
	CallsPrice  *money.Amount
	CallsAtOnce *int
	CallsADay   *money.Amount
	CallsFrom   *string
	AdHocOff    *bool
	MaxCallTime *time.Duration
	MaxInbound  *int

	Blocked *bool
	// BlockedBy and EndsCalls belong to a block. An empty BlockedBy is the operator. A stronger block that the account has stays.
	BlockedBy Blocker
	EndsCalls bool

	VideoOff             *bool
	MaxVideoParticipants *int
}

// Validate returns an error if the edit is invalid.
func (e AccountEdit) Validate() error {
	if e.Name != nil {
		if err := clean("account name", *e.Name); err != nil {
			return err
		}
	}
	var limit money.Amount
	var participants int
	apply(&limit, e.CreditLimit)
	apply(&participants, e.MaxParticipants)
	err := ValidateLimits(limit, participants)
	if err == nil && e.MaxVideoParticipants != nil {
		err = videoLimit(*e.MaxVideoParticipants)
	}
	if err == nil && e.MaxCallTime != nil {
		err = validateCallTime(*e.MaxCallTime)
	}
	if err == nil && e.MaxInbound != nil && *e.MaxInbound < 0 {
		err = invalid("limit of inbound calls", *e.MaxInbound, "it must be 0 (none) or more")
	}
	if err == nil && e.LowBalance != nil {
		err = ValidateLowBalance(*e.LowBalance)
	}
	if err == nil && e.OfflineCredit != nil {
		err = ValidateOfflineCredit(*e.OfflineCredit)
	}
	if err != nil {
		return err
	}
	return e.Applied(Account{Calls: SafeCallLimits()}).Calls.Validate()
}

// Applied returns the account with the changes.
func (e AccountEdit) Applied(a Account) Account {
	apply(&a.Name, e.Name)
	apply(&a.TariffID, e.TariffID)
	apply(&a.ProductID, e.ProductID)
	apply(&a.CreditLimit, e.CreditLimit)
	apply(&a.LowBalance, e.LowBalance)
	apply(&a.OfflineCredit, e.OfflineCredit)
	apply(&a.MaxParticipants, e.MaxParticipants)
	apply(&a.Calls.To, e.CallsTo)
	apply(&a.Calls.Price, e.CallsPrice)
	apply(&a.Calls.AtOnce, e.CallsAtOnce)
	apply(&a.Calls.ADay, e.CallsADay)
	apply(&a.Calls.From, e.CallsFrom)
	apply(&a.MaxCallTime, e.MaxCallTime)
	apply(&a.MaxInbound, e.MaxInbound)
	apply(&a.AdHocOff, e.AdHocOff)
	apply(&a.VideoOff, e.VideoOff)
	apply(&a.MaxVideoParticipants, e.MaxVideoParticipants)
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
