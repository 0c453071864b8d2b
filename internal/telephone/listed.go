package telephone

import (
	"fmt"
	"slices"
	"strings"

	"github.com/nyaruka/phonenumbers/v2"
)

// shortestOutside is the fewest digits of a number that is neither an extension nor a short number.
const shortestOutside = 7

// Listed parses a typed number for a phone book. The result has a plus sign if its country is known. Unlike in Typed, a dash never
// makes a block, because business cards have one before the extension. Letters are refused, because most are remarks, such as (home).
func (c Country) Listed(text string) (string, error) {
	text = strings.TrimSpace(text)
	n := c.Read(withoutOptionalZero(text))
	if !n.isCallable() || hasExtension(text) || fraction.MatchString(text) || continued.MatchString(text) {
		return "", fmt.Errorf("%q is not one telephone number; write it like +49 89 123450, without a remark", text)
	}
	if n.global == "" {
		if c.region != "" && len(n.dialled) >= shortestOutside { // a spreadsheet may have dropped a zero or a plus sign
			return "", fmt.Errorf("%q is incomplete; write it with a plus sign and its country code, in a spreadsheet as text", text)
		}
		return n.dialled, nil
	}
	whole, err := phonenumbers.Parse(n.String(), "")
	if err != nil || !possible(whole) {
		return "", fmt.Errorf("%q has the wrong length for its country, or there is no such country; check it", text)
	}
	return "+" + e164(whole), nil
}

// CallerPattern parses a typed number, or a prefix that ends in *. See [Number.Patterns] for the callers that it matches.
func (c Country) CallerPattern(text string) (string, error) {
	text = strings.TrimSpace(text)
	if prefix, is := strings.CutSuffix(text, "*"); is {
		return c.prefixPattern(prefix)
	}
	number, err := c.Listed(text)
	if n := c.Read(text); err != nil && n.isCallable() && n.String() == text && len(n.dialled) >= shortestOutside {
		return text, nil // as a call's record has it: unwanted callers present numbers that cannot exist
	}
	return number, err
}

func (c Country) prefixPattern(text string) (string, error) {
	digits, plus, _ := digitsOf(withoutOptionalZero(text))
	switch {
	case !(Number{dialled: digits}).isCallable():
		digits = ""
	case plus:
	case c.region == "":
		return digits + "*", nil
	case c.abroad.MatchString(digits):
		digits = c.abroad.ReplaceAllString(digits, "")
	case c.code == "1":
		digits = c.code + strings.TrimPrefix(digits, c.code)
	case strings.HasPrefix(digits, c.trunk):
		digits = c.code + strings.TrimPrefix(digits, c.trunk)
	default:
		digits = ""
	}
	if digits == "" || digits[0] == '0' {
		return "", fmt.Errorf("%q is not a number prefix; write it with its country code, like +49 900*", text+"*")
	}
	return "+" + digits + "*", nil
}

// withoutOptionalZero drops the zero of +44 (0)20.
func withoutOptionalZero(text string) string {
	if before, after, found := strings.Cut(text, "(0)"); found && before != "" {
		return before + after
	}
	return text
}

func (n Number) isCallable() bool {
	return n.Known() && len(n.dialled) <= maxRead && !strings.ContainsAny(n.dialled, "*#")
}

// placeholders are ANONYMOUS, RESTRICTED and UNAVAILABLE on a keypad, which some carriers present as numbers.
var placeholders = []string{"266696687", "7378742833", "86282452253"}

// Listings returns the results of [Country.Listed] that mean a caller's number. There are none for a name or a placeholder.
func (n Number) Listings() []string {
	if !n.isCallable() || strings.Trim(n.dialled, "0") == "" || slices.Contains(placeholders, n.dialled) {
		return nil
	}
	forms := slices.Collect(n.Forms())
	if n.global != "" || len(n.dialled) >= shortestOutside { // many carriers leave the plus sign out
		forms = append(forms, "+"+n.Key())
	}
	return forms
}

// Patterns returns the results of [Country.CallerPattern] that match a caller's number.
func (n Number) Patterns() (patterns []string) {
	for _, form := range n.Listings() {
		patterns = append(patterns, form)
		for i := range len(form) {
			patterns = append(patterns, form[:i+1]+"*")
		}
	}
	return patterns
}
