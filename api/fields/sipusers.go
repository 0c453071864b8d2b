package fields

import "github.com/conclave-voice/conclave/api/v1"

var sipUserRequests = []any{v1.NewSIPUser{}, v1.PutSIPUser{}, v1.SIPUserEdit{}}

// SIPUsers is the table of SIP users. The portal has the sections "settings" and "more".
var SIPUsers = Table{Name: "sip-users", View: v1.SIPUser{}, Requests: sipUserRequests, Fields: []Field{
	{Path: "username", Kind: Text, Column: "username", Flag: "username", EditUsage: "new username; the user's devices then need new URLs",
		Control: Control{Label: "Username", Required: true}},
	{Path: "realm", Kind: Text, Column: "realm", Flag: "realm",
		Usage: "realm of digest authentication: the node's, or the customer's SIP domain"},
	{Path: "account", ShownAs: "accountId", Kind: Reference, Column: "account",
		Flag: "account", Usage: "`ACCOUNT` that the user belongs to: id or name"},
	{Path: "password", Kind: Secret, Column: "password", Flag: "password",
		Control: Control{Label: "New password", Hint: "Empty: unchanged. A new username needs one, and new URLs for the devices."}},
	{Path: "passwordHash", Kind: Secret, Column: "password hash", Flag: "password-hash"},
	{Path: "callsOut", Kind: Bool, Column: "calls out",
		Flag: "calls-out", Usage: "allow dialling outside numbers, within the account's limits; =false forbids it",
		Control: Control{Section: "settings", Label: "May dial outside numbers", Hint: "The account pays, within its limits."}},
	{Path: "name", Kind: Text, Column: "name", Flag: "name", Usage: "display `NAME` that called phones show",
		Control: Control{Label: "Display name", Hint: "Called phones show it."}},
	{Path: "number", Kind: Phone, Column: "number",
		Flag: "number", Usage: "caller ID of outside calls: an access `NUMBER` of the customer; empty: the account's"},
	{Path: "extension", Kind: Text, Column: "extension",
		Flag: "extension", Usage: "the `DIGITS` that colleagues dial, up to six; empty removes them",
		Control: Control{Label: "Extension", Hint: "Up to six digits that colleagues dial, such as 101."}},
	{Path: "pickupGroup", Kind: Text, Column: "pickup group",
		Flag: "pickup-group", Usage: "`NAME` of the group whose calls the user picks up by the group code",
		Control: Control{Section: "more", Label: "Pickup group", Hint: "Users with the same name here pick up one another’s calls."}},
	{Path: "voiceMail", Kind: Enum, Column: "voice mail",
		Flag: "voice-mail", Usage: "whether unanswered calls go to the mailbox: on, off, or default for the customer's"},
	{Path: "email", Kind: Text, Column: "e-mail", Flag: "email", Usage: "e-mail `ADDRESS` of the person who uses the phone",
		Control: Control{Label: "E-mail address", Hint: "Gets the voice messages, if it is that of one of the customer’s people."}},
	{Path: "recordCalls", Kind: Enum,
		Flag: "record-calls", Usage: "which calls are recorded, if the customer may record: on-demand (by the user's button), always or off"},
	{Path: "pbx", Kind: Bool, Flag: "pbx", Usage: "make it the trunk of a PBX, which gets the dialled number and presents its own numbers",
		Control: Control{Section: "pbx", Label: "This user is a PBX",
			Hint: "It gets the dialled number, and may present any number that leads to it."}},
	{Path: "pbxAddress", Kind: Text,
		Flag: "pbx-address", Usage: "`ADDRESS` of a PBX that does not register: IP[:PORT][;transport=tcp or tls]",
		Control: Control{Section: "pbx", Label: "Address of the PBX", OperatorOnly: true,
			Hint: "Such as 192.0.2.7 or 192.0.2.7:5080;transport=tcp. Empty: it registers."}},
	{Path: "pbxSecondAddress", Kind: Text, Flag: "pbx-second-address", Usage: "`ADDRESS` that is called when the PBX fails or is silent",
		Control: Control{Section: "pbx", Label: "Second address", OperatorOnly: true, Hint: "Called when the PBX fails or is silent."}},
	{Path: "pbxTrustUdp", Kind: Bool,
		Flag: "pbx-trust-udp", Usage: "ask the PBX's addresses for no password over UDP either; only where nobody can forge them",
		Control: Control{Section: "pbx", Label: "Trust these addresses over UDP", OperatorOnly: true,
			Hint: "Its calls then need no password. Only for a network in which nobody can forge them."}},
	{Path: "pbxChannels", Kind: Int, Flag: "pbx-channels", Usage: "limit of the PBX's concurrent calls, in and out together; 0: none",
		Control: Control{Section: "pbx", Label: "Channels", OperatorOnly: true, Hint: "Concurrent calls, in and out together. Empty: no limit."}},
	{Path: "pbxFallback", Kind: Phone, Flag: "pbx-fallback", Usage: "`NUMBER` that is called while the PBX is unreachable",
		Control: Control{Section: "pbx", Label: "Fallback number", Hint: "Called while the PBX is unreachable. The account pays."}},
}}

// CallForwarding is the table of a SIP user's call forwarding. The portal has the sections "destinations" and "settings".
var CallForwarding = Table{Name: "forwarding", View: v1.CallForwarding{}, Requests: []any{v1.CallForwardingEdit{}}, Fields: []Field{
	{Path: "always", Kind: Text, Flag: "always", Usage: "`DESTINATION` of all calls",
		Control: Control{Section: "destinations", Label: "All calls"}},
	{Path: "busy", Kind: Text, Flag: "busy", Usage: "`DESTINATION` when the user is busy, declines the call, or has do not disturb on",
		Control: Control{Section: "destinations", Label: "When busy or declined"}},
	{Path: "noAnswer", Kind: Text, Flag: "no-answer", Usage: "`DESTINATION` after the office's ring time",
		Control: Control{Section: "destinations", Label: "When not answered"}},
	{Path: "unregistered", Kind: Text, Flag: "unregistered", Usage: "`DESTINATION` when no phone is registered or can be reached",
		Control: Control{Section: "destinations", Label: "When no phone is online"}},
	{Path: "mobile", Kind: Text,
		Flag: "mobile", Usage: "outside `NUMBER` that rings with the phones, and accepts a call with the key 1",
		Control: Control{Section: "destinations", Label: "Mobile that rings too"}},
	{Path: "doNotDisturb", Kind: Bool, Flag: "do-not-disturb", Usage: "keep the user's phones from ringing; =false turns it off",
		Control: Control{Section: "settings", Label: "Do not disturb", Hint: "The phones do not ring, and the user counts as busy."}},
}}

// SpeedDials is the table of a SIP user's own speed dials.
var SpeedDials = Table{Name: "speed-dials", View: v1.SpeedDials{}, Requests: []any{v1.SpeedDials{}}, Fields: []Field{
	{Path: "speedDials", Kind: Map},
}}
