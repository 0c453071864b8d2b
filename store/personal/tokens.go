package personal

import (
	"iter"
	"net/netip"
	"regexp"
	"strings"
	"unicode"
)

const (
	// A shorter number could be an extension, a port or a status.
	minDigits = 6
	// maxDigits are those of E.164 after an international prefix.
	maxDigits = 18

	// wholeDigits in one piece are a number by themselves, even if another figure follows.
	wholeDigits = 10

	separators = " -./()"
)

// userPart returns that of a URI. Any other text stays as it is.
func userPart(text string) string {
	switch scheme, rest, _ := strings.Cut(text, ":"); scheme {
	case "sip", "sips", "tel":
		text, _, _ = strings.Cut(rest, "@")
	}
	return text
}

var (
	jsonEscape = regexp.MustCompile(`\\(u[[:xdigit:]]{4}|[nrt])`)
	// statusCode could be taken for a user's name: "200 OK", "cause=200", "carrier: 200".
	statusCode = regexp.MustCompile(`cause=\d+|: [1-6]\d\d\b|\b[1-6]\d\d [A-Z]`)
	// innerNotations can stand between the digits of a number.
	innerNotations = []string{"%20", " ", "(0)", "", "\u00a0", " ", "\u202f", " ", "–", "-"}
	notations      = strings.NewReplacer(append([]string{"%2B", "+", "%2b", "+", "%23", "#"}, innerNotations...)...)
)

// unescaped replaces the escapes of JSON, whose letters would join the next word.
func unescaped(text string) string {
	if !strings.Contains(text, `\`) {
		return text
	}
	return jsonEscape.ReplaceAllString(text, ",")
}

func isDigit(c byte) bool  { return c >= '0' && c <= '9' }
func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

// numbersIn yields the whole numbers of a text, without separators, and with their plus sign if they have one.
func (d Dialling) numbersIn(text string) iter.Seq[string] {
	text = " " + notations.Replace(unescaped(text)) + "\n"
	return func(yield func(string) bool) {
		for start := 0; start < len(text); start++ {
			if !isDigit(text[start]) {
				continue
			}
			end := start
			for i := start; isDigit(text[i]) || strings.IndexByte(separators, text[i]) >= 0; i++ {
				if isDigit(text[i]) {
					end = i + 1
				}
			}
			numbers := readings(text[start-1], text[start:end], text[end])
			if first, _, more := strings.Cut(text[start:end], " "); more && len(first) >= wholeDigits {
				numbers = append(numbers, readings(text[start-1], first, ' ')...)
			}
			if isCoded(text[start-1:]) && len(numbers) > 0 {
				numbers = d.afterCodes(text[:start], numbers)
			}
			for _, number := range numbers {
				if !yield(number) {
					return
				}
			}
			start = end
		}
	}
}

// afterCodes corrects the readings of digits that follow a * or a #, because some of those digits may belong to a feature code.
func (d Dialling) afterCodes(before string, readings []string) (numbers []string) {
	before = before[max(0, len(before)-maxNestedCodes*(1+maxCodeKeys)):]
	keys := strings.TrimLeft(before[len(strings.TrimRight(before, keypad)):], "0123456789")
	for _, digits := range readings {
		numbers = append(append(numbers, digits), d.parties(keys+digits)...)
	}
	return numbers
}

// readings returns the numbers that a run of digits and separators can be, between two characters.
func readings(before byte, run string, after byte) []string {
	if len(run) < minDigits {
		return nil
	}
	if _, err := netip.ParseAddr(run); err == nil {
		return nil
	}
	digits := strings.Map(func(r rune) rune {
		if isDigit(byte(r)) {
			return r
		}
		return -1
	}, run)
	most := maxDigits
	if isCoded(string(before)) {
		most += maxCodeKeys
	}
	switch {
	case isLetter(before) || isLetter(after) || len(digits) > most: // a list, or a number beside an id
		return readingsOfParts(before, run, after)
	case before == '+':
		return []string{"+" + digits}
	}
	return []string{digits}
}

func readingsOfParts(before byte, run string, after byte) (all []string) {
	parts := strings.FieldsFunc(run, func(r rune) bool { return r == ' ' || r == '/' })
	if len(parts) == 1 {
		return nil
	}
	for _, part := range parts[:len(parts)-1] {
		all, before = append(all, readings(before, part, ' ')...), ' '
	}
	return append(all, readings(before, parts[len(parts)-1], after)...)
}

// namesIn yields the quoted strings of a text and its words. An address counts with its domain and without.
func namesIn(text string) iter.Seq[string] {
	text = strings.ReplaceAll(text, "%23", "#")
	endsWord := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._~!$&'*#+-@", r)
	}
	return func(yield func(string) bool) {
		for quoted := range strings.SplitSeq(unescaped(text), `"`) {
			if !yield(quoted) {
				return
			}
			for word := range strings.FieldsFuncSeq(statusCode.ReplaceAllString(quoted, " _"), endsWord) {
				word = strings.TrimRight(word, "#") // it ends the dialling
				user, _, isAddress := strings.Cut(word, "@")
				if word != quoted && !yield(word) || isAddress && !yield(user) {
					return
				}
			}
		}
	}
}
