package sheets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// UserOptions complete the rows of a list of SIP users.
type UserOptions struct {
	// Account is that of the rows that name none.
	Account string
	// Prefix precedes each user name. Customers without a SIP domain share one space of names, and many have the same extensions.
	Prefix string
	// HashRealm is the realm of the password hashes, if the rows name none.
	HashRealm string
}

// userFilters are columns that decide whether a row is imported. They are no fields of a user.
var userFilters = []column{{heading: "domain"}, {heading: "enabled"}, {heading: "disabled"}}

// userAliases make the tables subscriber of Kamailio and OpenSIPS, and ps_auths of Asterisk, readable. These have a column username.
var userAliases = map[string]string{
	"ha1": hashHeading, "a1hash": hashHeading, "md5cred": hashHeading, "md5secret": hashHeading,
	"secret": "password", "emailaddress": "e-mail", "displayname": "name", "callerid": "number",
}

// checkOptions refuses options that do not fit the file.
func (p *plan) checkOptions() error {
	switch {
	case p.options != (UserOptions{}) && !p.kind.hasUsers():
		return errors.New("account, prefix and hashRealm apply only to SIP users; omit them")
	case p.foreign != nil && p.options.Account == "" && len(p.columnsOf(referenceCell)) == 0:
		return fmt.Errorf("a list from %s names no account; give one (--account)", p.foreign.product)
	}
	return nil
}

// complete applies the options to a row.
func (o UserOptions) complete(l *Row) {
	if l.Name() != "" {
		l.cells[l.nameHeading] = o.Prefix + l.Name()
	}
	if o.Account != "" {
		l.impliedAccount, l.cells["account"] = l.cells["account"] == "", cmp.Or(l.cells["account"], o.Account)
	}
}

// foreignCells returns the values of a row that has a layout.
func (p *plan) foreignCells(row spreadsheet.Row) (map[string]string, error) {
	cells, err := p.foreign.read(row)
	for _, heading := range []string{"pickup group", "e-mail"} {
		if list := splitList(strings.ReplaceAll(cells[heading], "|", ",")); len(list) > 1 {
			cells[heading] = list[0]
			p.remarks.add("only the first "+heading+" is read", row.Number)
		}
	}
	if p.foreign.cell(row, "mobilenumber") != "" { // in 3CX the number alone makes no mobile ring
		p.remarks.add("mobile numbers are not read, because calls to them are charged; "+
			"to have one ring too, set it in the user's forwarding (conclave users forwarding USER --mobile NUMBER)", row.Number)
	}
	maps.DeleteFunc(cells, func(_, cell string) bool { return cell == "" || cell == clearCell })
	return cells, err
}

// tidyUser turns the cells of a row into values that a SIP user can have. It reports false for a row that is left out.
func (p *plan) tidyUser(cells map[string]string, line int) (enabled bool, err error) {
	if p.lenient {
		maps.DeleteFunc(cells, func(_, cell string) bool { return isNull(cell) })
		name, number := splitCallerID(cells["number"])
		cells["name"], cells["number"] = cmp.Or(cells["name"], name), number
	}
	for _, heading := range []string{"enabled", "disabled"} {
		switch set, err := spreadsheet.Flag(cells[heading]); {
		case err != nil:
			return true, fmt.Errorf("%s %q: %w", heading, problem.Excerpt(cells[heading]), err)
		case cells[heading] != "" && set == (heading == "disabled"):
			p.remarks.add("disabled users are left out", line)
			return false, nil
		}
	}
	p.chooseCredential(cells, line)
	return true, nil
}

// isNull reports whether a cell is how a database's client writes a missing value.
func isNull(cell string) bool { return cell == "NULL" || cell == `\N` }

// splitCallerID reads a number alone, or one like "Acme" <5550100>.
func splitCallerID(text string) (name, number string) {
	at := strings.LastIndex(text, "<")
	return strings.Trim(text[:max(at, 0)], `" `), strings.Trim(text[at+1:], "> ")
}

// checkCallerID looks up the number in another system's row. That system may have presented any, but a SIP user cannot.
func (p *plan) checkCallerID(ctx context.Context, d Draft, s *step) error {
	if !p.kind.hasUsers() || !p.lenient || s.Cell("number") == "" {
		return nil
	}
	owned, err := d.OwnsNumber(ctx, s.Cell("account"), s.Cell("number"))
	s.strangeNumber = !owned
	return err
}

func (p *plan) dropStrangeNumber(s *step) {
	if s.strangeNumber {
		delete(s.cells, "number")
		p.remarks.add("caller IDs that are not access numbers of the customer are not read; add the numbers, and import the list again",
			s.number)
	}
}

// adjustUser keeps one customer's list from taking over the namesakes of another, and lets a list do without passwords.
func adjustUser(p *plan, s *step, _ object) error {
	if _, moves := s.body["account"]; moves && s.exists() && s.impliedAccount {
		return errors.New("a user of another account has this name; give the customer a SIP domain, or the names a prefix (--prefix)")
	}
	if s.exists() {
		return nil
	}
	if err := checkUsername(strings.TrimPrefix(store.LocalName(s.Name()), p.options.Prefix)); err != nil {
		return err
	}
	p.generatePassword(s)
	return nil
}

var (
	// usernames is as in the API's paths. A new user's name is in no request body, so no schema checks it.
	usernames = regexp.MustCompile(`^[A-Za-z0-9._~!$&'()*+,;=-]{1,128}$`)
	// formattedNumber is what a spreadsheet makes of an extension: 201.0, 1,203 or 2.01E+02.
	formattedNumber = regexp.MustCompile(`^(\d+[.,]00?|\d{1,3}[.,']\d{3}|[\d.,]+[Ee]\+\d+)$`)
)

func checkUsername(name string) error {
	switch {
	case formattedNumber.MatchString(name):
		return fmt.Errorf("username %q: a spreadsheet has formatted it as a number; format the column as text", problem.Excerpt(name))
	case !usernames.MatchString(name):
		return fmt.Errorf("username %q: write up to 128 ASCII letters, digits and signs such as . _ - +, without spaces", problem.Excerpt(name))
	}
	return nil
}

// remarks are warnings with the numbers of their lines.
type remarks map[string][]string

func (r remarks) add(text string, line int) {
	if lines := r[text]; len(lines) == 0 || lines[len(lines)-1] != strconv.Itoa(line) { // the numbers of a block share a line
		r[text] = append(lines, strconv.Itoa(line))
	}
}

func (r remarks) warnings() (all []string) {
	const maxNamed = 20
	for _, text := range slices.Sorted(maps.Keys(r)) {
		lines := r[text]
		text += ": line " + strings.Join(lines[:min(len(lines), maxNamed)], ", ")
		if len(lines) > maxNamed {
			text += fmt.Sprintf(" and %d more", len(lines)-maxNamed)
		}
		all = append(all, text)
	}
	return all
}
