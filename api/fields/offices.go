package fields

import "github.com/conclave-voice/conclave/api/v1"

// Offices is the table of a customer's phone system. The portal has the section "settings".
var Offices = Table{Name: "office", View: v1.Office{}, Requests: []any{v1.OfficeEdit{}}, Fields: []Field{
	{Path: "voiceMail", Kind: Bool,
		Flag: "voice-mail", Usage: "send unanswered calls to the mailbox, for users without a setting of their own; =false stops it",
		Control: Control{Section: "settings", Label: "Unanswered calls go to voice mail",
			Hint: "A SIP user’s own setting takes precedence."}},
	{Path: "intercom", Kind: Bool, Flag: "intercom", Usage: "let users ask a colleague's phone to answer by itself; =false stops it",
		Control: Control{Section: "settings", Label: "Allow intercom", Hint: "A user can make a colleague’s phone answer by itself."}},
	{Path: "ringSeconds", Kind: Duration,
		Flag: "ring-time", Usage: "how long phones ring before a call is forwarded or goes to the mailbox; 0: 20s",
		Control: Control{Section: "settings", Label: "Ring time in seconds", Hint: "Then a call is forwarded, or goes to voice mail."}},
	{Path: "parkSeconds", Kind: Duration, Flag: "park-time", Usage: "how long a call stays parked before it rings back; 0: 2m",
		Control: Control{Section: "settings", Label: "Park time in seconds", Hint: "Then a parked call rings back."}},
	{Path: "recording.allowed", Kind: Bool,
		Flag: "allow-recording", Usage: "for operators: let the customer's users and queues record calls; =false stops it"},
	{Path: "recording.announce", Kind: Bool, Default: true,
		Flag: "record-announce", Usage: "tell both parties that a call is recorded; =false is illegal in many countries"},
	{Path: "recording.retentionDays", Kind: Int,
		Flag: "record-retention", Usage: "`DAYS` for which later call recordings are kept; 0: the node's default"},
	{Path: "codes", Kind: Map, Flag: "code"},
	{Path: "speedDials", Kind: Map, Flag: "speed-dial"},

	// The subcommands of "conclave emergency" set these.
	{Path: "emergency.frontDesk", Kind: List},
	{Path: "emergency.locations", Kind: Objects},
	{Path: "emergency.removeLocations", Kind: List},
}}
