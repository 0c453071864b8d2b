package pricelist

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/nyaruka/phonenumbers/v2"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

const (
	// maxPrefix is how long the beginning of a number may be (E.164).
	maxPrefix = 15
	// maxRange bounds 49160-49163: more would be a slip.
	maxRange = 10_000
)

// span is a range of prefixes of one length. They include the country code, so none begins with 0.
type span struct{ from, to int64 }

type spans []span

func (list spans) count() (n int) {
	for _, s := range list {
		n += int(s.to-s.from) + 1
	}
	return n
}

func (list spans) all(yield func(string) bool) {
	for _, s := range list {
		for n := s.from; n <= s.to; n++ {
			if !yield(strconv.FormatInt(n, 10)) {
				return
			}
		}
	}
}

// code returns the prefixes of a row as they are written.
func (c columns) code(row spreadsheet.Row) string {
	if at := c.at(Prefix); at >= 0 {
		return row.Cell(at)
	}
	return strings.TrimSpace(row.Cell(c.at(Country)) + " " + row.Cell(c.at(Area)))
}

// prefixes reads the prefixes of a row.
func (c columns) prefixes(row spreadsheet.Row) (spans, error) {
	country := row.Cell(c.at(Country))
	if at := c.at(Prefix); at >= 0 {
		list, err := prefixesIn(row.Lines(at), "")
		if code, notDigits := digitsIn(country, false); err == nil && notDigits == nil &&
			slices.ContainsFunc(list, func(s span) bool { return !s.beginsWith(code) }) {
			return nil, fmt.Errorf("it does not begin with its country code %s; if it is an area code, say so with --column area=%d", code, at+1)
		}
		return list, err
	}
	codes, err := prefixesIn(country, "")
	area := row.Lines(c.at(Area))
	switch {
	case err != nil || area == "":
		return codes, err
	case codes.count() != 1:
		return nil, errors.New("there are several countries; write one in each row")
	}
	code := strconv.FormatInt(codes[0].from, 10)
	list, err := prefixesIn(area, code)
	switch {
	case err != nil:
		return nil, err
	case strings.Contains(area, "+"):
		return nil, fmt.Errorf("an area code has no +; if the column has whole prefixes, say so with --column prefix=%d", c.at(Area)+1)
	case slices.ContainsFunc(list, func(s span) bool { return s.beginsWith(code + "0") }) && hasTrunkZero(code):
		return nil, fmt.Errorf("the 0 of the area code is not dialed after +%s; write the area code without it", code)
	}
	return list, nil
}

func (s span) beginsWith(digits string) bool {
	return strings.HasPrefix(strconv.FormatInt(s.from, 10), digits)
}

// hasTrunkZero reports whether a 0 before an area code is only for calls within a country. In Italy it belongs to the number.
func hasTrunkZero(country string) bool {
	code, _ := strconv.Atoi(country)
	return strings.HasPrefix(phonenumbers.GetNddPrefixForRegion(phonenumbers.GetRegionCodeForCountryCode(code), true), "0")
}

// checkAreas refuses a list in which all area codes of a country begin with its code: they are likely whole prefixes.
// Some may do so, as 4921 does in Germany. Those of Kazakhstan all do, so +7 counts only if no area code of the list is different.
func (r *reader) checkAreas() error {
	c := r.columns
	if c.at(Prefix) >= 0 {
		return nil
	}
	var doubled []spreadsheet.Row
	ordinary := map[string]bool{}
	for _, row := range r.table.Rows {
		code, err := digitsIn(row.Cell(c.at(Country)), false)
		if area := decoration.Replace(row.Cell(c.at(Area))); err != nil || !hasDigit(area) {
			continue
		} else if strings.HasPrefix(strings.TrimPrefix(strings.TrimPrefix(area, "+"), "00"), code) {
			doubled = append(doubled, row)
		} else {
			ordinary[code] = true
		}
	}
	for _, row := range doubled {
		if code, _ := digitsIn(row.Cell(c.at(Country)), false); len(ordinary) == 0 || !ordinary[code] && code != "7" {
			return fmt.Errorf("the area codes of +%s all begin with %[1]s, as in row %d; if the column has whole prefixes, say so with "+
				"--column prefix=%d, or else write the whole prefix as the country code of such rows", code, row.Number, c.at(Area)+1)
		}
	}
	return nil
}

var thousands = regexp.MustCompile(`^\+?[1-9]\d{0,2}(,\d{3})+$`)

// decimal is a number such as 3,9: a mistyped 39 or a misplaced price is likelier than a list with a prefix of one digit.
var decimal = regexp.MustCompile(`^\+?(\d,\d\d?|\d+,[1-9])$`)

// prefixesIn reads "49151, 49160-49163". Each follows the country code, if that has a column of its own.
func prefixesIn(cell, country string) (list spans, err error) {
	if err := spreadsheet.CheckDigits(cell); err != nil {
		return nil, err
	}
	if thousands.MatchString(cell) && (country == "" || strings.Index(cell, ",") < 3) || country == "" && decimal.MatchString(cell) {
		return nil, fmt.Errorf("this may be one prefix or several; write %s, or the prefixes with semicolons between them",
			strings.ReplaceAll(cell, ",", ""))
	}
	var first written
	for part := range strings.FieldsFuncSeq(cell, func(r rune) bool { return strings.ContainsRune(",;/|\n", r) }) {
		if part = strings.TrimSpace(part); part == "" {
			continue
		}
		s, w, err := spanIn(part, country)
		switch {
		case err != nil:
			return nil, err
		case len(list) == 0:
			first = w
		case country == "" && !w.standsAlone(first, strings.Contains(cell, "/")):
			return nil, fmt.Errorf("%s may be a prefix of its own, or continue %s; write each in full, with + before its country code",
				w.digits, first.digits)
		}
		list = append(list, s)
	}
	switch {
	case len(list) == 0:
		return nil, errors.New("it has no prefix")
	case list.count() > maxRange:
		return nil, fmt.Errorf("it is for more than %d prefixes; write fewer in each row", maxRange)
	}
	return list, nil
}

// written is a prefix, and how a list has written it.
type written struct {
	digits string
	plus   bool // + or 00 marks its country code
	spaced bool // its digits are in groups
}

// standsAlone reports whether a later prefix of a cell surely has its own country code. In "61 38,39" it has not.
func (w written) standsAlone(first written, slash bool) bool {
	country := countryOf(first.digits)
	switch {
	case w.plus:
		return true
	case countryOf(w.digits) == country:
		return !first.spaced || w.spaced || len(w.digits) >= len(first.digits)
	case slash:
		return false
	case first.digits == country:
		return w.digits == countryOf(w.digits)
	}
	return len(w.digits) >= len(first.digits) && (w.spaced || !first.spaced)
}

// countryOf returns the country code that a prefix begins with, or its first three digits if no country has it.
func countryOf(digits string) string {
	for length := 1; length < min(len(digits), 3); length++ {
		if code, _ := strconv.Atoi(digits[:length]); phonenumbers.GetSupportedCallingCodes()[code] {
			return digits[:length]
		}
	}
	return digits[:min(len(digits), 3)]
}

var dashes = strings.NewReplacer("–", "-", "—", "-")

// northAmerican is a code such as 1-876. It cannot be a range, whose ends would be in one country.
var northAmerican = regexp.MustCompile(`^\+?1 ?- ?[2-9]\d{2,}$`)

// spanIn reads one prefix, or a range such as 49160-49163 or 49160-63.
func spanIn(text, country string) (s span, w written, err error) {
	if text = dashes.Replace(text); country == "" && northAmerican.MatchString(text) {
		text = strings.ReplaceAll(joined(text), "-", " ")
	}
	from, to, isRange := strings.Cut(text, "-")
	from = strings.TrimSpace(from)
	w.plus, w.spaced = strings.HasPrefix(from, "+") || strings.HasPrefix(from, "00"), strings.ContainsAny(from, " (")
	if w.digits, err = digitsIn(from, country != ""); err != nil {
		return s, w, err
	}
	last := w.digits
	if isRange {
		if last, err = rangeEnd(w, strings.TrimSpace(to), country != ""); err != nil {
			return s, w, err
		}
	}
	if len(country+last) > maxPrefix {
		return s, w, fmt.Errorf("%.30s has more than %d digits", country+w.digits, maxPrefix)
	}
	s.from, _ = strconv.ParseInt(country+w.digits, 10, 64) // both are digits, and short enough
	s.to, _ = strconv.ParseInt(country+last, 10, 64)
	if s.to < s.from || s.to-s.from >= maxRange {
		return s, w, errNoRange
	}
	return s, w, nil
}

var errNoRange = fmt.Errorf("this is not a range of prefixes; write one prefix without a dash, or the first and the last of one "+
	"country in full, at most %d apart", maxRange)

// rangeEnd returns the last prefix of a range. A dash may as well group the digits of one prefix, as in +44-7.
func rangeEnd(first written, text string, national bool) (string, error) {
	short := len(text) <= 2 && len(text) < len(first.digits) && (national || !first.plus && !first.spaced)
	last, err := digitsIn(text, national || short)
	if err != nil {
		return "", err
	}
	if short {
		last = first.digits[:len(first.digits)-len(last)] + last
	}
	country := countryOf(first.digits)
	if len(last) != len(first.digits) || !national && (country == first.digits || countryOf(last) != country) {
		return "", errNoRange
	}
	return last, nil
}

var decoration = strings.NewReplacer("(0)", "", " ", "", "(", "", ")", "", ".", "", "'", "", "’", "")

// digitsIn reads one prefix as people write it. The part after a country code may begin with 0.
func digitsIn(text string, national bool) (string, error) {
	text = strings.TrimSuffix(text, ".0") // a number that a program took for a fraction
	if strings.HasSuffix(text, ".00") {
		return "", errors.New("the zeros may be decimals or digits; write the prefix without a point")
	}
	if isSpacedList(text, national) {
		return "", errors.New("this may be one prefix or several; write one without spaces, or several with semicolons between them")
	}
	digits := decoration.Replace(text)
	if rest, found := strings.CutPrefix(digits, "+"); found {
		digits = rest
	} else if rest, found := strings.CutPrefix(digits, "00"); found && !national {
		digits = rest
	}
	switch {
	case digits == "" || strings.ContainsFunc(digits, func(r rune) bool { return r < '0' || r > '9' }):
		return "", errNoPrefix
	case digits[0] == '0' && !national:
		return "", errors.New("it begins with 0, and no country code does; write the country code first")
	}
	return digits, nil
}

var errNoPrefix = errors.New("this is not a number prefix; write digits, such as 49151")

// isSpacedList reports whether the spaces in a text may separate prefixes, as in "49151 49152".
func isSpacedList(text string, national bool) bool {
	first, rest, found := strings.Cut(text, " ")
	second, _, _ := strings.Cut(rest, " ")
	if !found || national {
		return found && len(first) == len(second)
	}
	country := countryOf(first)
	return first != country && strings.HasPrefix(second, country) && len(second) > len(country)
}

// hasDigit reports whether there is a digit, of whatever script: a row that has one is not skipped.
func hasDigit(text string) bool { return strings.ContainsFunc(text, unicode.IsDigit) }
