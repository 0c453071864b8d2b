package pricelist

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// entry is a parsed row. Its Prefix is empty.
type entry struct {
	Price
	prefixes spans
	until    time.Time // zero: it does not end
	origin   bool      // it is only for calls from some numbers
}

// isNote reports whether a row is a remark, a heading or a total.
func (r *reader) isNote(row spreadsheet.Row) bool {
	code, price := r.columns.code(row), row.Cell(r.columns.at(PerMinute))
	switch {
	case !hasDigit(code) && !hasDigit(price) && spreadsheet.CheckFormula(code) == nil:
		return true
	case len(row.Cells) == 1 && strings.ContainsFunc(code, unicode.IsLetter) && strings.Contains(code, " "): // a footnote
		return true
	}
	return slices.Equal(row.Cells, r.columns.head.Cells) || slices.ContainsFunc(row.Cells, spreadsheet.IsTotal)
}

// sums finds a row of totals, whatever its label.
type sums struct {
	rows   int
	prefix int64
	price  money.Amount
}

func (s *sums) isTotal(e entry) bool {
	if s.rows > 1 && e.prefixes[0].from == s.prefix && e.PerMinute == s.price {
		return true
	}
	s.rows, s.prefix, s.price = s.rows+1, s.prefix+e.prefixes[0].from, s.price+e.PerMinute
	return false
}

// entry reads a row.
func (r *reader) entry(row spreadsheet.Row) (entry, *Problem) {
	e := entry{Price: Price{Row: row.Number, Name: row.Cell(r.columns.at(Name))}}
	err := r.table.CheckWidth(r.columns.head, row)
	if err == nil {
		e.prefixes, err = r.prefixes(row)
	}
	if err != nil {
		return e, &Problem{row.Number, r.columns.code(row), err.Error()}
	}
	e.origin = !slices.Contains(anyOrigin, strings.ToLower(row.Cell(r.columns.at(Origin))))
	for _, read := range []func(spreadsheet.Row, *entry) (string, error){r.status, r.amounts, r.remarks, r.intervals, r.period} {
		if text, err := read(row, &e); err != nil {
			return e, &Problem{row.Number, text, err.Error()}
		}
	}
	return e, nil
}

var anyOrigin = []string{"", "*", "-", "all", "any", "default", "other", "others", "row", "rest of world", "all origins"}

// Words for the status of a row. blockedWords and removedWords mean the same in any column.
var (
	blockedWords = []string{"blocked", "block", "barred", "gesperrt", "bloqueado", "bloqué"}
	removedWords = []string{"deleted", "delete", "removed", "remove", "gelöscht"}
	closedWords  = []string{"closed", "close", "disabled", "inactive", "suspended", "not supported", "unsupported"}
	endedWords   = []string{"ended", "expired", "terminated", "withdrawn", "discontinued"}
	liveWords    = []string{"", "active", "aktiv", "enabled", "open", "ok", "unblocked", "unblock", "not blocked", "current", "pending",
		"new", "neu", "new code", "added", "add", "increase", "increased", "decrease", "decreased", "pending increase", "pending decrease",
		"up", "down", "changed", "change", "updated", "unchanged", "no change", "same", "nc"}
)

// status finds out whether a row blocks or removes its prefixes. It returns the text that cannot be read, as the other steps do.
func (r *reader) status(row spreadsheet.Row, e *entry) (string, error) {
	text := row.Cell(r.columns.at(Status))
	switch word := plain(text); {
	case slices.Contains(blockedWords, word) || slices.Contains(closedWords, word):
		e.State = store.RateBlocked
	case slices.Contains(removedWords, word) || slices.Contains(endedWords, word):
		e.State = store.RateRemoved
	case !slices.Contains(liveWords, word):
		return text, errors.New("this status is not known; write active, blocked or deleted, or leave the column out with --ignore-column")
	}
	for _, at := range r.unread {
		if err := remark(row.Cell(at), e); err != nil {
			return row.Cell(at), err
		}
	}
	if price := row.Cell(r.columns.at(PerMinute)); !hasDigit(price) {
		if err := remark(price, e); err != nil {
			return price, err
		}
	}
	for _, f := range []Field{Blocked, Active} {
		text := row.Cell(r.columns.at(f))
		if text == "" {
			continue
		}
		yes, err := spreadsheet.Flag(text)
		if f == Blocked && slices.Contains(blockedWords, plain(text)) || err == nil && yes == (f == Blocked) {
			e.State = store.RateBlocked
		} else if err != nil {
			return text, err
		}
	}
	if e.State == store.RatePriced && slices.ContainsFunc(strings.Fields(plain(e.Name)), isStatusWord) {
		return e.Name, errors.New("the name may say that it is blocked or deleted; say so in a column Status, or use --ignore-column")
	}
	return "", nil
}

func isStatusWord(word string) bool {
	return word != "block" && slices.Contains(blockedWords, word) || word == "deleted" || word == "removed"
}

// remark looks for a status in a cell outside the column of the status.
func remark(text string, e *entry) error {
	switch words := plain(text); {
	case slices.Contains(blockedWords, words):
		e.State = store.RateBlocked
	case slices.Contains(removedWords, words):
		e.State = cmp.Or(e.State, store.RateRemoved)
	case e.State != store.RatePriced || slices.Contains(liveWords, words):
	case slices.Contains(closedWords, words) || slices.Contains(endedWords, words),
		slices.ContainsFunc(strings.Fields(words), isStatusWord):
		return errors.New("this may say that it is blocked or deleted; write just that word, or leave the column out with --ignore-column")
	}
	return nil
}

func (r *reader) amounts(row spreadsheet.Row, e *entry) (text string, err error) {
	if e.State != store.RatePriced {
		return "", nil
	}
	if text = row.Cell(r.columns.at(PerMinute)); text == "" {
		return r.columns.code(row), errors.New("it has no price")
	}
	if e.PerMinute, err = r.amount(row, PerMinute, r.price); err != nil {
		return text, err
	}
	if text = row.Cell(r.columns.at(Connect)); text != "" && text != "-" {
		e.Connect, err = r.amount(row, Connect, r.setup)
	}
	return text, err
}

func (r *reader) amount(row spreadsheet.Row, f Field, u unit) (money.Amount, error) {
	at := r.columns.at(f)
	n, err := r.numbers.Read(row.Cell(at), row.IsNumeric(at))
	switch {
	case errors.Is(err, spreadsheet.ErrNoNumber):
		return 0, cmp.Or(spreadsheet.CheckFormula(row.Cell(at)), errors.New("this is not a price; write it like 0.0123"))
	case err != nil:
		return 0, err
	case n.Value.Sign() < 0:
		return 0, errors.New("a price cannot be below 0; to block the prefix, write blocked")
	case !r.isCurrency(n.Currency):
		return 0, r.wrongCurrency("it", n.Currency)
	case u.cents && n.Currency != "":
		return 0, errors.New("the column is in cents, and this has a currency; write the cents alone")
	}
	u.convert(n.Value)
	a, rounded, err := n.Amount()
	if rounded {
		r.list.Rounded++
	}
	return a, err
}

var intervalText = regexp.MustCompile(`^(\d{1,4})(?:\.0+)? ?(?:s|secs?|seconds)? ?(?:[/+:;\-x] ?(\d{1,4}) ?(?:s|secs?|seconds)?)?$`)

// intervals reads how time is billed: 60/1 in one column, or each interval in its own.
func (r *reader) intervals(row spreadsheet.Row, e *entry) (string, error) {
	for _, f := range []Field{First, Next, Intervals} {
		text := row.Cell(r.columns.at(f))
		if text == "" || e.State != store.RatePriced {
			continue
		}
		parts := intervalText.FindStringSubmatch(strings.ToLower(text))
		if parts == nil || f != Intervals && parts[2] != "" {
			return text, errors.New("these are not billing intervals; write them like 60/1. If a spreadsheet has turned them into a " +
				"date, use --ignore-column with --first and --next")
		}
		first, errFirst := interval(parts[1], r.columns.minutes[f])
		next, errNext := interval(cmp.Or(parts[2], parts[1]), r.columns.minutes[f])
		switch both := parts[2] != ""; {
		case errFirst != nil || errNext != nil:
			return text, cmp.Or(errFirst, errNext)
		case f == First:
			e.First = first
		case f == Next:
			e.Next = next
		case both && (cmp.Or(e.First, first) != first || cmp.Or(e.Next, next) != next):
			return text, errors.New("another column has other billing intervals; leave one out with --ignore-column")
		default:
			e.First, e.Next = cmp.Or(e.First, first), cmp.Or(e.Next, next)
		}
	}
	return "", nil
}

func interval(digits string, minutes bool) (time.Duration, error) {
	n, _ := strconv.Atoi(digits) // the pattern has digits only
	if minutes {
		n *= 60
	}
	if n < 1 || n > 3600 {
		return 0, errors.New("this is not a billing interval; write seconds from 1 to 3600")
	}
	return time.Duration(n) * time.Second, nil
}

// never is the first year that stands for no end, as in 9999-12-31.
const never = 2099

// period reads from when until when a row holds. An end without a time of day includes that day.
func (r *reader) period(row spreadsheet.Row, e *entry) (string, error) {
	if row.Cell(r.columns.at(From)) == "" {
		e.From, r.undated = r.start, true
	}
	for _, f := range []Field{From, Until} {
		text := row.Cell(r.columns.at(f))
		if text == "" || f == Until && text == "-" {
			continue
		}
		date, err := r.dates.Read(text)
		if err != nil {
			return text, err
		}
		zone := cmp.Or(r.columns.zones[f], r.options.Zone, time.UTC)
		switch {
		case f == From:
			e.From = date.In(zone)
			continue
		case date.Wall.Year() >= never:
			continue
		case !date.HasClock:
			date.Wall = date.Wall.AddDate(0, 0, 1)
		case date.Wall.Hour() == 23 && date.Wall.Minute() == 59:
			date.Wall = date.Wall.Truncate(time.Minute).Add(time.Minute)
		}
		e.until = date.In(zone)
		if !e.until.After(e.From) {
			return text, fmt.Errorf("it ends before it begins on %s; correct one of the dates", e.From.Format(time.DateOnly))
		}
	}
	if e.State == store.RateRemoved && !e.until.IsZero() { // a deleted row may keep its old start, and give the day of deletion as its end
		e.From, e.until = e.until, time.Time{}
	}
	return "", nil
}
