package sheets

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// UserOptions complete the rows of a list of SIP users.
type UserOptions struct {
	// Account is that of the rows that name none.
	Account string
	// Prefix precedes each user name. All customers share one space of names, and many have the same extensions.
	Prefix string
}

// minPassword is as in v1.PutSIPUser.
const minPassword = 8

// checkOptions refuses options that do not fit the file.
func (p *plan) checkOptions() error {
	switch {
	case p.options != (UserOptions{}) && p.kind.layouts == nil:
		return errors.New("account and prefix apply only to SIP users; omit them")
	case p.foreign != nil && p.options.Account == "":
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

// foreignCells returns the values of another system's row that a SIP user can have, or nil if the row is left out.
func (p *plan) foreignCells(row spreadsheet.Row) (map[string]string, error) {
	cells, err := p.foreign.read(row)
	if cells == nil {
		p.remarks.add("disabled users are left out", row.Number)
		return nil, nil
	}
	for _, heading := range []string{"pickup group", "e-mail"} {
		if list := splitList(strings.ReplaceAll(cells[heading], "|", ",")); len(list) > 1 {
			cells[heading] = list[0]
			p.remarks.add("only the first "+heading+" is read", row.Number)
		}
	}
	if n := utf8.RuneCountInString(cells["password"]); n > 0 && n < minPassword {
		delete(cells, "password")
		p.remarks.add(fmt.Sprintf("passwords of fewer than %d characters are not read", minPassword), row.Number)
	}
	if p.foreign.cell(row, "mobilenumber") != "" { // in 3CX the number alone makes no mobile ring
		p.remarks.add("mobile numbers are not read, because calls to them are charged; "+
			"to have one ring too, set it in the user's forwarding (conclave users forwarding USER --mobile NUMBER)", row.Number)
	}
	maps.DeleteFunc(cells, func(_, cell string) bool { return cell == "" || cell == clearCell })
	return cells, err
}

// checkCallerID looks up the number in another system's row. That system may have presented any, but a SIP user cannot.
func (p *plan) checkCallerID(ctx context.Context, d Draft, s *step) error {
	if p.foreign == nil || s.Cell("number") == "" {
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

// adjustUser keeps one customer's list from taking over the namesakes of another, and lets a foreign list do without passwords.
func adjustUser(p *plan, s *step, _ object) error {
	if _, moves := s.body["account"]; moves && s.exists() && s.impliedAccount {
		return errors.New("a user of another account has this name; give the names a prefix (--prefix)")
	}
	if p.foreign != nil && !s.exists() && s.body["password"] == nil {
		s.body["password"] = rand.Text()
		p.remarks.add("new users without a password cannot register until you set one", s.number)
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
