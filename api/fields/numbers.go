package fields

import "github.com/conclave-voice/conclave/api/v1"

var numberRequests = []any{v1.NewAccessNumber{}, v1.AccessNumberEdit{}}

// Numbers is the table of access numbers. The portal has the sections "settings", "conference" and "redirects".
var Numbers = Table{Name: "numbers", View: v1.AccessNumber{}, Requests: numberRequests, Fields: []Field{
	{Path: "number", Kind: Phone, Column: "number", Flag: "number", EditUsage: "new number",
		Control: Control{Label: "Number", Required: true, Hint: "With the country code, such as +49 89 123456."}},
	{Path: "codeSpace", Kind: Text, Column: "code space",
		Flag: "code-space", Usage: "code space whose access codes it accepts; default: one of its own",
		EditUsage: "code space whose access codes it accepts"},
	{Path: "roomId", Kind: Reference, Column: "room",
		Flag: "room", Usage: "dedicated `ROOM`, by id or name: callers join as guests without a code",
		EditUsage: "dedicated `ROOM`, by id or name; \"\": callers are asked for a code"},
	{Path: "customerId", Kind: Reference, Column: "customer",
		Flag: "customer", Usage: "restrict it to the rooms of this `CUSTOMER`: id or name",
		EditUsage: "restrict it to the rooms of this `CUSTOMER`: id or name; \"\": all customers"},
	{Path: "language", Kind: Text, Default: "en", Column: "language", Flag: "language", Usage: "language of the prompts",
		Control: Control{Label: "Language", Required: true, Hint: "Of the prompts, such as en or de."}},
	{Path: "languages", Kind: List, Column: "languages",
		Flag: "languages", Usage: "`LANGUAGES` that callers choose from with the keys 1, 2 and so on, such as en,de,es",
		EditUsage: "`LANGUAGES` that callers choose from, such as en,de; \"\": no language menu",
		Control: Control{Section: "conference", Label: "Language menu",
			Hint: "Languages that callers choose from, such as en, de. Empty: no menu."}},
	{Path: "earlyMedia", Kind: Bool, Column: "early media", Flag: "early-media",
		Usage:     "play prompts and collect the code as early media; the call is answered, and callers pay, from the room on",
		EditUsage: "use early media until the room: the call is answered, and callers pay, from then on",
		Control: Control{Section: "conference", Label: "Early media",
			Hint: "Calls are answered on entering the room. The carrier must pass audio and DTMF."}},
	{Path: "callback", Kind: Bool, Column: "callback",
		Flag: "callback", Usage: "do not answer calls, but call the callers back: see conclave callbacks"},

	{Path: "forwarding.contact", Kind: Text, Column: "forward to",
		Flag: "forward", Usage: "forward its calls to this `SIP-URI` or phone number",
		Control: Control{Label: "Forward to", Required: true, Hint: "Such as +49 171 1234567 or sip:100@pbx.example.com."}},
	{Path: "forwarding.account", Kind: Reference, Column: "account",
		Flag: "account", Usage: "the `ACCOUNT` that pays, by id or name; without --forward, its customer chooses the destination"},
	{Path: "forwarding.trusted", Kind: List, Column: "trusted",
		Flag: "trust", Usage: "with --forward: `NETWORKS` and host names that the phone may redirect calls to",
		Control: Control{Section: "redirects", Label: "Trusted hosts",
			Hint: "Networks and host names that the destination may redirect calls to, one per line."}},
	{Path: "forwarding.elsewhere", Kind: Bool, Column: "elsewhere",
		Flag: "elsewhere", Usage: "with --forward: follow redirects to phone numbers, at the account's cost",
		Control: Control{Section: "redirects", Label: "Follow redirects to phone numbers", Hint: "The account pays for these calls."}},

	{Path: "applicationId", Kind: Reference, Column: "application",
		Flag: "application", Usage: "route its calls to this `APPLICATION`, by id or name: see conclave applications",
		EditUsage: "route its calls to this `APPLICATION`, by id or name"},
	{Path: "application", KeyedAs: "leadsTo", Kind: Enum,
		Flag: "leads-to", EditUsage: "new `KIND` of destination: conference, callback, forward (--forward) or application (--application)"},
	id,
	{Path: "showsWithheld", Kind: Bool, Column: "shows withheld",
		Flag: "shows-withheld", Usage: "let its customer read withheld numbers in the records, as for a toll-free number",
		Control: Control{Section: "settings", Label: "Show withheld numbers",
			Hint: "The customer can read them in its records, as for a toll-free number."}},
}}
