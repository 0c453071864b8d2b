package call

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// maxReadable characters of an external name are kept. That fits a table column and exceeds any phone's display.
const maxReadable = 100

// Readable makes external text safe to store and display: valid UTF-8 on one line, of bounded length, and without
// characters that change the writing direction. SIP uses UTF-8 (RFC 3261 section 7.3.1), but old phones and gateways send
// Latin-1 or Windows-1252.
func Readable(text string) string {
	if !utf8.ValidString(text) {
		text, _ = charmap.Windows1252.NewDecoder().String(text) // cannot fail: each byte is a character
	}
	if strings.ContainsFunc(text, unreadable) {
		text = strings.Join(strings.FieldsFunc(text, unreadable), " ")
	}
	n := 0
	for i := range text {
		n++
		if n > maxReadable {
			return text[:i] + "…"
		}
	}
	return strings.Clone(text)
}

func unreadable(r rune) bool {
	return unicode.IsControl(r) || r == '\u2028' || r == '\u2029' || unicode.Is(unicode.Bidi_Control, r)
}
