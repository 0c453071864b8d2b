package sheets

import (
	"github.com/conclave-voice/conclave/api/fields"
)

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
	// aliases are the compact headings that other products have for some columns.
	aliases map[string]string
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

func columnsOf(table fields.Table) (columns []column) {
	for _, f := range table.Fields {
		if f.Column == "" {
			continue
		}
		c := column{heading: f.Column, form: cellForms[f.Kind]}
		if table.Readable(f) {
			c.view = f.ViewPath()
		}
		if table.Writable(f) {
			c.body = f.Path
		}
		columns = append(columns, c)
	}
	return columns
}

var cellForms = map[fields.Kind]cellForm{
	fields.Text:      textCell,
	fields.Enum:      wordCell,
	fields.Code:      codeCell,
	fields.Secret:    secretCell,
	fields.Phone:     phoneCell,
	fields.Reference: referenceCell,
	fields.Bool:      flagCell,
	fields.Int:       countCell,
	fields.Money:     moneyCell,
	fields.Duration:  countCell,
	fields.List:      listCell,
	fields.Map:       pairsCell,
	fields.Time:      timeCell,
	fields.Date:      dayCell,
	fields.Dates:     daysCell,
}

var idColumn = column{"id", "id", "", textCell}

// Kinds are all kinds that have a spreadsheet.
var Kinds = []Kind{Customers, Accounts, Rooms, Numbers, SIPUsers, Contacts}

// Customers is the spreadsheet of customers.
var Customers = Kind{Name: "customers", singular: "customer", columns: columnsOf(fields.Customers)}

// Accounts is the spreadsheet of accounts.
var Accounts = Kind{Name: "accounts", singular: "account", adjust: adjustAccount, columns: columnsOf(fields.Accounts)}

// Rooms is the spreadsheet of rooms.
var Rooms = Kind{Name: "rooms", singular: "room", columns: columnsOf(fields.Rooms)}

// Numbers is the spreadsheet of access numbers.
var Numbers = Kind{Name: "numbers", singular: "number", replaced: []string{"forwarding"}, adjust: adjustNumber,
	columns: columnsOf(fields.Numbers)}

// SIPUsers is the spreadsheet of SIP users.
var SIPUsers = Kind{Name: "sip-users", singular: "SIP user", swappable: "extension", layouts: userLayouts, adjust: adjustUser,
	columns: append(columnsOf(fields.SIPUsers), userFilters...), aliases: userAliases}

func (k Kind) hasUsers() bool { return k.layouts != nil }
