package store

import (
	"strings"
	"unicode"
)

// Search selects the items of a list whose names, numbers or addresses contain a text, in any letter case.
// The zero value selects all.
type Search struct {
	// Text is in the form that Fold returns.
	Text string
	// Digits are other forms of Text as a telephone number, or a part of one. They are compared only with telephone numbers.
	Digits [2]string
}

// NewSearch returns the search for a typed text, which it normalizes as CleanName does names.
func NewSearch(typed string) Search {
	words := strings.FieldsFunc(strings.ToValidUTF8(typed, "\uFFFD"), func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) })
	text := strings.Join(words, " ")
	if clean, err := CleanName(text); err == nil {
		text = clean
	}
	return Search{Text: Fold(text)}
}

// Matches reports whether the search selects an item with the given name.
func (s Search) Matches(name string) bool { return strings.Contains(Fold(name), s.Text) }

// Fold returns text in lower case, with one form for letters that have two, such as σ and ς.
func Fold(text string) string { return strings.ToLower(strings.ToUpper(text)) }
