package sheets

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// layout is the user list of another phone system. Its headings are compact.
type layout struct {
	product string
	// A heading row has the column extension, and one of marks.
	extension string
	marks     []string
	// used are the other columns that translate reads.
	used []string
	// translate returns a row's cells under the headings of SIPUsers, or nil for a disabled user.
	translate func(cell func(heading string) string) (map[string]string, error)
}

var userLayouts = []layout{
	{"FreePBX", "extension", []string{"secret", "tech"},
		[]string{"name", "secret", "namedpickupgroup", "voicemail", "voicemailenable", "voicemailemail", "outboundcid"}, fromFreePBX},
	{"3CX", "number", []string{"firstname", "authid"},
		[]string{"firstname", "lastname", "emailaddress", "authpassword", "enablevoicemail", "vmenable", "disableexternalcalls", "disabled",
			"outboundcallerid"},
		from3CX},
}

// fromFreePBX reads a row of the module Bulk Handler. Its column password is not that of SIP, and voicemail names a context.
func fromFreePBX(cell func(string) string) (map[string]string, error) {
	cells := map[string]string{
		"name": cell("name"), "password": cell("secret"), "pickup group": cell("namedpickupgroup"), "e-mail": cell("voicemailemail"),
		"number": numberIn(cell("outboundcid")),
	}
	enabled := cell("voicemailenable")
	if context := strings.ToLower(cell("voicemail")); context == "novm" || context == "disabled" {
		enabled = cmp.Or(enabled, "no")
	} else if context != "" {
		enabled = cmp.Or(enabled, "yes")
	}
	return cells, putFlag(cells, "voice mail", enabled, "on", "off")
}

// numberIn returns the number of a caller ID such as "Acme" <5550100>.
func numberIn(callerID string) string {
	return strings.Trim(callerID[strings.LastIndex(callerID, "<")+1:], "> ")
}

// from3CX reads a row of the versions 15 to 20. The last has no passwords.
func from3CX(cell func(string) string) (map[string]string, error) {
	cells := map[string]string{
		"name": strings.TrimSpace(cell("firstname") + " " + cell("lastname")), "password": cell("authpassword"), "e-mail": cell("emailaddress"),
		"number": cell("outboundcallerid"),
	}
	disabled, err := spreadsheet.Flag(cell("disabled"))
	if err != nil {
		return cells, fmt.Errorf("disabled %q: %w", problem.Excerpt(cell("disabled")), err)
	} else if disabled {
		return nil, nil
	}
	return cells, cmp.Or(putFlag(cells, "voice mail", cmp.Or(cell("vmenable"), cell("enablevoicemail")), "on", "off"),
		putFlag(cells, "calls out", cell("disableexternalcalls"), "no", "yes"))
}

// putFlag sets a cell to one of two words, unless the flag is empty.
func putFlag(cells map[string]string, heading, flag, ifSet, ifClear string) error {
	switch set, err := spreadsheet.Flag(flag); {
	case flag == "":
	case err != nil:
		return fmt.Errorf("%s %q: %w", heading, problem.Excerpt(flag), err)
	case set:
		cells[heading] = ifSet
	default:
		cells[heading] = ifClear
	}
	return nil
}

// foreignList is a file that has a layout.
type foreignList struct {
	layout
	headings []string // compact, by column
}

// match returns nil unless a row has the layout's headings.
func (l layout) match(row spreadsheet.Row) *foreignList {
	f := &foreignList{layout: l}
	for at := range row.Cells {
		f.headings = append(f.headings, compact(problem.Excerpt(row.Cell(at))))
	}
	has := func(heading string) bool { return slices.Contains(f.headings, heading) }
	if !has(l.extension) || !slices.ContainsFunc(l.marks, has) {
		return nil
	}
	return f
}

// columns returns those that are read, and -1 for the ones that the file lacks.
func (f *foreignList) columns() (columns []int) {
	for _, heading := range append([]string{f.extension}, f.used...) {
		columns = append(columns, slices.Index(f.headings, heading))
	}
	return columns
}

func (f *foreignList) cell(row spreadsheet.Row, heading string) string {
	return spreadsheet.Unescape(row.Cell(slices.Index(f.headings, heading)))
}

// read is translate with the extension, which both systems also use as the user name.
func (f *foreignList) read(row spreadsheet.Row) (map[string]string, error) {
	cell := func(heading string) string { return f.cell(row, heading) }
	cells, err := f.translate(cell)
	if cells != nil {
		cells["username"], cells["extension"] = cell(f.extension), cell(f.extension)
	}
	return cells, err
}
