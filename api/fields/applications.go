package fields

import "github.com/conclave-voice/conclave/api/v1"

// Applications is the table of applications. The portal has the section "advanced".
var Applications = Table{
	Name: "applications", View: v1.Application{}, Requests: []any{v1.NewApplication{}, v1.ApplicationEdit{}},
	Fields: []Field{
		{Path: "name", Kind: Text, Control: Control{Label: "Name", Required: true}},
		{Path: "account", ShownAs: "accountId", Kind: Reference, Flag: "account", Usage: "account that pays for its calls: name or id"},
		{Path: "script", Kind: Text, Flag: "script"},
		{Path: "variables", Kind: Map, Flag: "set"},
		{Path: "replaceVariables", Kind: Bool, Flag: "replace-variables", EditUsage: "remove the variables that --set does not name"},
		{Path: "url", Kind: Text,
			Flag: "url", Usage: "`URL` of the customer application: https://, wss://, or client: if it connects to a node",
			Control: Control{Label: "URL", Hint: "Of a server that controls the calls by the jambonz protocol. " +
				"The script then runs only if the server fails. Write client: if the server connects to the API instead."}},
		{Path: "fallbackUrl", Kind: Text, Flag: "fallback-url", Usage: "`URL` that is used when the application at --url fails",
			Control: Control{Section: "advanced", Label: "Fallback URL", Hint: "Used when the URL fails."}},
		{Path: "statusUrl", Kind: Text, Flag: "status-url", Usage: "`URL` that receives call status updates and application errors",
			Control: Control{Section: "advanced", Label: "Status URL", Hint: "Receives call status and errors by HTTP."}},
		{Path: "dialect", Kind: Enum, Flag: "dialect", Usage: "`NAME` of the behaviour where they differ: conclave (the default) or jambonz",
			Control: Control{Section: "advanced", Label: "Dialect", Hint: "Choose jambonz for a server written for it.",
				Choices: []Choice{{"conclave", "Conclave"}, {"jambonz", "jambonz"}}}},
		{Path: "homeSite", Kind: Text, Flag: "home-site", Usage: "`SITE` of its conferences",
			Control: Control{Section: "advanced", Label: "Home site", Hint: "Where its conferences run."}},
		{Path: "phones", Kind: Bool,
			Flag: "phones", Usage: "handle the calls of the account's SIP users that go neither to an access number nor to a colleague",
			Control: Control{Section: "advanced", Label: "Handles calls from the account’s phones",
				Hint: "To anything that is neither an access number nor a colleague."}},
		{Path: "trusted", Kind: List, Flag: "trust", Usage: "`NETWORKS` and names of SIP hosts that it may call",
			Control: Control{Section: "advanced", Label: "Trusted SIP hosts", OperatorOnly: true,
				Hint: "Networks and host names that it may call, one in each line."}},
		{Path: "carriers", Kind: List,
			Flag: "carriers", Usage: "`NAMES` of the carriers that a target may choose as its trunk, at the usual price",
			Control: Control{Section: "advanced", Label: "Carriers", OperatorOnly: true,
				Hint: "Those that it may choose for a call, one name in each line."}},
		{Path: "referNumbers", Kind: Bool,
			Flag: "refer-numbers", Usage: "allow sip:refer to phone numbers; the account pays one minute for each",
			Control: Control{Section: "advanced", Label: "May transfer calls to phone numbers by REFER", OperatorOnly: true,
				Hint: "The account pays one minute for each."}},
		{Path: "newSecret", Kind: Bool, Flag: "new-secret", EditUsage: "sign its requests with a new secret, and print the secret"},
	},
}
