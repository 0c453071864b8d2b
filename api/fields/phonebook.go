package fields

import "github.com/conclave-voice/conclave/api/v1"

const ownerUsage = "`CUSTOMER` whose list it is: id or name; not needed with a customer's token"

// Contacts is the table of the phone book. The portal has the section "contact".
var Contacts = Table{Name: "contacts", View: v1.Contact{}, Requests: []any{v1.AddContact{}, v1.EditContact{}}, Fields: []Field{
	{Path: "name", Kind: Text, Column: "name", Flag: "name", EditUsage: "new `NAME`",
		Control: Control{Section: "contact", Label: "Name", Required: true}},
	{Path: "company", Kind: Text, Column: "company", Flag: "company", Usage: "`NAME` of the contact's company",
		Control: Control{Section: "contact", Label: "Company"}},
	{Path: "number", Kind: Phone, Column: "number", Flag: "number", Usage: "phone `NUMBER`",
		Control: Control{Section: "contact", Label: "Phone number", Hint: "Such as +49 89 123450."}},
	{Path: "mobile", Kind: Phone, Column: "mobile", Flag: "mobile", Usage: "mobile `NUMBER`",
		Control: Control{Section: "contact", Label: "Mobile number"}},
	{Path: "customerId", Kind: Reference, Column: "customer", Flag: "customer", Usage: ownerUsage},
	id,
}}

// BlockedCallers is the table of blocked callers.
var BlockedCallers = Table{Name: "blocked-callers", View: v1.BlockedCaller{},
	Requests: []any{v1.AddBlockedCaller{}, v1.EditBlockedCaller{}}, Fields: []Field{
		{Path: "number", Kind: Text, Flag: "number", EditUsage: "a `NUMBER`, a prefix that ends in *, or anonymous"},
		{Path: "note", Kind: Text, Flag: "note", Usage: "`TEXT` that says why it is blocked",
			Control: Control{Label: "Note", Hint: "Such as the reason. The caller does not see it."}},
		{Path: "customerId", Kind: Reference, Flag: "customer", Usage: ownerUsage},
	}}
