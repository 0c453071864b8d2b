package sheets

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// layout is the user list of another phone system. Its headings are compact.
type layout struct {
	product string
	// A heading row has the column username, and one of marks.
	username string
	marks    []string
	// used are the other columns that translate reads.
	used []string
	// translate returns a row's cells under the headings of SIPUsers.
	translate func(cell func(heading string) string) (map[string]string, error)
}

var userLayouts = []layout{
	{"FreePBX", "extension", []string{"secret", "tech"},
		[]string{"name", "secret", "namedpickupgroup", "voicemail", "voicemailenable", "voicemailemail", "outboundcid"}, fromFreePBX},
	{"3CX", "number", []string{"firstname", "authid"},
		[]string{"firstname", "lastname", "emailaddress", "authpassword", "enablevoicemail", "vmenable", "disableexternalcalls", "disabled",
			"outboundcallerid"},
		from3CX},
	{"FusionPBX", "extension", append([]string{"extensionuuid", "domainuuid"}, freeSWITCHColumns...),
		append([]string{"password", "enabled"}, freeSWITCHColumns...), fromFusionPBX},
	{"FreeSWITCH", "id", freeSWITCHColumns, append([]string{"password", "domain"}, freeSWITCHColumns...), fromFreeSWITCH},
	{"Asterisk", "name", []string{"md5secret", "defaultuser", "callerid"},
		[]string{"secret", "md5secret", "realm", "callerid", "namedpickupgroup"}, fromAsterisk},
}

// freeSWITCHColumns are named like the parameters and variables of its directory, on which FusionPBX builds.
var freeSWITCHColumns = []string{"a1hash", "numberalias", "effectivecalleridname", "outboundcalleridnumber", "directoryfirstname",
	"directorylastname", "callgroup", "usercontext"}

// fromFreeSWITCH reads a user of its directory. A name that is not a number has its extension in the alias.
func fromFreeSWITCH(cell func(string) string) (map[string]string, error) {
	cells := map[string]string{
		"name":     cmp.Or(cell("effectivecalleridname"), strings.TrimSpace(cell("directoryfirstname")+" "+cell("directorylastname"))),
		"password": cell("password"), hashHeading: cell("a1hash"), "number": cell("outboundcalleridnumber"), "domain": cell("domain"),
		"pickup group": cell("callgroup"), "extension": cmp.Or(cell("numberalias"), asExtension(cmp.Or(cell("extension"), cell("id")))),
	}
	if context := cell("usercontext"); strings.Contains(context, ".") { // FusionPBX names it like the domain
		cells["domain"] = cmp.Or(cells["domain"], context)
	}
	return cells, nil
}

// fromFusionPBX reads a row of its export of extensions.
func fromFusionPBX(cell func(string) string) (map[string]string, error) {
	cells, err := fromFreeSWITCH(cell)
	cells["enabled"] = cell("enabled")
	return cells, err
}

// fromAsterisk reads a row of the table sippeers.
func fromAsterisk(cell func(string) string) (map[string]string, error) {
	return map[string]string{"password": cell("secret"), hashHeading: cell("md5secret"), "realm": cell("realm"), "number": cell("callerid"),
		"pickup group": cell("namedpickupgroup"), "extension": asExtension(cell("name"))}, nil
}

func isAsteriskHeading(heading string) bool {
	return slices.Contains([]string{"md5cred", "md5secret"}, compact(problem.Excerpt(heading)))
}

// asExtension returns a user name that can be an extension too, and otherwise nothing.
var asExtension = regexp.MustCompile(`^[0-9]{1,6}$`).FindString

// fromFreePBX reads a row of the module Bulk Handler. Its column password is not that of SIP, and voicemail names a context.
func fromFreePBX(cell func(string) string) (map[string]string, error) {
	cells := map[string]string{
		"name": cell("name"), "password": cell("secret"), "pickup group": cell("namedpickupgroup"), "e-mail": cell("voicemailemail"),
		"number": cell("outboundcid"), "extension": cell("extension"),
	}
	enabled := cell("voicemailenable")
	if context := strings.ToLower(cell("voicemail")); context == "novm" || context == "disabled" {
		enabled = cmp.Or(enabled, "no")
	} else if context != "" {
		enabled = cmp.Or(enabled, "yes")
	}
	return cells, putFlag(cells, "voice mail", enabled, "on", "off")
}

// from3CX reads a row of the versions 15 to 20. The last has no passwords.
func from3CX(cell func(string) string) (map[string]string, error) {
	cells := map[string]string{
		"name": strings.TrimSpace(cell("firstname") + " " + cell("lastname")), "password": cell("authpassword"), "e-mail": cell("emailaddress"),
		"number": cell("outboundcallerid"), "extension": cell("number"), "disabled": cell("disabled"),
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
	if !has(l.username) || !slices.ContainsFunc(l.marks, has) {
		return nil
	}
	return f
}

// columns returns those that are read, and -1 for the ones that the file lacks.
func (f *foreignList) columns() (columns []int) {
	for _, heading := range append([]string{f.username}, f.used...) {
		columns = append(columns, slices.Index(f.headings, heading))
	}
	return columns
}

func (f *foreignList) cell(row spreadsheet.Row, heading string) string {
	if cell := row.Cell(slices.Index(f.headings, heading)); !isNull(cell) {
		return spreadsheet.Unescape(cell)
	}
	return ""
}

// read is translate with the user name.
func (f *foreignList) read(row spreadsheet.Row) (map[string]string, error) {
	cell := func(heading string) string { return f.cell(row, heading) }
	cells, err := f.translate(cell)
	cells["username"] = cell(f.username)
	if flag, read := cells["enabled"]; read && flag == "" && slices.Contains(f.headings, "enabled") { // PHP writes false as nothing
		cells["enabled"] = "no"
	}
	return cells, err
}
