package telephone

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/nyaruka/phonenumbers/v2"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// MaxBlock is how many numbers a block may have.
const MaxBlock = 10_000

// wholeDigits is the length from which digits are likelier a whole number than its beginning. It includes a country code.
const wholeDigits = 10

// Block returns the keys of the numbers in a block such as +49 89 55502 00-99 or +49 89 5550210..25, in ascending order. It returns
// neither keys nor an error for a text that is no block.
func (c Country) Block(text string) ([]string, error) {
	s, form := c.spanOf(text)
	if form != isBlock {
		return nil, nil
	}
	first, err := c.Typed(s.first)
	if err != nil {
		return nil, err
	}
	end := onlyDigits(s.end)
	if last, err := c.Typed(s.end); err == nil && len(last) == len(first) {
		end = last
	}
	stem := first[:max(len(first)-len(end), 0)]
	from, errFrom := strconv.ParseInt(first[len(stem):], 10, 64)
	to, errTo := strconv.ParseInt(end, 10, 64)
	if errFrom != nil || errTo != nil || len(end) > len(first) || to <= from || to-from >= MaxBlock {
		return nil, fmt.Errorf("%q is not a block of 2 to %d numbers; write the first number and the end of the last, like +49 89 5550200..99",
			text, MaxBlock)
	}
	var keys []string
	for n := from; n <= to; n++ {
		keys = append(keys, fmt.Sprintf("%s%0*d", stem, len(end), n))
	}
	return keys, nil
}

// span is a text that is split at its dots or its last dash.
type span struct{ first, end string }

type spanForm uint8

const (
	noBlock spanForm = iota
	maybeBlock
	isBlock
)

var (
	dotted = regexp.MustCompile(`^(.*\d)\pZ*(?:\.{2,3}|…| to )\pZ*([+(\d][\d\pZ()/-]*)$`)
	dashed = regexp.MustCompile(`^(.*?(\d+))\pZ*[\p{Pd}−]\pZ*(\+?\d[\d\pZ]*)$`)
)

// spanOf decides whether a text is a block. Most dashes only group the digits of one number, as in +55 11 2340-6789 or 089/55502-0. So
// a dash makes a block only after a whole number, and only if the block has whole tens or repeats that number in full.
func (c Country) spanOf(text string) (span, spanForm) {
	text = strings.TrimSpace(text)
	if parts := dotted.FindStringSubmatch(text); parts != nil {
		return span{parts[1], parts[2]}, isBlock
	}
	parts := dashed.FindStringSubmatch(text)
	if parts == nil {
		return span{}, noBlock
	}
	s, first := span{parts[1], parts[3]}, c.Read(parts[1])
	group, high := parts[2], onlyDigits(s.end)
	if len(high) > len(first.dialled) || first.global != "" && !isValid(first.global) {
		return s, noBlock
	}
	low := first.dialled[len(first.dialled)-len(high):]
	whole := len(strings.TrimPrefix(first.Key(), "00")) >= wholeDigits
	aligned := len(group) == len(high)
	tens := strings.HasSuffix(low, "0") && strings.HasSuffix(high, "9")
	hundreds := len(high) > 1 && strings.Trim(low, "0") == "" && strings.Trim(high, "9") == ""
	switch {
	case whole && low == first.dialled, aligned && hundreds, whole && aligned && tens:
		return s, isBlock
	case whole && (aligned && low < high || hundreds), tens && len(high) > 1 && len(first.Key()) > wholeDigits:
		return s, maybeBlock
	}
	return s, noBlock
}

func isValid(global string) bool {
	n, err := phonenumbers.Parse("+"+global, "")
	return err == nil && phonenumbers.IsValidNumber(n)
}

func onlyDigits(text string) string {
	digits, _, _ := digitsOf(text)
	return digits
}

var (
	// fraction is a number that a program has saved as a float.
	fraction = regexp.MustCompile(`^\s*\+?\d{3,}\.00?\s*$`)
	// continued matches a slash or a word after more digits than an area code or a vanity number begins with, a second long run of
	// digits, and a semicolon that begins no parameter.
	continued = regexp.MustCompile(`^[^;]*(?:[1-9](?:[^\d;]*\d){8}[^;]*[/\pL]|\d{7}[\s\pZ]+\d{7}|;\s*[+(\d])`)
)

// checkSingle refuses a text whose digits, if they were joined, would be a number that nobody has meant.
func (c Country) checkSingle(text string) error {
	if plain(strings.TrimPrefix(text, "+")) {
		return nil
	}
	switch s, form := c.spanOf(text); {
	case form == isBlock:
		return fmt.Errorf("%q is a block of numbers; write one number, without the dash if that is part of it", text)
	case form == maybeBlock:
		return fmt.Errorf("%q may be one number or a block; write one number without the dash, or a block as %s..%s", text, s.first, s.end)
	case fraction.MatchString(text):
		return fmt.Errorf("%q has decimals; write the number without them, and in a spreadsheet format its column as text", text)
	case continued.MatchString(text):
		return refusal.Mark(fmt.Errorf("%q has more than one number, or a remark; write one number alone", text), "", "phone-number")
	}
	return nil
}
