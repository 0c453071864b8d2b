package fields

import "github.com/conclave-voice/conclave/api/v1"

var ruleTransports = []Choice{
	{"", "Any"}, {"udp", "UDP"}, {"tcp", "TCP"}, {"tls", "TLS"}, {"mtls", "TLS with a client certificate"},
	{"ws", "WebSocket"}, {"wss", "Secure WebSocket"},
}

// CallRules is the table of call-handling rules. The portal has the section "settings".
var CallRules = Table{Name: "call-rules", View: v1.CallRule{}, Requests: []any{v1.NewCallRule{}, v1.CallRuleEdit{}}, Fields: []Field{
	{Path: "action", Kind: Enum, Flag: "action", EditUsage: "trust, digest or refuse",
		Control: Control{Section: "settings", Label: "Action", Hint: "Trust your carriers and gateways. Ask phones for their password.",
			Choices: []Choice{{"trust", "Trust"}, {"digest", "Ask for a SIP password"}, {"refuse", "Refuse"}}}},
	{Path: "source", Kind: Text,
		Flag: "source", Usage: "`NETWORK` that the call comes from, such as 192.0.2.0/24",
		EditUsage: "`NETWORK` that the call comes from; \"\": any",
		Control: Control{Section: "settings", Label: "Source",
			Hint: "An IP address or a network, such as 192.0.2.0/24. Trusting any address admits everybody."}},
	{Path: "transport", Kind: Enum,
		Flag: "transport", Usage: "udp, tcp, tls, mtls (TLS with the certificate of a carrier), ws or wss",
		EditUsage: "udp, tcp, tls, mtls (TLS with the certificate of a carrier), ws or wss; \"\": any",
		Control: Control{Section: "settings", Label: "Transport", Hint: "Trust covers WebSockets only if you choose them here.",
			Choices: ruleTransports}},
	{Path: "called", Kind: Text,
		Flag: "called", Usage: "`PATTERN` of the called number: * matches any sequence, ? any one character",
		EditUsage: "`PATTERN` of the called number; \"\": any",
		Control:   Control{Section: "settings", Label: "Called number", Hint: "* stands for any characters and ? for one, as in 4989*."}},
	{Path: "position", Kind: Int, Flag: "position", Usage: "rules are tried by ascending position",
		Control: Control{Section: "settings", Label: "Position", Required: true, Hint: "Rules with lower positions are tried first."}},
}}
