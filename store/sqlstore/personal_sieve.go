package sqlstore

import (
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store/personal"
)

const (
	// sievedPages is how many pages' worth of rows the database examines for one page.
	sievedPages = 20
	// maxClues bounds the statement. A subject with more is searched without them.
	maxClues = 64
)

// sieves reports whether the database can leave out rows that lack the subject's clues. Attendees are not in the row.
func (c personalScan) sieves() bool {
	return len(c.subject.Clues) > 0 && len(c.subject.Clues) <= maxClues && c.table.attendees == nil
}

// query selects a page. The expressions begin with those of the order. One more column is 1 in the last row that a sieve examines,
// which always passes, so that the next page can begin after it.
func (c personalScan) query(selected, ordered []string, w *where) string {
	from := fmt.Sprintf("%s t %s%s ORDER BY %s", c.table.name, c.table.joins, w.text(), strings.Join(ordered, ", "))
	if !c.sieves() {
		return fmt.Sprintf("SELECT %s, 0 FROM %s LIMIT %d", strings.Join(selected, ", "), from, c.limit)
	}
	var names, aliased []string
	for i, expression := range selected {
		names = append(names, fmt.Sprint("v", i))
		aliased = append(aliased, expression+" AS "+names[i])
	}
	return fmt.Sprintf(`SELECT %[1]s, is_last FROM (
			SELECT %[1]s, passes, CASE WHEN ROW_NUMBER() OVER (ORDER BY %[2]s ROWS UNBOUNDED PRECEDING) = %[3]d THEN 1 ELSE 0 END AS is_last
			FROM (SELECT %[4]s, %[5]s AS passes FROM %[6]s LIMIT %[3]d) examined
		) numbered WHERE passes OR is_last = 1 ORDER BY %[2]s LIMIT %[7]d`,
		strings.Join(names, ", "), strings.Join(names[:len(ordered)], ", "), c.limit*sievedPages, strings.Join(aliased, ", "), c.sieve(w),
		from, c.limit)
}

// sieve returns a condition that holds for each row that judge may find, and for few others.
func (c personalScan) sieve(w *where) string {
	t := c.table
	var texts, either []string
	for _, column := range t.columns() {
		if column.isName || column.isText {
			texts = append(texts, "t."+column.name)
		}
	}
	if t.party != "" {
		texts = append(texts, t.party)
	}
	if t.user != "" && c.subject.Kind == personal.User {
		texts = append(texts, t.user)
	}
	for _, clue := range c.subject.Clues {
		has := hasClue(w, c.subject.Kind, clue)
		for _, text := range texts {
			either = append(either, has(text))
		}
	}
	if t.orphan != "" && c.floor != nil {
		either = append(either, t.orphan+" <> 0")
	}
	return "(" + strings.Join(either, " OR ") + ")"
}

func hasClue(w *where, kind personal.Kind, clue string) func(text string) string {
	contains := " LIKE " + w.parameter("%"+likeEscaper.Replace(clue)+"%") + " ESCAPE '!'"
	if kind != personal.Number {
		return func(text string) string { return text + contains }
	}
	// Few texts even have the digits in this order, which is cheaper to test.
	inOrder := " LIKE " + w.parameter("%"+strings.Join(strings.Split(clue, ""), "%")+"%")
	return func(text string) string {
		joined := text
		for _, pair := range personal.Fillers() {
			joined = fmt.Sprintf("replace(%s, '%s', '%s')", joined, pair[0], pair[1])
		}
		return text + inOrder + " AND " + joined + contains
	}
}
