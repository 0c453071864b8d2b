package fields

import (
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// Accounts is the table of accounts. The portal has the sections "settings", "more" and "calls".
var Accounts = Table{Name: "accounts", View: v1.Account{}, Requests: []any{v1.NewAccount{}, v1.AccountLimits{}}, Fields: []Field{
	{Path: "name", Kind: Text, Column: "name", Flag: "name", EditUsage: "new name",
		Control: Control{Section: "settings", Label: "Name", Required: true}},
	{Path: "customerId", Kind: Reference, Column: "customer", Flag: "customer", Usage: "`CUSTOMER` that owns the account: id or name"},
	{Path: "tariffId", Kind: Reference, Column: "tariff",
		Flag: "tariff", Usage: "`TARIFF` that sets its prices and currency: id or name",
		EditUsage: "`TARIFF` that sets its prices from now on: id or name",
		Control: Control{Section: "settings", Label: "Tariff", Source: "/tariffs", Required: true,
			Hint: "It sets the prices and the currency."}},
	{Path: "productId", Kind: Reference, Column: "product",
		Flag: "product", Usage: "`PRODUCT` whose tariffs take precedence over --tariff: id or name",
		EditUsage: "`PRODUCT` whose tariffs take precedence over --tariff: id or name; \"\": none",
		Control:   Control{Section: "settings", Label: "Product", Source: "/products", Hint: "Optional. Its tariffs take precedence."}},
	{Path: "balance", Kind: Money, Column: "balance"},
	{Path: "openingBalance", Kind: Money, Column: "opening balance", Flag: "balance", Usage: "opening balance, its first ledger entry",
		Control: Control{Label: "Opening balance"}},
	{Path: "currency", Kind: Text, Column: "currency"},
	{Path: "creditLimit", Kind: Money, Column: "credit limit", Flag: "credit-limit", Usage: "how far below zero the balance may go",
		Control: Control{Section: "settings", Label: "Credit limit", Hint: "How far below zero the balance may go. Empty: prepaid."}},
	{Path: "lowBalance", Kind: Money, Column: "low balance",
		Flag: "low-balance", Usage: "`AMOUNT` below which the customer's webhooks get a low-balance event; \"\": no event",
		Control: Control{Section: "more", Label: "Low balance alert",
			Hint: "Webhooks are notified when the balance falls below it. Empty: off."}},
	{Path: "offlineCredit", Kind: Money, Column: "offline credit", Flag: "offline-credit",
		Usage: "`AMOUNT` that it may spend at each site while the database is unavailable; 0: none; \"\": the nodes' default",
		Control: Control{Section: "more", Label: "Offline credit",
			Hint: "What it may spend per site during a database outage. Empty: the default."}},
	{Path: "maxParticipants", Kind: Int, Column: "max participants",
		Flag: "max-participants", Usage: "participant limit across all its conferences; 0: no limit",
		Control: Control{Section: "settings", Label: "Participant limit", Hint: "At once, in all its conferences. Empty: no limit."}},
	{Path: "blocked", Kind: Bool, Column: "blocked",
		Flag: "blocked", Usage: "refuse new calls that would be charged to it",
		EditUsage: "refuse new calls, and renew no reservation; --blocked=false lifts a block",
		Control:   Control{Label: "Blocked", Hint: "New calls are refused, and live calls get no further funds."}},

	{Path: "calls.to", Kind: List, Column: "calls to", Flag: "calls-to",
		Usage: `prefixes that its outbound calls may go to, such as 49,43; *: all; "": the node's country, without premium-rate numbers`,
		Control: Control{Section: "calls", Label: "Destinations", Hint: "Prefixes with the country code, such as +49, one per line. " +
			"* allows all. Empty: domestic numbers except premium-rate ones, or none if no country is configured."}},
	{Path: "calls.perMinute", Kind: Money, Column: "calls per minute",
		Flag: "calls-price", Usage: "maximum price of a minute of an outbound call, also of the first one with its fees",
		Control: Control{Section: "calls", Label: "Maximum price per minute", Required: true}},
	{Path: "calls.atOnce", Kind: Int, Column: "calls at once", Flag: "calls-at-once", Usage: "maximum number of concurrent outbound calls",
		Control: Control{Section: "calls", Label: "Concurrent calls", Hint: "Empty: no outbound calls."}},
	{Path: "calls.aDay", Kind: Money, Column: "calls a day", Flag: "calls-a-day", Usage: "daily spending limit for outbound calls",
		Control: Control{Section: "calls", Label: "Daily spending limit", Required: true, Hint: "A day begins at midnight UTC."}},
	{Path: "calls.from", Kind: Phone, Column: "calls from",
		Flag: "calls-from", Usage: "caller ID of outbound calls, a `NUMBER` of the account; \"\": an access number of the room",
		Control: Control{Section: "calls", Label: "Caller ID", Hint: "Empty: an access number."}},
	id,

	{Path: "maxInboundCalls", Kind: Int, Column: "max inbound calls",
		Flag: "max-inbound-calls", Usage: "limit of concurrent calls from outside the customer; 0: no limit",
		Control: Control{Section: "settings", Label: "Inbound call limit", Hint: "Calls at once from outside the customer. Empty: no limit."}},
	{Path: "maxCallSeconds", Kind: Duration, Column: "max call seconds",
		Flag: "max-call-time", Usage: "end each call after this time, such as 4h; 0: no limit",
		Control: Control{Section: "settings", Label: "Longest call in seconds", Hint: "A call is then ended. Empty: no limit."}},
	{Path: "video", Kind: Bool, Default: true, Column: "video",
		Flag: "video", Usage: "allow video in its rooms and calls; --video=false turns it off",
		Control: Control{Section: "settings", Label: "Allow video", Hint: "In its rooms and two-party calls."}},
	{Path: "maxVideoParticipants", Kind: Int, Column: "max video participants",
		Flag: "max-video-participants", Usage: "limit of participants who send or receive video at once; 0: no limit",
		Control: Control{Section: "settings", Label: "Video participant limit",
			Hint: "Those who send or receive video at once. Empty: no limit."}},
	{Path: "adHocConferences", Kind: Bool, Default: true, Column: "ad-hoc conferences",
		Flag: "ad-hoc-conferences", Usage: "let it own ad-hoc conferences; --ad-hoc-conferences=false turns them off",
		Control: Control{Section: "settings", Label: "Allow ad-hoc conferences", Hint: "Conferences without a room, made from live calls."}},
}}

// AccountView returns an account as the API shows it. The caller adds the names of the objects that it refers to.
func AccountView(a store.Account) v1.Account {
	return v1.Account{
		ID: string(a.ID), CustomerID: string(a.CustomerID), Name: a.Name, TariffID: string(a.TariffID), ProductID: string(a.ProductID),
		Currency: a.Currency, Balance: a.Balance, Reserved: a.Reserved, Leased: a.Leased, Funds: a.Funds(),
		Blocked: a.Blocked, BlockedBy: string(a.Blocker()), CreatedAt: a.CreatedAt, RemovedAt: a.RemovedAt,

		CreditLimit:     a.CreditLimit,
		LowBalance:      a.LowBalance,
		OfflineCredit:   a.OfflineCredit,
		MaxParticipants: a.MaxParticipants,
		MaxInbound:      a.MaxInbound,
		MaxCallSeconds:  int(a.MaxCallTime / time.Second),
		Video:           !a.VideoOff,
		MaxVideo:        a.MaxVideoParticipants,
		AdHoc:           !a.AdHocOff,
		Calls: v1.AccountCalls{
			To: append([]string{}, a.Calls.To...), PerMinute: a.Calls.Price, AtOnce: a.Calls.AtOnce, ADay: a.Calls.ADay, From: a.Calls.From,
		},
	}
}

// ApplyAccount copies the given settings into an account. The caller applies those that need a lookup, parsing or a right: the name,
// the references, the block, optional amounts and telephone numbers.
func ApplyAccount(a *store.Account, given v1.AccountLimits) {
	Apply(&a.CreditLimit, given.CreditLimit)
	Apply(&a.MaxParticipants, given.MaxParticipants)
	Apply(&a.MaxInbound, given.MaxInbound)
	ApplySeconds(&a.MaxCallTime, given.MaxCallSeconds)
	applyInverted(&a.VideoOff, given.Video)
	Apply(&a.MaxVideoParticipants, given.MaxVideo)
	applyInverted(&a.AdHocOff, given.AdHoc)
	if calls := given.Calls; calls != nil {
		Apply(&a.Calls.Price, calls.PerMinute)
		Apply(&a.Calls.AtOnce, calls.AtOnce)
		Apply(&a.Calls.ADay, calls.ADay)
	}
}
