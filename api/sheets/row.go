package sheets

import (
	"cmp"
	"strings"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// Row is a row of an imported spreadsheet. It describes one object.
type Row struct {
	number      int
	nameHeading string            // of the kind's first column
	cells       map[string]string // by heading, without the empty ones
	source      spreadsheet.Row
	// impliedAccount is set if its account is that of the UserOptions.
	impliedAccount bool
	// perCustomer is set if its name is unique only within its customer.
	perCustomer bool
	// firstOfBlock is set if the row is one number of a block.
	firstOfBlock string
}

// Cell returns the text under one of the kind's headings. It is empty if the file lacks the column.
func (r Row) Cell(heading string) string { return r.cells[heading] }

// Name returns the object's name, number or username.
func (r Row) Name() string { return r.cells[r.nameHeading] }

// IDOrName returns the object's id if the row has one, and otherwise its name.
func (r Row) IDOrName() string { return cmp.Or(r.cells["id"], r.Name()) }

// identity is equal for two rows that describe the same object.
func (r Row) identity() string {
	if id := r.cells["id"]; id != "" {
		return id
	}
	name := r.Name()
	if clean, err := store.CleanName(name); err == nil {
		name = clean
	}
	customer := ""
	if r.perCustomer {
		customer = r.cells["customer"]
	}
	return strings.Join([]string{name, r.cells["realm"], r.cells["domain"], r.cells["account"], r.cells["company"], customer}, "\x00")
}
