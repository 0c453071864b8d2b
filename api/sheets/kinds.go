package sheets

// Kind is a type of object that has a spreadsheet.
type Kind struct {
	// Name is the plural that URLs and file names use, such as "sip-users".
	Name string

	singular string
	columns  []column // the first one is the object's name
	// replaced are the nested objects of a request that the API replaces whole. A row that changes one field sends the others too.
	replaced []string
	// swappable is a unique and optional field of the request, whose values the rows of one file may swap.
	swappable string
	// layouts are those of other products, whose files are read too.
	layouts []layout
	// adjust applies the kind's own rules to a row whose request is prepared. It may be nil.
	adjust func(p *plan, s *step, current object) error
}

// column maps a heading to a field of the API's JSON. Headings match regardless of case, spaces and punctuation.
type column struct {
	heading string
	view    string // path of the field in a response; empty if it is write-only
	body    string // path of the field in a request; empty if it is read-only
	form    cellForm
}

var idColumn = column{"id", "id", "", textCell}

// Kinds are all kinds that have a spreadsheet.
var Kinds = []Kind{Customers, Accounts, Rooms, Numbers, SIPUsers}

// Customers is the spreadsheet of customers.
var Customers = Kind{Name: "customers", singular: "customer", columns: []column{
	{"name", "name", "name", textCell},
	idColumn,
}}

// Accounts is the spreadsheet of accounts.
var Accounts = Kind{Name: "accounts", singular: "account", adjust: adjustAccount, columns: []column{
	{"name", "name", "name", textCell},
	{"customer", "customerId", "customerId", referenceCell},
	{"tariff", "tariffId", "tariffId", referenceCell},
	{"product", "productId", "productId", referenceCell},
	{"balance", "balance", "", moneyCell},
	{"opening balance", "", "openingBalance", moneyCell},
	{"currency", "currency", "", textCell},
	{"credit limit", "creditLimit", "creditLimit", moneyCell},
	{"low balance", "lowBalance", "lowBalance", moneyCell},
	{"offline credit", "offlineCredit", "offlineCredit", moneyCell},
	{"max participants", "maxParticipants", "maxParticipants", countCell},
	{"blocked", "blocked", "blocked", flagCell},
	{"calls to", "calls.to", "calls.to", listCell},
	{"calls per minute", "calls.perMinute", "calls.perMinute", moneyCell},
	{"calls at once", "calls.atOnce", "calls.atOnce", countCell},
	{"calls a day", "calls.aDay", "calls.aDay", moneyCell},
	{"calls from", "calls.from", "calls.from", phoneCell},
	idColumn,
}}

// Numbers is the spreadsheet of access numbers.
var Numbers = Kind{Name: "numbers", singular: "number", replaced: []string{"forwarding"}, columns: []column{
	{"number", "number", "number", phoneCell},
	{"code space", "codeSpace", "codeSpace", textCell},
	{"room", "roomId", "roomId", referenceCell},
	{"customer", "customerId", "customerId", referenceCell},
	{"language", "language", "language", textCell},
	{"languages", "languages", "languages", listCell},
	{"early media", "earlyMedia", "earlyMedia", flagCell},
	{"callback", "callback", "callback", flagCell},
	{"forward to", "forwarding.contact", "forwarding.contact", textCell},
	{"account", "forwarding.account", "forwarding.account", referenceCell},
	{"trusted", "forwarding.trusted", "forwarding.trusted", listCell},
	{"elsewhere", "forwarding.elsewhere", "forwarding.elsewhere", flagCell},
	{"application", "applicationId", "applicationId", referenceCell},
	idColumn,
}}

// SIPUsers is the spreadsheet of SIP users.
var SIPUsers = Kind{Name: "sip-users", singular: "SIP user", swappable: "extension", layouts: userLayouts, adjust: adjustUser, columns: []column{
	{"username", "username", "username", textCell},
	{"realm", "realm", "realm", textCell},
	{"account", "accountId", "account", referenceCell},
	{"password", "", "password", secretCell},
	{"calls out", "callsOut", "callsOut", flagCell},
	{"name", "name", "name", textCell},
	{"number", "number", "number", phoneCell},
	{"extension", "extension", "extension", textCell},
	{"pickup group", "pickupGroup", "pickupGroup", textCell},
	{"voice mail", "voiceMail", "voiceMail", wordCell},
	{"e-mail", "email", "email", textCell},
}}
