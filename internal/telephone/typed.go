package telephone

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/nyaruka/phonenumbers/v2"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// Typed parses a typed number, and returns its key. It accepts keypad letters: 1-800-FLOWERS. It refuses a block or a list.
func (c Country) Typed(text string) (string, error) {
	if hasExtension(text) {
		return "", extensionError(text)
	}
	if err := c.checkSingle(text); err != nil {
		return "", err
	}
	phone := text
	if phonenumbers.IsAlphaNumber(phone) {
		phone = phonenumbers.ConvertAlphaCharactersInNumber(phone)
	}
	n := c.Read(phone)
	switch {
	case !n.Known():
		return "", refusal.Mark(
			fmt.Errorf("%q is not a telephone number; write it like +1 866 555 2637, or its digits as the carrier sends them", text),
			"", "phone-number")
	case strings.ContainsAny(n.Key(), "*#"):
		return "", refusal.Mark(fmt.Errorf("%q has * or #, which no carrier sends; write the digits alone", text), "", "phone-number")
	case n.misfit:
		return "", refusal.Mark(
			fmt.Errorf("%q is no whole number within its phone-context; write it like +1 866 555 2637", text),
			"", "phone-number")
	case n.global == "":
		return n.dialled, nil
	}
	// Some write +44 (0)20, with a zero that is not dialled after the country code.
	whole, err := phonenumbers.Parse("+"+n.global, "")
	if err != nil || !possible(whole) {
		return "", refusal.Mark(
			fmt.Errorf("%q has the wrong length for its country, or there is no such country; check it, or leave the plus "+
				"sign out if the carrier sends it so", text), "", "phone-length")
	}
	return e164(whole), nil
}

// CheckExtensionParameter refuses a number with the parameter ext (RFC 3966), which a call would drop. Unlike Typed, it accepts names
// and feature codes.
func CheckExtensionParameter(text string) error {
	number, parameters := splitParameters(text)
	extension, _ := parameter(parameters, "ext")
	if _, _, isNumber := digitsOf(number); isNumber && extension != "" {
		return extensionError(text)
	}
	return nil
}

func extensionError(text string) error {
	return refusal.Mark(fmt.Errorf("%q has an extension; write the number without it", text), "", "phone-number")
}

// hasExtension reports whether a number ends in an extension, such as "ext. 12". The parser finds it before it looks at the country
// or the length, so neither the region nor the error matters.
func hasExtension(text string) bool {
	var number phonenumbers.PhoneNumber
	_ = phonenumbers.ParseToNumber(text, "US", &number)
	return number.GetExtension() != ""
}

// Prefix parses the typed prefix of a rate. International and national dialling prefixes are no part of it.
func (c Country) Prefix(text string) (string, error) {
	digits, plus, ok := digitsOf(text)
	switch {
	case text == "":
		return "", nil
	case !ok || strings.ContainsAny(digits, "*#"):
		return "", fmt.Errorf("%q is not a number prefix; write digits, such as +49 89", text)
	case plus || c.region == "":
		return digits, nil
	}
	if before := c.abroad.FindString(digits); before != "" {
		return cmp.Or(digits[len(before):], digits), nil
	}
	if rest, national := strings.CutPrefix(digits, c.trunk); national && c.trunk != "" {
		return c.code + rest, nil
	}
	return digits, nil
}

// Pattern strips visual separators from a number pattern with the wildcards * and ?. A name pattern is unchanged.
func Pattern(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r != '+' && r != '?' && !isPlain(r) }) {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		digit, isDigit := digitOf(r)
		switch {
		case isDigit:
			b.WriteByte(digit)
		case r == '+' || r == '?':
			b.WriteRune(r)
		case !separates(r):
			return text
		}
	}
	return b.String()
}
