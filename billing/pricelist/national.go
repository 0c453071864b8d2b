package pricelist

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/nyaruka/phonenumbers/v2"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// northAmerica is the country code of the North American Numbering Plan. None of its area codes begins with 1.
const northAmerica = "1"

// npaNXX is a North American area code with an exchange.
var npaNXX = regexp.MustCompile(`^\(?([2-9]\d\d)\)?[ -]?([2-9]\d\d)$`)

// findCountryCode finds the code that the list's prefixes lack, in the options or by a heading such as NPANXX.
func (r *reader) findCountryCode() error {
	given := strings.TrimPrefix(r.options.CountryCode, "+")
	code, _ := strconv.Atoi(given)
	switch heading := r.columns.heading(Prefix); {
	case given == "" && mentions(plain(heading), []string{"npa", "npanxx", "npanxxx"}):
		r.countryCode = northAmerica
		r.list.Warnings = append(r.list.Warnings, fmt.Sprintf("the column %.80q has North American codes, so they are read as +1", heading))
	case given == "":
		if r.allCodes(npaNXX.MatchString) && !r.inOneCountry() {
			r.list.Warnings = append(r.list.Warnings,
				"all prefixes look like North American codes without the 1, but are read as other countries; if so, add --country-code 1")
		}
	case !phonenumbers.GetSupportedCallingCodes()[code] || given != strconv.Itoa(code):
		return fmt.Errorf("--country-code %q: no country has it; write its digits, such as 1 or 49", r.options.CountryCode)
	case r.columns.at(Country) >= 0:
		return errors.New("the list has a column with country codes; leave --country-code out")
	case given != northAmerica && r.allCodes(func(cell string) bool { return strings.HasPrefix(cell, given) }):
		return fmt.Errorf("all prefixes begin with %s already; leave --country-code out", given)
	default:
		r.countryCode = given
	}
	return nil
}

// allCodes reports whether the prefixes of all rows, as they are written, pass a test.
func (r *reader) allCodes(pass func(string) bool) bool {
	return !slices.ContainsFunc(r.table.Rows, func(row spreadsheet.Row) bool { return !r.isNote(row) && !pass(r.columns.code(row)) })
}

func (r *reader) inOneCountry() bool {
	var first string
	return r.allCodes(func(cell string) bool {
		first = cmp.Or(first, countryOf(cell))
		return strings.HasPrefix(cell, first)
	})
}

// prefixes reads the prefixes of a row, and adds the list's country code unless they plainly have one.
func (r *reader) prefixes(row spreadsheet.Row) (spans, error) {
	code, cell := r.countryCode, row.Lines(r.columns.at(Prefix))
	switch {
	case code == "", strings.HasPrefix(cell, "+"), strings.HasPrefix(cell, "00"), code == northAmerica && strings.HasPrefix(cell, code):
		return r.columns.prefixes(row)
	case strings.Contains(cell, "+"):
		return nil, errors.New("only some of these prefixes have a country code; write them in separate rows")
	case code == northAmerica:
		cell = npaNXX.ReplaceAllString(dashes.Replace(cell), "$1$2") // 212-555 is no range
	}
	list, err := prefixesIn(cell, code)
	for i, s := range list {
		switch {
		case code == northAmerica && (s.beginsWith("10") || s.beginsWith("11")):
			return nil, errors.New("no North American area code begins with 0 or 1; write another country's prefix with +")
		case s.beginsWith(code+"0") && hasTrunkZero(code):
			if list[i] = (span{withoutZero(s.from, code), withoutZero(s.to, code)}); list[i].to-list[i].from != s.to-s.from {
				return nil, errNoRange
			}
		}
	}
	return list, err
}

// withoutZero removes the national prefix that follows a country code.
func withoutZero(prefix int64, code string) int64 {
	national := strconv.FormatInt(prefix, 10)[len(code):]
	n, _ := strconv.ParseInt(code+strings.TrimPrefix(national, "0"), 10, 64) // it has no more digits than before
	return n
}
