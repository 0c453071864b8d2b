package fields

import "github.com/conclave-voice/conclave/api/v1"

// People is the table of the people who sign in to the portal.
var People = Table{Name: "people", View: v1.Person{}, Requests: []any{v1.NewPerson{}, v1.EditPerson{}}, Fields: []Field{
	{Path: "email", Kind: Text, Flag: "email", EditUsage: "`ADDRESS` to sign in with",
		Control: Control{Label: "E-mail address", Required: true}},
	{Path: "name", Kind: Text, Flag: "name", Usage: "display name; default: the e-mail address", EditUsage: "display name",
		Control: Control{Label: "Name", Required: true}},
	{Path: "role", Kind: Enum, Default: "customer",
		Flag: "role", Usage: "operator, customer (manages one customer), readonly (reads its data), member or receptionist",
		EditUsage: "operator, customer, readonly, member or receptionist"},
	{Path: "customerId", Kind: Reference, Flag: "customer", Usage: "`CUSTOMER` that the person belongs to: id or name"},
	{Path: "account", ShownAs: "accountId", Kind: Reference,
		Flag: "account", Usage: "`ACCOUNT` that pays for a member's rooms; default: its SIP user's, or the only one",
		EditUsage: "`ACCOUNT` that pays for the rooms that a member creates from now on"},
	{Path: "sipUser", Kind: Reference,
		Flag: "sip-user", Usage: "`USERNAME` of the person's phone", EditUsage: "`USERNAME` of the person's phone; empty: none"},
	{Path: "password", Kind: Secret}, // "people password" prompts for it, which keeps it out of the shell's history
	{Path: "hasAuthenticator", Kind: Bool, Flag: "lost-authenticator"},
	{Path: "hasProvider", Kind: Bool, Flag: "disconnect"},
}}
