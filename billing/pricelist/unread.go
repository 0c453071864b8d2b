package pricelist

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// Phrases in text that has no field.
var (
	// outOfService may say that a prefix cannot be called.
	outOfService = []string{"blocked", "barred", "closed", "disabled", "inactive", "suspended", "not supported", "unsupported",
		"not available", "unavailable", "not offered", "no service", "no route", "deleted", "removed", "ended", "expired", "terminated",
		"withdrawn", "discontinued", "gesperrt", "gesperrte", "gelöscht", "gelöschte", "bloqueado", "bloqueados", "bloqué", "bloqués"}
	// otherTerms say that a price is not that of every minute.
	otherTerms = []string{"peak", "offpeak", "weekend", "weekends", "weekday", "weekdays", "daytime", "evening", "per call", "per connection",
		"per sms", "per message", "flat fee", "setup fee", "connection fee", "surcharge", "pro anruf", "je anruf", "pro verbindung",
		"hauptzeit", "nebenzeit"}
	freeWords = []string{"free", "freephone", "tollfree", "freecall", "emergency", "kostenlos", "gebührenfrei"}
	// descriptive headings are those of columns that say where a prefix is, or what it has cost before.
	descriptive = []string{"iso", "iso2", "iso3", "country", "destination", "name", "description", "region", "continent", "operator",
		"network", "mcc", "mnc", "id", "old", "previous", "prev", "current", "land", "ziel"}
	// changeHeadings are those of columns that mark rows with letters, and stopMarks the letters that may not mean a price.
	changeHeadings = []string{"change", "changes", "indicator", "action", "flag"}
	stopMarks      = []string{"b", "x", "r", "blk", "del"}
	// recordDates are in the headings of dates that say when a row was written.
	recordDates = []string{"old", "previous", "prev", "last", "updated", "modified", "created", "issued", "published", "sent"}
)

// mentions reports whether plain words contain one of the phrases.
func mentions(words string, phrases []string) bool {
	words = " " + words + " "
	return slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(words, p) && strings.Contains(words, " "+p+" ") })
}

var (
	dateText = regexp.MustCompile(`(?i)\b(?:\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{2,4}\b|` +
		`(?:jan|feb|m[aä]r|apr|ma[iy]|ju[nl]|aug|sep|o[ck]t|nov|de[cz])\pL*\.?[ -](?:\d\d?\pL*,? \d{4}|\d{4}|\d\d)\b)`)
	startLabel = regexp.MustCompile(`(?i)\b(?:effective|valid (?:from|as of)|with effect|as of|start(?:s|ing)?|activation|gültig ab|` +
		`(?:rates|prices|apply|applies|applicable) from)\b(?:[ :]+(?:date|from|as of|on)\b)*[ :]*`)
)

// checkUnreadColumn refuses a column without a field whose heading or values show that it may change the prices.
func (r *reader) checkUnreadColumn(at int) error {
	heading, found := r.columns.head.Cell(at), ""
	history := r.columns.isHistory(heading)
	amountsCount := !history && !namesAny(heading, maps.Keys(r.options.Columns)) // the user has chosen another column instead
	datesCount, isAmount := !mentions(plain(heading), recordDates), amountsUnder(heading)
	for _, row := range r.table.Rows {
		text := row.Cell(at)
		isDate := datesCount && len(text) >= len("1/2/27") && hasDigit(text) && dateText.MatchString(text)
		isCurrency := len(text) == len("EUR") && currencyNames[strings.ToLower(text)] == text && !r.isCurrency(text)
		if (isDate || isCurrency || amountsCount && isAmount(text)) && !r.isNote(row) && r.table.CheckWidth(r.columns.head, row) == nil {
			found = fmt.Sprintf(" (row %d has %.40q)", row.Number, text)
			break
		}
	}
	if found == "" && (history || !pricingWords.MatchString(plain(heading))) {
		return nil
	}
	return fmt.Errorf("the column %q may change the prices%s, and is not understood; "+
		"say what it is with --column FIELD=%d, or leave it out with --ignore-column %[3]d",
		spreadsheet.ColumnName(r.columns.head, at), found, at+1)
}

// remarks refuses a price that its name or an unread cell puts in doubt. Lists give closed prefixes a price of 0, and
// say so in ways without number, so any remark beside a 0 does.
func (r *reader) remarks(row spreadsheet.Row, e *entry) (string, error) {
	if e.State != store.RatePriced {
		return "", nil
	}
	if name := plain(e.Name); mentions(name, otherTerms) {
		return e.Name, notEveryMinute(r.columns.at(Name))
	} else if e.PerMinute == 0 && mentions(name, outOfService) {
		return e.Name, mayBeClosed(r.columns.at(Name))
	}
	for _, at := range r.unread {
		text := row.Cell(at)
		words := plain(text)
		if slices.Contains(liveWords, words) {
			continue
		}
		heading := plain(r.columns.head.Cell(at))
		switch {
		case mentions(words, otherTerms) || strings.Contains(strings.ToLower(text), "/call") || r.isOtherUnit(text):
			return text, notEveryMinute(at)
		case mentions(words, outOfService), slices.Contains(stopMarks, words) && mentions(heading, changeHeadings),
			e.PerMinute == 0 && !mentions(words, freeWords) && !mentions(heading, descriptive):
			return text, mayBeClosed(at)
		}
	}
	return "", nil
}

// isOtherUnit reports whether a remark gives the price another unit than it is read in. "Billed per second" does not.
func (r *reader) isOtherUnit(text string) bool {
	lower := strings.ToLower(text)
	if !strings.Contains(lower, "cent") && !strings.Contains(lower, "per ") && !strings.Contains(lower, "/") {
		return false
	}
	u := unitOf(text)
	return u.cents && !r.price.cents || r.isOtherTime(u) && !billingWords.MatchString(lower)
}

func notEveryMinute(column int) error {
	return fmt.Errorf("the price may not be that of every minute; correct the row (a price per call belongs in a column Connection fee), "+
		"or leave the column out with --ignore-column %d", column+1)
}

func mayBeClosed(column int) error {
	return fmt.Errorf("this may say that the prefix is closed; write blocked or deleted, "+
		"or keep the price with --ignore-column %d", column+1)
}

func noteText(row spreadsheet.Row) string {
	return strings.Join(strings.Fields(strings.Join(row.Cells, " ")), " ")
}

// maxSection is how many words the heading of a section has. A longer note is a sentence.
const maxSection = 6

// withoutDoubted turns the entries that a title, section or footnote puts in doubt into problems.
func (r *reader) withoutDoubted(entries []entry) []entry {
	notes := slices.DeleteFunc(slices.Clone(r.notes), func(row spreadsheet.Row) bool {
		return slices.Equal(row.Cells, r.columns.head.Cells) || slices.ContainsFunc(row.Cells, spreadsheet.IsTotal)
	})
	var closing, section spreadsheet.Row
	if i := slices.IndexFunc(notes, func(row spreadsheet.Row) bool { return mentions(plain(noteText(row)), outOfService) }); i >= 0 {
		closing = notes[i]
	}
	closingText, sectionText := fmt.Sprintf("%.80s", noteText(closing)), ""
	var doubtsAll, doubtsZero bool
	kept := entries[:0]
	for _, e := range entries {
		for ; len(notes) > 0 && notes[0].Number < e.Row; notes = notes[1:] {
			words := plain(noteText(notes[0]))
			section, sectionText = notes[0], fmt.Sprintf("%.80s", noteText(notes[0]))
			inTable := section.Number > r.list.Header
			doubtsAll = (inTable || len(strings.Fields(words)) <= maxSection && !mentions(words, []string{"are", "is"})) &&
				(mentions(words, outOfService) || mentions(words, otherTerms))
			doubtsZero = inTable && !mentions(words, freeWords)
		}
		note, text := section, sectionText
		switch zero := e.PerMinute == 0; {
		case e.State == store.RatePriced && (doubtsAll || zero && doubtsZero && !mentions(plain(e.Name), freeWords)):
		case e.State == store.RatePriced && zero && closing.Number != 0:
			note, text = closing, closingText
		default:
			kept = append(kept, e)
			continue
		}
		r.list.Problems = append(r.list.Problems, Problem{e.Row, text, fmt.Sprintf("this text of row %d may change the meaning of the price; "+
			"write blocked or deleted as the price, or remove row %[1]d if the price holds", note.Number)})
	}
	return kept
}

var errNoStart = errors.New("the note gives no start")

// startIn reads a note such as "Effective date: 2027-02-01".
func (r *reader) startIn(note spreadsheet.Row) (time.Time, error) {
	text := noteText(note)
	label := startLabel.FindStringIndex(text)
	if label == nil || !dateText.MatchString(text[label[1]:]) {
		return time.Time{}, errNoStart
	}
	date, err := r.dates.Read(strings.TrimRight(text[label[1]:], ".)"))
	if err != nil {
		return time.Time{}, err
	}
	return date.In(cmp.Or(r.options.Zone, time.UTC)), nil
}

// findStart takes the start of the rows that have none from the first title that gives one.
func (r *reader) findStart() {
	for _, title := range r.notes {
		if start, err := r.startIn(title); err == nil {
			r.start, r.startRow = start, title.Number
			return
		}
	}
}

// checkStarts refuses a list with rows that have no start of their own, if a note gives another than the title, or an unreadable one.
func (r *reader) checkStarts() error {
	if r.options.HasFrom || !r.undated {
		return nil
	}
	for _, note := range r.notes {
		if start, err := r.startIn(note); !errors.Is(err, errNoStart) && (err != nil || !start.Equal(r.start)) {
			return fmt.Errorf("row %d says %.80q, which may be when prices begin; say that with --from, or in a column Effective date",
				note.Number, noteText(note))
		}
	}
	return nil
}
