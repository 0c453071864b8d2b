package fields

import "github.com/conclave-voice/conclave/api/v1"

// CallLinks is the table of call links. The portal has the sections "callee" and "limits".
var CallLinks = Table{Name: "call-links", View: v1.ListedCallLink{}, Requests: []any{v1.MakeCallLink{}}, Fields: []Field{
	{Path: "to", Kind: Text,
		Control: Control{Section: "callee", Label: "Calls go to", Required: true,
			Hint: "An extension, a username, a group or one of the access numbers."}},
	{Path: "name", Kind: Text, Flag: "name", Usage: "the callee's name on the page; default: the number or name",
		Control: Control{Section: "callee", Label: "Name that visitors see", Hint: "Such as Acme sales."}},
	{Path: "until", Kind: Time, Flag: "until"},
	{Path: "maxCalls", Kind: Int, Flag: "max-calls", Usage: "limit of concurrent calls by the link; 0: no limit",
		Control: Control{Section: "limits", Label: "Calls at once", Hint: "Empty: no limit."}},
	{Path: "maxCallsPerAddress", Kind: Int, Default: 3,
		Flag: "max-calls-per-address", Usage: "limit of concurrent calls from one IP address; 0: no limit",
		Control: Control{Section: "limits", Label: "Calls at once from one IP address", Hint: "Empty: 3."}},
}}
