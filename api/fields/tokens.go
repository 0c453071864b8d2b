package fields

import "github.com/conclave-voice/conclave/api/v1"

const unboundedHint = "Empty: not bounded."

// Tokens is the table of API tokens. A reseller's ceiling has its own command, and the section "ceiling" in the portal.
var Tokens = Table{Name: "tokens", View: v1.Token{}, Requests: []any{v1.NewToken{}, v1.TokenEdit{}}, Fields: []Field{
	{Path: "name", Kind: Text, Flag: "name", EditUsage: "new name",
		Control: Control{Label: "Name", Required: true, Hint: "It appears in the audit trail and in ledgers, such as billing-export."}},
	{Path: "role", Kind: Enum, Default: "operator", Flag: "role", Usage: "operator, reseller, customer, readonly or account"},
	{Path: "customerId", Kind: Reference, Flag: "customer"},
	{Path: "customers", ShownAs: "customerIds", Kind: Lines,
		Flag: "customer", EditUsage: "a reseller's `CUSTOMER`, by id or name; repeat it to list all of them"},
	{Path: "account", ShownAs: "accountId", Kind: Reference, Flag: "account", Usage: "`ACCOUNT` of an account token: id or name",
		Control: Control{Label: "Account", Source: "/accounts", Required: true}},
	{Path: "expiresAt", Kind: Time, Flag: "expires"},

	{Path: "ceiling.to", Kind: List, Flag: "calls-to", Usage: "prefixes within which its accounts' destinations must stay, such as 49,43",
		Control: Control{Section: "ceiling", Label: "Destinations",
			Hint: "Prefixes with the country code, such as +49, one per line. " + unboundedHint}},
	{Path: "ceiling.perMinute", Kind: Money, Flag: "calls-price", Usage: "highest limit of the price per minute",
		Control: Control{Section: "ceiling", Label: "Price per minute", Hint: unboundedHint}},
	{Path: "ceiling.atOnce", Kind: Int, Flag: "calls-at-once", Usage: "highest limit of concurrent outbound calls",
		Control: Control{Section: "ceiling", Label: "Concurrent calls", Hint: unboundedHint}},
	{Path: "ceiling.aDay", Kind: Money, Flag: "calls-a-day", Usage: "highest daily spending limit",
		Control: Control{Section: "ceiling", Label: "Daily spending limit", Hint: unboundedHint}},
	{Path: "ceiling.creditLimit", Kind: Money, Flag: "credit-limit", Usage: "highest credit limit",
		Control: Control{Section: "ceiling", Label: "Credit limit", Hint: unboundedHint}},
	{Path: "ceiling.maxCallSeconds", Kind: Duration, Flag: "max-call-time", Usage: "highest limit of a call's length, such as 4h",
		Control: Control{Section: "ceiling", Label: "Longest call in seconds", Hint: unboundedHint}},
}}
