package prompt

import (
	"strconv"
	"strings"
	"time"
)

// grammar composes the prompts of a language.
type grammar interface {
	// number speaks n, 0 to MaxNumber.
	number(n int) []ID
	// counted speaks n before a noun: "veintiún participantes".
	counted(n int) []ID
	// date is a day with all that stands before the time of the day. BeginsOn precedes it.
	date(day time.Time, year bool) []ID
	// clock is a time of the day. BeginsToday, BeginsTomorrow or date precedes it.
	clock(at time.Time) []ID
}

// grammars has the languages with built-in texts, other than English.
var grammars = map[string]grammar{"de": german{}, "es": spanish{}}

// put composes prompts with a language's grammar, if that language has a recording of each. Otherwise it uses the English grammar.
func (l *Library) put(lang string, together func(grammar) []ID) []ID {
	tags := fallbacks(lang)
	base, _, _ := strings.Cut(strings.ToLower(lang), "-")
	if g := grammars[base]; g != nil {
		if ids := together(g); l.haveAll(tags[:len(tags)-1], ids) {
			return ids
		}
	}
	return together(english{l, tags})
}

func (l *Library) haveAll(tags []string, ids []ID) bool {
	for _, id := range ids {
		if _, ok := l.find(tags, id); !ok {
			return false
		}
	}
	return true
}

// MaxNumber is the greatest number that can be spoken.
const MaxNumber = 999_999

// Number returns the prompts that speak n one after the other, or nil if n is
// outside 0..MaxNumber.
func (l *Library) Number(lang string, n int) []ID {
	if n < 0 || n > MaxNumber {
		return nil
	}
	return l.put(lang, func(g grammar) []ID { return g.number(n) })
}

// Count returns the prompts that announce n participants, for n above 1.
func (l *Library) Count(lang string, n int) []ID {
	return l.put(lang, func(g grammar) []ID { return around(ThereAre, g.counted(min(n, MaxNumber)), ParticipantsIn) })
}

func around(before ID, ids []ID, after ID) []ID { return append(append([]ID{before}, ids...), after) }

// Keys returns the prompts that speak DTMF digits (0-9, *, #) one by one. Other characters are left out.
func (l *Library) Keys(keys string) []ID {
	var ids []ID
	for _, key := range keys {
		switch {
		case key >= '0' && key <= '9':
			ids = append(ids, numberID(int(key-'0')))
		case key == '*':
			ids = append(ids, Star)
		case key == '#':
			ids = append(ids, Pound)
		}
	}
	return ids
}

func numberID(n int) ID { return ID(numberPrefix + strconv.Itoa(n)) }

func weekdayID(at time.Time) ID { return ID("weekday-" + strconv.Itoa(int(at.Weekday()))) }

func monthID(at time.Time) ID { return ID("month-" + strconv.Itoa(int(at.Month()))) }
