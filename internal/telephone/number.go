package telephone

import (
	"cmp"
	"iter"
	"net/url"
	"strings"
)

// Number is the caller or callee of a SIP message: a phone number or a name. The zero value is nobody.
type Number struct {
	raw      string // as received
	dialled  string // its digits, * and #, without a plus sign; empty: it is a name
	global   string // country code and national number; empty: not known
	national string // national form; empty: foreign or unknown
	misfit   bool
}

// Known reports whether it is a number rather than a name.
func (n Number) Known() bool { return n.dialled != "" }

// Dialled returns its digits, * and # as they were received, or "" for a name.
func (n Number) Dialled() string { return n.dialled }

// Misfit reports whether it is a long local number whose phone-context does not make it a whole one. Such digits must not be called: a
// carrier would take them for an international number.
func (n Number) Misfit() bool { return n.misfit }

// Domain returns its phone-context, if that is a domain rather than the prefix of a number.
func (n Number) Domain() (domain string, has bool) {
	context, local := ContextOf(n.raw)
	if _, plus, _ := digitsOf(context); !local || plus {
		return "", false
	}
	return context, true
}

// ContextOf returns the phone-context of a user part or a tel URI. A number that has one is local (RFC 3966 section 5.1.5).
func ContextOf(text string) (context string, local bool) {
	_, parameters := splitParameters(text)
	return parameter(parameters, contextParameter)
}

// InContext returns digits that were dialled as a part of n, such as a number after a feature code, with the phone-context of n. Short
// digits need none.
func (n Number) InContext(digits string) string {
	if context, local := ContextOf(n.raw); local && n.Known() && len(digits) > maxShortInContext {
		return digits + ";" + contextParameter + "=" + context
	}
	return digits
}

// Key is the same for all forms of a number.
func (n Number) Key() string {
	return cmp.Or(n.global, n.dialled, n.raw)
}

// String is the number to be shown: with a plus sign if it is known to be international.
func (n Number) String() string {
	if n.global != "" {
		return "+" + n.global
	}
	return n.Key()
}

// Forms yields the forms in which the number may be stored, without a plus sign: as dialled, its key, and its national form.
func (n Number) Forms() iter.Seq[string] {
	return func(yield func(string) bool) {
		first := cmp.Or(n.dialled, n.raw)
		_ = yield(first) &&
			(n.global == "" || n.global == first || yield(n.global)) &&
			(n.national == "" || n.national == first || yield(n.national))
	}
}

// Read reads the user part of a SIP URI, or a tel URI.
func (c Country) Read(user string) Number {
	n := Number{raw: user}
	text, parameters := splitParameters(user)
	digits, plus, ok := digitsOf(text)
	switch {
	case !ok:
	case plus:
		n.dialled, n.global = digits, digits
		n.national = c.within(digits)
	default:
		n.dialled = digits
		context, local := parameter(parameters, contextParameter)
		if local {
			c = c.of(context)
		}
		n.global = c.international(digits)
		if n.global == "" && local && len(digits) > maxShortInContext {
			n.global = c.withoutNationalPrefix(digits, context)
			n.misfit = n.global == ""
		}
		if n.global != "" {
			n.national = c.within(n.global)
		}
	}
	return n
}

const (
	contextParameter = "phone-context"
	// maxShortInContext is the length up to which digits with a phone-context may be a short number or an extension.
	maxShortInContext = 6
)

// splitParameters unescapes a user part or a tel URI, and separates the number from its parameters.
func splitParameters(text string) (number, parameters string) {
	if strings.Contains(text, "%") {
		if plain, err := url.PathUnescape(text); err == nil {
			text = plain
		}
	}
	if len(text) > 4 && strings.EqualFold(text[:4], "tel:") {
		text = text[4:]
	}
	number, parameters, _ = strings.Cut(text, ";")
	return number, parameters
}

// parameter is the value of one of a number's parameters.
func parameter(all, name string) (value string, found bool) {
	for all != "" {
		var one string
		one, all, _ = strings.Cut(all, ";")
		if key, value, _ := strings.Cut(one, "="); strings.EqualFold(strings.TrimSpace(key), name) {
			return value, true
		}
	}
	return "", false
}

// digitsOf returns a text's digits, * and #, and whether a plus sign precedes them. ok is false if it is not a number. It does not
// allocate for a number without separators.
func digitsOf(text string) (digits string, plus, ok bool) {
	rest := strings.TrimPrefix(text, "+")
	if plain(rest) {
		return rest, len(rest) < len(text), true
	}
	var b strings.Builder
	plus = false
	for _, r := range text {
		digit, isDigit := digitOf(r)
		switch {
		case isDigit:
			b.WriteByte(digit)
		case r == '+' || r == '＋':
			if plus || b.Len() > 0 {
				return "", false, false
			}
			plus = true
		case !separates(r):
			return "", false, false
		}
	}
	return b.String(), plus, b.Len() > 0
}

// plain reports whether text has only digits, * and #.
func plain(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool { return !isPlain(r) })
}

func isPlain(r rune) bool { return r >= '0' && r <= '9' || r == '*' || r == '#' }

// zeros are the zero digits of the scripts that phones and keyboards send: ASCII, full-width, Arabic-Indic, Persian and Devanagari.
var zeros = [...]rune{'0', '０', '٠', '۰', '०'}

// digitOf is the digit that a character stands for; * and # are digits too.
func digitOf(r rune) (byte, bool) {
	if r == '*' || r == '#' {
		return byte(r), true
	}
	for _, zero := range zeros {
		if r >= zero && r <= zero+9 {
			return byte('0' + r - zero), true
		}
	}
	return 0, false
}

// separates reports whether r is a visual separator: - . ( and ) as in RFC 3966, spaces, dashes, slashes, or a direction mark in pasted
// text.
func separates(r rune) bool {
	switch r {
	case '-', '.', '(', ')', '/', ' ', '\t', '\u00a0', '\u202f', '\u3000', '−', '－', '（', '）':
		return true
	}
	return r >= '\u2000' && r <= '\u2015' || r >= '\u202a' && r <= '\u202e' || r >= '\u2066' && r <= '\u2069'
}
