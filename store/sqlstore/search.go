package sqlstore

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/store"
)

// searched names the columns in which a list is searched. It must leave out what some readers of the list may not see,
// because they could find it out letter by letter.
type searched struct {
	texts   []string
	numbers []string // telephone numbers
	// owner is the customer or account whose name is searched in a scope of several customers. Within one, it would match all rows.
	owner entity
	room  bool // the name of the row's room is searched
}

var (
	inName         = searched{texts: []string{"name"}}
	inNameAndOwner = searched{texts: []string{"name"}, owner: customers}
	inRoomName     = searched{texts: []string{"room_name"}}
	// Where guests are moderators, read-only users do not see their code.
	inRoom = searched{texts: []string{"name", "CASE WHEN guest_role = 'moderator' THEN '' ELSE guest_code END"}, owner: customers}
)

// search limits a query of a table to the rows that a search selects. No index helps: the scope's rows are read until the page is full.
func (w *where) search(s store.Search, sc store.Scope, table string, in searched) *where {
	if s.Text == "" {
		return w
	}
	contains := w.contains(s.Text)
	// No search text has a line break, so none matches across two columns.
	either := []string{contains(strings.Join(slices.Concat(in.texts, in.numbers), " || '\n' || "))}
	for _, digits := range s.Digits {
		if digits == "" || digits == s.Text {
			continue
		}
		for _, column := range in.numbers {
			either = append(either, column+" LIKE "+w.parameter("%"+likeEscaper.Replace(digits)+"%")+" ESCAPE '!'")
		}
	}
	related := func(other entity) {
		const exists = "EXISTS (SELECT 1 FROM %s AS related WHERE related.id = %s.%[1]s_id AND %[3]s)"
		either = append(either, fmt.Sprintf(exists, other, table, contains("related.name")))
	}
	if in.owner != "" && sc.Customer() == "" {
		related(in.owner)
	}
	if in.room {
		related(rooms)
	}
	return w.is("(" + strings.Join(either, " OR ") + ")")
}

// contains returns a function that writes the condition that an expression contains a folded text.
// SQLite's lower folds only ASCII, and PostgreSQL's depends on the locale, so the text's other letters are folded with replace.
func (w *where) contains(text string) func(expression string) string {
	var before, after string
	for _, letter := range otherCases(text) {
		before += "replace("
		after += ", " + w.parameter(string(letter)) + ", " + w.parameter(store.Fold(string(letter))) + ")"
	}
	pattern := w.parameter("%" + likeEscaper.Replace(text) + "%")
	return func(expression string) string {
		return "lower(" + before + expression + after + ") LIKE " + pattern + " ESCAPE '!'"
	}
}

// otherCases returns the letters outside ASCII that fold to a letter of text.
func otherCases(text string) (letters []rune) {
	for _, letter := range text {
		if letter == 'i' {
			letters = append(letters, 'İ', 'ı')
		}
		for other := unicode.SimpleFold(letter); letter >= utf8.RuneSelf && other != letter; other = unicode.SimpleFold(other) {
			letters = append(letters, other)
		}
	}
	slices.Sort(letters)
	return slices.Compact(letters)
}

// parameter adds an argument, and returns its placeholder.
func (w *where) parameter(arg any) string {
	w.args = append(w.args, arg)
	return fmt.Sprint("$", len(w.args))
}
