package store

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Blocker is the authority behind a block. A reseller cannot lift the operator's.
type Blocker string

const (
	BlockedByOperator Blocker = "operator"
	BlockedByReseller Blocker = "reseller"
	// BlockedWithCustomer marks an account whose block ends with that of its customer.
	BlockedWithCustomer Blocker = "customer"
)

// Stronger returns the authority whose block stands when both have blocked. Either may be empty.
func (b Blocker) Stronger(other Blocker) Blocker {
	ranks := []Blocker{"", BlockedWithCustomer, BlockedByReseller, BlockedByOperator}
	return ranks[max(slices.Index(ranks, b), slices.Index(ranks, other), 0)]
}

// Blocker returns the authority behind the account's block, or "" if it has none.
func (a Account) Blocker() Blocker {
	if a.Blocked && a.BlockedBy == "" {
		return BlockedByOperator
	}
	return a.BlockedBy
}

// Bounds of Account.MaxCallTime.
const (
	ShortestCallLimit = 10 * time.Second
	LongestCallLimit  = 7 * 24 * time.Hour
)

func validateCallTime(d time.Duration) error {
	if d != 0 && (d < ShortestCallLimit || d > LongestCallLimit || d%time.Second != 0) {
		return invalid("longest call", d, fmt.Sprintf("write whole seconds from %v to %v, or 0 for no limit", ShortestCallLimit, LongestCallLimit))
	}
	return nil
}

// Ceiling bounds the limits that a reseller may give its accounts. A zero field bounds nothing. Its JSON is the stored format.
type Ceiling struct {
	// To has the prefixes within which CallLimits.To must stay.
	To          []string      `json:"To,omitempty"`
	Price       *money.Amount `json:"Price,omitempty"`
	AtOnce      *int          `json:"AtOnce,omitempty"`
	ADay        *money.Amount `json:"ADay,omitempty"`
	CreditLimit *money.Amount `json:"CreditLimit,omitempty"`
	MaxCallTime time.Duration `json:"MaxCallTime,omitzero"`
}

// IsZero reports whether it bounds nothing.
func (c Ceiling) IsZero() bool {
	return len(c.To) == 0 && c.Price == nil && c.AtOnce == nil && c.ADay == nil && c.CreditLimit == nil && c.MaxCallTime == 0
}

func (c Ceiling) Validate() error {
	a := Account{Calls: CallLimits{To: c.To}}
	apply(&a.Calls.Price, c.Price)
	apply(&a.Calls.AtOnce, c.AtOnce)
	apply(&a.Calls.ADay, c.ADay)
	apply(&a.CreditLimit, c.CreditLimit)
	return first(a.Calls.Validate(), ValidateLimits(a.CreditLimit, 0), validateCallTime(c.MaxCallTime))
}

// Lowered returns a new account with its default limits brought under the ceiling. domestic has the calling codes that an empty
// CallLimits.To reaches.
func (c Ceiling) Lowered(a Account, domestic []string) Account {
	above := func(code string) bool { return !within(code, c.To) }
	bounded := len(c.To) > 0 && !slices.Contains(c.To, AnyNumber)
	if bounded && (len(domestic) == 0 || slices.ContainsFunc(domestic, above)) {
		a.Calls.To = c.To
	}
	lower(&a.Calls.Price, c.Price)
	lower(&a.Calls.AtOnce, c.AtOnce)
	lower(&a.Calls.ADay, c.ADay)
	a.MaxCallTime = c.MaxCallTime
	return a
}

func lower[T int | money.Amount](value, ceiling *T) {
	if ceiling != nil {
		*value = min(*value, *ceiling)
	}
}

// Exceeded names the limit that a change raises above the ceiling, or returns "". A limit that is above it already may stay or fall.
func (c Ceiling) Exceeded(before, after Account, domestic []string) string {
	prefixes := after.Calls.To
	if len(prefixes) == 0 && len(before.Calls.To) > 0 {
		prefixes = domestic
	}
	// An empty list before the change covers no prefix, because a prefix also allows its premium-rate and foreign numbers.
	isNew := func(prefix string) bool { return !within(prefix, c.To) && !within(prefix, before.Calls.To) }
	longer := func(d, than time.Duration) bool { return than != 0 && (d == 0 || d > than) }
	switch {
	case len(c.To) > 0 && slices.ContainsFunc(prefixes, isNew):
		return "destinations: +" + strings.Join(c.To, ", +")
	case raised(before.Calls.Price, after.Calls.Price, c.Price):
		return "price per minute: " + c.Price.String()
	case raised(before.Calls.AtOnce, after.Calls.AtOnce, c.AtOnce):
		return fmt.Sprint("concurrent calls: ", *c.AtOnce)
	case raised(before.Calls.ADay, after.Calls.ADay, c.ADay):
		return "spend per day: " + c.ADay.String()
	case raised(before.CreditLimit, after.CreditLimit, c.CreditLimit):
		return "credit limit: " + c.CreditLimit.String()
	case longer(after.MaxCallTime, c.MaxCallTime) && longer(after.MaxCallTime, before.MaxCallTime):
		return "longest call: " + c.MaxCallTime.String()
	}
	return ""
}

func raised[T int | money.Amount](before, after T, ceiling *T) bool {
	return ceiling != nil && after > max(before, *ceiling)
}

// within reports whether all numbers with a prefix have one of the allowed prefixes.
func within(prefix string, allowed []string) bool {
	return slices.ContainsFunc(allowed, func(a string) bool { return a == AnyNumber || strings.HasPrefix(prefix, a) })
}
