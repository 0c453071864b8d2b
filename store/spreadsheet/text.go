package spreadsheet

import (
	"regexp"
	"strings"
)

const (
	// formulaStarts begin a formula; the full-width ones do so in East Asian versions.
	formulaStarts = "=+-@\t\r\n＝＋－＠"
	// cellEnds end a cell in some countries, even though CSV has commas.
	cellEnds = ";\t\r\n"
	// mark makes a spreadsheet treat a cell as text.
	mark = '\''
)

var (
	// plainNumber is a telephone number or an amount. A spreadsheet shows it as a number at
	// worst, and programs read it.
	plainNumber = regexp.MustCompile(`^[+-]?[0-9]+(\.[0-9]+)?$`)
	// sameNumber matches numbers that a spreadsheet preserves: without a leading zero, and too short to be rounded.
	sameNumber = regexp.MustCompile(`^(0|[1-9][0-9]{0,10})$`)
	// likeNumber matches text that spreadsheets convert to numbers, times or dates.
	likeNumber = regexp.MustCompile(`(?i)^(\(?[+-]?[0-9][0-9 .,:/'’()%-]*(e[+-]?[0-9]+)?( ?[ap]m?)?` +
		`|[0-9]{1,4}[ .-]*(jan|feb|mar|m[aä]r|apr|ma[yi]|jun|jul|aug|sep|o[ck]t|nov|de[cz])[a-z]*([ .-]*[0-9]{1,4})?` +
		`|(jan|feb|mar|m[aä]r|apr|ma[yi]|jun|jul|aug|sep|o[ck]t|nov|de[cz])[a-z]*[ .-]*[0-9]{1,4}|true|false|wahr|falsch|vrai|faux)$`)
)

// Guarded puts an apostrophe before each text that a spreadsheet would run as a formula, as
// OWASP says (CSV injection): callers and customers choose their names.
func Guarded(cell string) string {
	if plainNumber.MatchString(cell) {
		return cell
	}
	return guard(cell, formulaStarts)
}

// Escape makes a CSV cell survive a round trip through a spreadsheet. It is Guarded, plus an apostrophe before text that would become a
// number or a date.
func Escape(text string) string {
	if guarded := guard(text, formulaStarts+string(mark)); guarded != text || sameNumber.MatchString(text) || !likeNumber.MatchString(text) {
		return guarded
	}
	return string(mark) + text
}

// Unescape undoes Escape, and leaves other text unchanged.
func Unescape(cell string) string {
	if rest, found := strings.CutPrefix(cell, string(mark)); found && likeNumber.MatchString(rest) {
		return rest
	}
	var out strings.Builder
	begins, marked := true, false
	for i, char := range cell {
		if begins && !marked && char == mark && startsWithAny(cell[i+1:], formulaStarts+string(mark)) {
			marked = true
			continue
		}
		out.WriteRune(char)
		begins, marked = cellMayBegin(begins, char), false
	}
	return out.String()
}

func startsWithAny(text, chars string) bool {
	for _, char := range text {
		return strings.ContainsRune(chars, char)
	}
	return false
}

// cellMayBegin reports whether a cell may begin after char.
func cellMayBegin(begins bool, char rune) bool {
	return strings.ContainsRune(cellEnds, char) || begins && char == '"'
}

// guard puts an apostrophe before each of chars that is where a cell may begin.
func guard(cell, chars string) string {
	if !strings.ContainsAny(cell, chars) {
		return cell
	}
	var out strings.Builder
	begins := true
	for _, char := range cell {
		if begins && strings.ContainsRune(chars, char) {
			out.WriteRune(mark)
		}
		out.WriteRune(char)
		begins = cellMayBegin(begins, char)
	}
	return out.String()
}
