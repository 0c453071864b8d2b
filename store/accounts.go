package store

import (
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Account owns rooms and pays for them.
type Account struct {
	ID         AccountID  `json:"ID"`
	CustomerID CustomerID `json:"CustomerID"`
	Name       string     `json:"Name"`     // unique, such as "conf1234"; normalized by CleanName
	Currency   string     `json:"Currency"` // ISO 4217, three upper-case letters
	// TariffID applies where its product has no tariff.
	TariffID TariffID `json:"TariffID"`
	// ProductID is optional.
	ProductID   ProductID    `json:"ProductID"`
	Balance     money.Amount `json:"Balance"`     // always the sum of the account's ledger entries
	CreditLimit money.Amount `json:"CreditLimit"` // how far below zero the balance may go, >= 0
	Reserved    money.Amount `json:"Reserved"`    // the sum of the account's open reservations
	// Leased is the part of its funds that nodes hold for stays to come. They give it back when it is needed.
	Leased  money.Amount `json:"-"`
	Blocked bool         `json:"Blocked"` // it gets no new call, and no further reservation
	// BlockedBy is empty for the operator's block; see Blocker. EndsCalls is set if the block ends the live calls too.
	BlockedBy Blocker `json:"BlockedBy,omitzero"`
	EndsCalls bool    `json:"EndsCalls,omitzero"`
	// MaxCallTime ends each call that long after its answer, and MaxInbound limits the concurrent calls from outside the customer.
	// 0 is no limit.
	MaxCallTime time.Duration `json:"MaxCallTime,omitzero"`
	MaxInbound  int           `json:"MaxInbound,omitzero"`
	// LowBalance is the threshold for low-balance webhooks; nil: none. Any transaction that takes the balance below it creates one
	// EventLowBalance for each subscribed webhook of the customer. Falling further creates no more.
	LowBalance *money.Amount `json:"LowBalance"`
	// OfflineCredit is the amount that it may spend at each site during a database outage; nil: the nodes' default.
	OfflineCredit *money.Amount `json:"OfflineCredit"`
	// MaxParticipants limits all conferences of the account together; 0 is no limit.
	MaxParticipants int        `json:"MaxParticipants"`
	Calls           CallLimits `json:"Calls,omitzero"`
	AdHocOff        bool       `json:"AdHocOff,omitzero"` // it may own no ad-hoc conferences
	VideoOff        bool       `json:"VideoOff,omitzero"` // its calls have no video
	// MaxVideoParticipants limits those who send or receive video at once; 0 is no limit.
	MaxVideoParticipants int       `json:"MaxVideoParticipants,omitzero"`
	CreatedAt            time.Time `json:"CreatedAt"`
	RemovedAt            time.Time `json:"RemovedAt,omitzero"` // as that of a Customer; a removed account is Blocked
}

// Validate returns an error if the account is invalid.
func (a Account) Validate() error {
	return first(
		identified("account id", a.ID),
		identified("customer of the account", a.CustomerID),
		identified("tariff of the account", a.TariffID),
		clean("account name", a.Name),
		bounded("balance", a.Balance),
		a.validateSettings(),
		currency(a.Currency))
}

// validateSettings checks the fields that AccountEdit.Settings may change.
func (a Account) validateSettings() error {
	return first(
		ValidateLimits(a.CreditLimit, a.MaxParticipants),
		validateCount("limit of video participants", a.MaxVideoParticipants),
		validateCount("limit of inbound calls", a.MaxInbound),
		validateCallTime(a.MaxCallTime),
		ValidateLowBalance(a.LowBalance),
		ValidateOfflineCredit(a.OfflineCredit),
		a.Calls.Validate())
}

func validateCount(name string, limit int) error {
	if limit < 0 {
		return invalid(name, limit, "it must be 0 (no limit) or more")
	}
	return nil
}

// ExtraLimit returns how many participants may use an extra service at once (0: no limit), and whether it is turned off.
func (a Account) ExtraLimit(s Service) (participants int, off bool) {
	if s == ServiceVideo {
		return a.MaxVideoParticipants, a.VideoOff
	}
	return 0, false
}

// CallLimits bound an account's outbound calls, so that a stolen code or password costs little.
type CallLimits struct {
	// To lists the allowed prefixes, with country code. Empty allows telephone.Domestic numbers, and AnyNumber all numbers.
	To []string `json:"To"`
	// Price is the maximum price of a minute, and of the first one with its fees.
	Price money.Amount `json:"Price"`
	// AtOnce limits concurrent calls, and ADay their total cost per day (UTC).
	AtOnce int          `json:"AtOnce"`
	ADay   money.Amount `json:"ADay"`
	// From is the caller ID, which must belong to the account. Empty selects the access number.
	From string `json:"From"`
}

// AnyNumber in CallLimits.To allows all numbers.
const AnyNumber = "*"

// Lists reports whether a number has one of the prefixes in To.
func (l CallLimits) Lists(number string) bool { return within(number, l.To) }

// SafeCallLimits returns an account's default limits.
func SafeCallLimits() CallLimits {
	return CallLimits{Price: money.Unit / 2, AtOnce: 5, ADay: 20 * money.Unit}
}

// Funds returns the amount that can still be reserved.
func (a Account) Funds() money.Amount { return a.Balance + a.CreditLimit - a.Reserved }
