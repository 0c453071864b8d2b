package fields

import "github.com/conclave-voice/conclave/api/v1"

// Callbacks is the table of the phones that get callbacks. The portal has the section "settings".
var Callbacks = Table{Name: "callbacks", View: v1.Callback{}, Requests: []any{v1.PutCallback{}}, Fields: []Field{
	{Path: "number", Kind: Phone, Control: Control{Label: "Phone number", Required: true, Hint: "With the country code."}},
	{Path: "account", ShownAs: "accountId", Kind: Reference, Flag: "account", Usage: "account that pays: name or id"},
	{Path: "to", Kind: Phone, Flag: "to", Usage: "`NUMBER` to connect the phone to; default: the user dials one",
		Control: Control{Section: "settings", Label: "Connect to", Hint: "Empty: the caller enters a number."}},
	{Path: "pin", Kind: Secret, Flag: "pin", Usage: "4 to 12 digits for the /callback page; without a PIN, the page cannot call the phone",
		Control: Control{Section: "settings", Label: "PIN", Hint: "4 to 12 digits, for the callback web page."}},
	{Path: "keepPin", Kind: Bool, Flag: "keep-pin", Usage: "without --pin, keep the phone's PIN instead of removing it"},
	{Path: "granted", Kind: Bool},
}}
