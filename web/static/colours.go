package static

import (
	"regexp"
	"strings"
)

var (
	innermostRule = regexp.MustCompile(`[^{}]+\{[^{}]*\}`)
	lightDark     = regexp.MustCompile(`light-dark\((#\w+), #\w+\)`)
)

// withPlainColours repeats each rule that uses light-dark() with its light colours, for browsers without that function, such as Safari
// before 17.5. A plain declaration before it would not do, because a custom property accepts any value.
func withPlainColours(style []byte) []byte {
	return []byte(innermostRule.ReplaceAllStringFunc(string(style), func(rule string) string {
		plain := lightDark.ReplaceAllString(rule, "$1")
		if plain == rule {
			return rule
		}
		return rule + "@supports not (color: light-dark(red, red)) {" + strings.Replace(plain, ": light dark", ": light", 1) + "}"
	}))
}
