package prompt

import "time"

// spanish is how Spanish puts prompts together. Numbers below a hundred are one recording each, and so is
// each full hundred.
type spanish struct{}

// The words that Spanish alone has.
const (
	hundredAnd  ID = "hundred-and" // ciento: a hundred with more after it
	atOne       ID = "at-one"      // a la una
	andMinutes  ID = "and-minutes" // y
	beforeDawn  ID = "before-dawn" // de la madrugada
	atNoon      ID = "at-noon"     // del mediodía
	atNight     ID = "at-night"    // de la noche
	ofYear      ID = "of-year"     // de
	beforeOfOne    = "-of"         // after the id of a number that ends in one: un, veintiún, before what is counted
)

// number is like "dos mil ciento veintiuno".
func (s spanish) number(n int) (ids []ID) {
	if many := n / 1000; many > 0 {
		if many > 1 {
			ids = s.counted(many)
		}
		ids = append(ids, Thousand)
		n %= 1000
		if n == 0 {
			return ids
		}
	}
	switch {
	case n > 100 && n < 200:
		ids, n = append(ids, hundredAnd), n-100
	case n > 200 && n%100 > 0:
		ids, n = append(ids, numberID(n/100*100)), n%100
	}
	return append(ids, numberID(n))
}

// counted is like "ciento veintiún".
func (s spanish) counted(n int) []ID {
	ids := s.number(n)
	if n%10 == 1 && n%100 != 11 {
		ids[len(ids)-1] += beforeOfOne
	}
	return ids
}

// date is like "martes tres de marzo".
func (s spanish) date(day time.Time, year bool) []ID {
	ids := []ID{weekdayID(day), numberID(day.Day()), monthID(day)}
	if year {
		ids = append(append(ids, ofYear), s.number(day.Year())...)
	}
	return ids
}

// clock is like "a las dos y treinta de la tarde".
func (s spanish) clock(at time.Time) []ID {
	ids := []ID{AtTime, numberID((at.Hour()+11)%12 + 1)}
	if at.Hour()%12 == 1 {
		ids = []ID{atOne}
	}
	if at.Minute() > 0 {
		ids = append(ids, andMinutes, numberID(at.Minute()))
	}
	part := AM
	switch hour := at.Hour(); {
	case hour == 0 || hour >= 21:
		part = atNight
	case hour < 6:
		part = beforeDawn
	case hour == 12:
		part = atNoon
	case hour > 12:
		part = PM
	}
	return append(ids, part)
}
