package fields

import "github.com/conclave-voice/conclave/api/v1"

// PushGateways is the table of push gateways. The portal has the section "settings".
var PushGateways = Table{Name: "push-gateways", View: v1.PushGateway{}, Requests: []any{v1.PutPushGateway{}}, Fields: []Field{
	{Path: "name", Kind: Text, Control: Control{Label: "Name", Required: true, Hint: "In lower case, such as ios."}},
	{Path: "provider", Kind: Text, Flag: "provider", Usage: "`NAME` in the app's pn-provider, such as apns or fcm",
		Control: Control{Section: "settings", Label: "Provider", Required: true, Hint: "The app’s pn-provider, such as apns or fcm."}},
	{Path: "app", Kind: Text, Flag: "app", Usage: "`ID` in the app's pn-param, or its beginning up to a dot; default: any app",
		Control: Control{Section: "settings", Label: "App", Hint: "Its pn-param, or the beginning of that up to a dot."}},
	{Path: "url", Kind: Text, Control: Control{Section: "settings", Label: "URL", Required: true}},
	{Path: "secret", Kind: Secret, Flag: "secret", Control: Control{Label: "Secret"}},
}}
