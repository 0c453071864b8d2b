package fields

import "github.com/conclave-voice/conclave/api/v1"

// Retention is the table of retention periods. Its flags also take "default", and "forever" if the field's minimum is -1. The portal
// has the sections "periods", which a customer can have too, and "unauthorized".
var Retention = Table{Name: "retention", View: v1.Retention{}, Requests: []any{v1.RetentionPeriods{}}, Fields: []Field{
	{Path: "traceDays", Kind: Int, Flag: "traces", Usage: "`DAYS` to keep calls and their traces",
		Control: Control{Section: "periods", Label: "Traces"}},
	{Path: "historyDays", Kind: Int, Flag: "histories", Usage: "`DAYS` to keep past conferences, their participants and their events",
		Control: Control{Section: "periods", Label: "Histories"}},
	{Path: "usageRecordDays", Kind: Int, Flag: "usage-records", Usage: "`DAYS` until usage records are anonymized",
		Control: Control{Section: "periods", Label: "Usage records"}},
	{Path: "voiceMailDays", Kind: Int, Flag: "voice-mail", Usage: "`DAYS` to keep voice mail messages, heard or not",
		Control: Control{Section: "periods", Label: "Voice mail"}},
	{Path: "protectionDays", Kind: Int, Flag: "protection", Control: Control{Label: "Days of protection from customers’ erasures"}},
	{Path: "unauthorizedDays", Kind: Int, Flag: "unauthorized", Usage: "`DAYS` to keep inbound calls without a customer or a SIP user",
		Control: Control{Section: "unauthorized", Label: "Days to keep unauthorized requests"}},
	{Path: "maxUnauthorized", Kind: Int, Flag: "max-unauthorized", Usage: "highest `NUMBER` of unauthorized requests to keep",
		Control: Control{Section: "unauthorized", Label: "Most unauthorized requests to keep"}},
}}

// Holds is the table of legal holds. The portal has the section "settings".
var Holds = Table{Name: "holds", View: v1.Hold{}, Requests: []any{v1.NewHold{}}, Fields: []Field{
	{Path: "customer", ShownAs: "customerId", Kind: Reference, Flag: "customer", Usage: "`CUSTOMER`: id or name; also a removed one",
		Control: Control{Section: "settings", Label: "Customer", Source: "/customers", Hint: "Either a customer or a number."}},
	{Path: "number", Kind: Text, Flag: "number", Usage: "phone `NUMBER`, in any notation",
		Control: Control{Section: "settings", Label: "Number"}},
	{Path: "reason", Kind: Text, Flag: "reason", Usage: "`TEXT` that names the case",
		Control: Control{Section: "settings", Label: "Reason", Required: true, Hint: "Only operators see it."}},
}}
