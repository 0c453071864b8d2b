package fields

import "github.com/conclave-voice/conclave/api/v1"

// Customers is the table of customers. The portal has the section "settings".
var Customers = Table{Name: "customers", View: v1.Customer{}, Requests: []any{v1.NewCustomer{}, v1.Rename{}}, Fields: []Field{
	{Path: "name", Kind: Text, Column: "name", Flag: "name", Control: Control{Section: "settings", Label: "Name", Required: true}},
	id,
}}
