package fields

import "github.com/conclave-voice/conclave/api/v1"

// Customers is the table of customers. The portal has the section "settings".
var Customers = Table{Name: "customers", View: v1.Customer{}, Requests: []any{v1.NewCustomer{}, v1.CustomerEdit{}}, Fields: []Field{
	{Path: "name", Kind: Text, Column: "name", Flag: "name", EditUsage: "new name",
		Control: Control{Section: "settings", Label: "Name", Required: true}},
	id,
	{Path: "domain", Kind: Text, Column: "sip domain",
		Flag: "domain", Usage: "the customer's own SIP `DOMAIN`, such as acme.example.com; empty: none",
		Control: Control{Section: "settings", Label: "SIP domain",
			Hint: "Optional, such as acme.example.com. New SIP users are in it, so they can have names like 101."}},
}}
