package fields

import "github.com/conclave-voice/conclave/api/v1"

// Branding is the table of the operator's or a customer's branding. The logo is uploaded separately.
var Branding = Table{Name: "branding", View: v1.Branding{}, Requests: []any{v1.BrandingEdit{}}, Fields: []Field{
	{Path: "name", Kind: Text, Flag: "name", Usage: "the company's `NAME`, of up to 60 characters", Control: Control{Label: "Name"}},
	{Path: "colour", Kind: Text, Flag: "colour", Usage: "`COLOUR` of links and buttons, in hexadecimal",
		Control: Control{Label: "Colour", Hint: "For links and buttons. It is made darker or lighter where text would be hard to read."}},
}}
