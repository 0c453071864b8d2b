package calllog

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// maxHints bounds the size of a query. A search that matches more names finds its calls soon without them.
const maxHints = 100

// filter selects entries; zero fields select all. It sees them as the reader does, so it reveals no withheld number.
type filter struct {
	direction, outcome string
	// user and group are keys of the directory.
	user, group string
	name        store.Search
	numbers     []string
	contacts    []string // the numbers of those whose names match
}

// search sets a name, an extension or a part of a number, as it was typed.
func (f *filter) search(text string, country telephone.Country) {
	if f.name = store.NewSearch(text); f.name.Text == "" {
		return
	}
	f.numbers = []string{f.name.Text}
	if !strings.ContainsFunc(text, unicode.IsLetter) || strings.Contains(text, ":") {
		f.numbers = append(f.numbers, country.Sought(f.name.Text)...)
	}
}

func (f filter) matches(v v1.LoggedCall, names directory) bool {
	has := func(key string) bool {
		p := names[key]
		return key == "" || v.From == p || v.To == p || slices.Contains(v.Via, p)
	}
	// A user has not missed the calls that it has made.
	misses := isMissed(v.Outcome) && (f.user == "" || v.From != names[f.user])
	return has(f.user) && has(f.group) && (f.direction == "" || f.direction == v.Direction) &&
		(f.outcome == "" || f.outcome == missed && misses || f.outcome != missed && f.outcome == v.Outcome) &&
		(f.name.Text == "" || f.finds(v.From) || f.finds(v.To) || f.hasDigits(v.Dialled) || slices.ContainsFunc(v.Via, f.findsOwn))
}

func (f filter) finds(p v1.CallParty) bool {
	return f.findsOwn(p) || p.ID == "" && (f.name.Matches(p.Name) || f.hasDigits(p.Number))
}

func (f filter) findsOwn(p v1.CallParty) bool {
	return p.ID != "" && (f.name.Matches(p.Name) || p.Number == f.name.Text || p.Kind == kindUser && store.Fold(p.ID) == f.name.Text)
}

func (f filter) hasDigits(number string) bool {
	return slices.ContainsFunc(f.numbers, func(part string) bool { return strings.Contains(store.Fold(number), part) })
}

// hints let the database skip most calls that do not match.
func (f filter) hints(names directory) (texts, keys []string) {
	if key := cmp.Or(f.user, f.group); f.name.Text == "" && key != "" {
		return nil, []string{key}
	}
	for key, p := range names {
		if f.name.Text != "" && f.findsOwn(p) {
			keys = append(keys, key)
		}
	}
	if len(keys)+len(f.contacts) > maxHints {
		return nil, nil
	}
	return slices.Concat(f.numbers, f.contacts), keys
}
