package prompt

import (
	"strconv"
	"time"
)

// german is how German puts prompts together. Numbers below a hundred are one word each.
type german struct{}

// The words that German alone has.
const (
	germanOne ID = "number-1-of" // ein: as in "ein Uhr"
	clockWord ID = "o-clock"     // Uhr
)

func (german) counted(n int) []ID { return german{}.number(n) }

// number is like "zwei tausend hundert einundzwanzig".
func (g german) number(n int) []ID {
	switch {
	case n < 100:
		return []ID{numberID(n)}
	case n < 1000:
		return g.times(n, 100, Hundred)
	}
	return g.times(n, 1000, Thousand)
}

// times returns the prompts for the count of a unit, if it exceeds one, and then for the remainder.
func (g german) times(n, unit int, word ID) (ids []ID) {
	if many := n / unit; many > 1 {
		ids = g.number(many)
		if many%100 == 1 {
			ids[len(ids)-1] = germanOne // "hunderteintausend"
		}
	}
	ids = append(ids, word)
	if rest := n % unit; rest > 0 {
		ids = append(ids, g.number(rest)...)
	}
	return ids
}

// date is like "Dienstag, dem dritten März, um".
func (g german) date(day time.Time, year bool) []ID {
	ids := []ID{weekdayID(day), ID("day-" + strconv.Itoa(day.Day())), monthID(day)}
	if year {
		ids = append(ids, g.number(day.Year())...)
	}
	return append(ids, AtTime)
}

// clock is like "vierzehn Uhr dreißig".
func (g german) clock(at time.Time) []ID {
	ids := []ID{numberID(at.Hour()), clockWord}
	if at.Hour() == 1 {
		ids[0] = germanOne
	}
	if at.Minute() > 0 {
		ids = append(ids, numberID(at.Minute()))
	}
	return ids
}
