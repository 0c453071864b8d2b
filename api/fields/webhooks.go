package fields

import "github.com/conclave-voice/conclave/api/v1"

// Webhooks is the table of webhooks. The portal has the section "settings".
var Webhooks = Table{Name: "webhooks", View: v1.Webhook{}, Requests: []any{v1.NewWebhook{}}, Fields: []Field{
	{Path: "customerId", Kind: Reference,
		Flag: "customer", Usage: "`CUSTOMER` whose events it receives: id or name; not needed with a customer's token"},
	{Path: "url", Kind: Text,
		Control: Control{Section: "settings", Label: "URL", Required: true, Hint: "The events that you choose below are posted to it."}},
	{Path: "events", Kind: List,
		Flag: "event", Usage: "`TYPE` of the events, such as account.low-balance; may be repeated; default: account events"},
}}
