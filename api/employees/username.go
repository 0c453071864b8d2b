package employees

import (
	"crypto/rand"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// maxStem leaves room for an extension within the 40 characters of a username.
const maxStem = 30

// plainLetters drops apostrophes, and replaces the Latin letters that Unicode does not decompose.
var plainLetters = strings.NewReplacer("'", "", "’", "", "ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d",
	"ð", "d", "þ", "th", "ı", "i")

// usernames returns the candidates for an employee's SIP username, the best first. A name without Latin letters yields "user101".
func usernames(name, extension string) []string {
	unaccented := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(name))
	words := strings.FieldsFunc(plainLetters.Replace(unaccented), func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
	stem := strings.TrimLeft(strings.Join(words, "."), ".0123456789")
	stem = strings.TrimRight(stem[:min(len(stem), maxStem)], ".")
	random := "." + strings.ToLower(rand.Text()[:6])
	if stem == "" {
		return []string{"user" + extension, "user" + random}
	}
	return []string{stem, stem + extension, stem + random}
}
