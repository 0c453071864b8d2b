package pricelist

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// Field is the meaning of a column.
type Field string

// The fields. A list needs Prefix, or Country and Area, and PerMinute.
const (
	Prefix    Field = "prefix"  // the number prefix, including the country code
	Country   Field = "country" // the country code alone
	Area      Field = "area"    // the prefix after the country code
	PerMinute Field = "price"
	Connect   Field = "connect"
	Intervals Field = "intervals" // first and next interval, as in 60/1
	First     Field = "first"
	Next      Field = "next"
	From      Field = "from"
	Until     Field = "until"
	Name      Field = "name"
	Currency  Field = "currency"
	Status    Field = "status"  // a word such as active, blocked or deleted
	Blocked   Field = "blocked" // yes or no
	Active    Field = "active"  // yes or no; no blocks the prefix
	Origin    Field = "origin"  // the calling numbers that a price is limited to
)

// Fields lists all fields, for error messages.
var Fields = []Field{Prefix, Country, Area, PerMinute, Connect, Intervals, First, Next, From, Until, Name, Currency,
	Status, Blocked, Active, Origin}

// headings are how carriers call the columns, the surest name first. They are compared in lower case, without spaces and units.
var headings = map[Field][]string{
	Prefix: {"prefix", "prefixes", "destination prefix", "destination prefixes", "dial code", "dial codes", "dialing code", "dialling code",
		"destination code", "destination codes", "full code", "breakout", "breakouts", "code", "codes", "number prefix", "e164", "vorwahl",
		"präfix", "indicatif", "prefijo", "prefisso", "npa nxx"},
	Country: {"country code", "country codes", "cc", "landesvorwahl", "ländervorwahl"},
	Area:    {"area code", "area codes", "city code", "city codes", "national code", "network code", "ndc", "ortsvorwahl"},
	PerMinute: {"new rate", "new price", "rate", "price", "rates", "tariff", "tarif", "preis", "minutenpreis", "prix", "precio", "prezzo",
		"charge", "cost", "current rate", "current price"},
	Connect: {"connection fee", "connect fee", "connection charge", "connect charge", "setup fee", "setup charge", "setup", "call setup",
		"price per call", "rate per call", "cost per call", "charge per call", "fee per call", "per call", "call fee", "flagfall",
		"verbindungsgebühr", "connection cost", "connect cost", "connection price", "connect price", "setup cost", "setup price",
		"call setup fee", "call setup charge", "call setup cost", "call connection fee", "call connection charge"},
	Intervals: {"billing increment", "billing increments", "increment", "increments", "billing interval", "billing intervals", "interval",
		"intervals", "billing", "rounding", "taktung", "takt", "pulse"},
	First: {"first interval", "first increment", "initial increment", "initial interval", "minimum duration", "min duration", "minimal time",
		"1st interval", "interval 1", "initial duration", "initial period", "minimum time", "min time", "initial", "first"},
	Next: {"next interval", "next increment", "subsequent increment", "subsequent interval", "2nd interval", "interval n", "interval 2",
		"additional increment", "subsequent", "next"},
	From: {"effective date", "effective from", "effective", "valid from", "start date", "activation date", "begins", "from", "date",
		"activation", "start", "gültig ab", "gültig von", "ab"},
	Until: {"end date", "valid until", "valid to", "valid till", "effective to", "effective until", "expiry date", "expiration date",
		"expiry", "expires", "until", "ends", "gültig bis", "bis"},
	Name:     {"destination", "destination name", "name", "country", "description", "region", "ziel", "zielgebiet", "land"},
	Currency: {"currency", "währung", "cur", "ccy"},
	Status:   {"status", "rate status", "code status"},
	Blocked:  {"blocked", "is blocked", "block", "barred", "forbidden", "gesperrt"},
	Active:   {"active", "enabled", "aktiv"},
	Origin: {"origination prefixes", "origination prefix", "origination", "origin", "origins", "origin code", "origin codes",
		"origin prefix", "origin group", "a number", "source prefix"},
}

// unitWords say in which unit a column is, and not which column it is.
var unitWords = regexp.MustCompile(`\b(?:usd|eur|euros?|gbp|chf|cad|aud|nzd|jpy|cny|inr|nok|dkk|pln|czk|huf|zar|brl|mxn|sgd|hkd|us|` +
	`(?:euro|us)?cents?|cts?|centimes|centavos|c|p|pence|rappen|rp|(?:\d+ ?)?(?:mins?|minute[sn]?|secs?|seconds?|sek|sekunden?|s|hour|h)|` +
	`per|pro|in|the|utc|gmt)\b`)

var (
	pricingWords = regexp.MustCompile(`\b(?:fees?|charges?|surcharges?|peak|offpeak|weekend|night|inter|intra|interstate|intrastate|` +
		`minimum|increments?|intervals?|origin\w*|block\w*|status|effective|valid\w*|expir\w*|gebühr\w*|gültig|unit|units|` +
		`initial|subsequent|duration|billing|rounding|pulse|setup|discounts?|time ?bands?|time of day|grace|included)\b|` +
		`^min(?: secs?)?$`)
	brackets     = regexp.MustCompile(`\([^()]*\)|\[[^\[\]]*\]`)
	historyWords = regexp.MustCompile(`\b(?:old|previous|prev|last)\b`)
	currentWord  = regexp.MustCompile(`(?i)current`)
)

// isHistory reports whether a heading is that of values which the list replaces. Current ones are, if another column has the new ones.
func (c columns) isHistory(heading string) bool {
	if words := plain(heading); !mentions(words, []string{"current"}) {
		return historyWords.MatchString(words)
	}
	return namesAny(currentWord.ReplaceAllString(heading, ""), maps.Keys(c.fields))
}

// namesAny reports whether a heading is a known one of any of the fields.
func namesAny(heading string, fields iter.Seq[Field]) bool {
	names := namesOf(fmt.Sprintf("%.100s", heading))
	for f := range fields {
		if slices.ContainsFunc(headings[f], func(known string) bool { return slices.Contains(names, joined(known)) }) {
			return true
		}
	}
	return false
}

// columns is where the fields are.
type columns struct {
	header  int // the index of the row that names them; -1: none does
	head    spreadsheet.Row
	fields  map[Field]int
	ignored map[int]bool
	minutes map[Field]bool           // the heading says that intervals are not in seconds
	zones   map[Field]*time.Location // the heading says that dates are in UTC
}

// at returns the column of a field, or -1.
func (c columns) at(f Field) int {
	if at, known := c.fields[f]; known {
		return at
	}
	return -1
}

func (c columns) heading(f Field) string { return c.head.Cell(c.at(f)) }

// headings returns the name of the column of each field.
func (c columns) headings() map[Field]string {
	names := map[Field]string{}
	for f, at := range c.fields {
		names[f] = spreadsheet.ColumnName(c.head, at)
	}
	return names
}

func (c columns) uses(column int) bool {
	for _, at := range c.fields {
		if at == column {
			return true
		}
	}
	return false
}

// maxTitle is how many rows may stand above the headings.
const maxTitle = 100

// findColumns finds the row of headings. A list whose columns are given by number needs none.
func findColumns(rows []spreadsheet.Row, o Options) (columns, error) {
	var failed, noPrices error
	for i, row := range rows[:min(len(rows), maxTitle)] {
		c, err := columnsOf(row, o)
		failed = cmp.Or(failed, err)
		if err != nil || !c.complete() {
			noPrices = cmp.Or(noPrices, c.unknownPrices())
			continue
		}
		if !strings.ContainsFunc(c.code(row), unicode.IsLetter) && c.code(row) != "" {
			break // the prices have begun
		}
		c.header = i
		if c.code(row) != "" && c.heading(PerMinute) != "" {
			return c, nil
		}
	}
	if c, err := columnsOf(spreadsheet.Row{}, o); err == nil && c.complete() {
		return c, nil
	}
	return columns{}, cmp.Or(failed, noPrices, errors.New("no row names a column with prefixes and one with prices; "+
		"say which they are, by name or number, such as prefix=2 and price=5"))
}

// complete reports whether there are prefixes and prices.
func (c columns) complete() bool { return c.at(PerMinute) >= 0 && c.hasPrefixes() }

func (c columns) hasPrefixes() bool {
	return c.at(Prefix) >= 0 || c.at(Country) >= 0 && c.at(Area) >= 0
}

// unknownPrices names a heading beside that of the prefixes that speaks of prices, and has words that are not understood.
func (c columns) unknownPrices() error {
	if !c.hasPrefixes() {
		return nil
	}
	for at := range c.head.Cells {
		if heading := c.head.Cell(at); !c.ignored[at] && mentions(plain(heading), headings[PerMinute]) {
			return fmt.Errorf("the unit or kind of the prices in the column %.80q is not understood; "+
				"if they are those of all calls, say so with --column price=%d and --unit, such as USD/min", heading, at+1)
		}
	}
	return nil
}

// columnsOf takes a row for the headings.
func columnsOf(row spreadsheet.Row, o Options) (c columns, err error) {
	c = columns{-1, row, map[Field]int{}, map[int]bool{}, map[Field]bool{}, map[Field]*time.Location{}}
	for _, name := range o.Ignore {
		at, err := spreadsheet.ColumnNamed(row, name)
		if err != nil {
			return c, fmt.Errorf("the column to ignore: %w", err)
		}
		c.ignored[at] = true
	}
	for _, f := range Fields {
		if name := o.Columns[f]; name != "" {
			if c.fields[f], err = spreadsheet.ColumnNamed(row, name); err != nil {
				return c, fmt.Errorf("the column %s: %w", f, err)
			}
		}
	}
	if err := c.findByHeadings(); err != nil {
		return c, err
	}
	for f := range c.fields {
		heading := spaced(c.heading(f))
		c.minutes[f] = minuteWords.MatchString(heading)
		if words := plain(heading); strings.HasSuffix(words, " utc") || strings.HasSuffix(words, " gmt") {
			c.zones[f] = time.UTC
		}
	}
	return c, nil
}

// findByHeadings finds each field that has no column yet, by its surest name.
func (c columns) findByHeadings() error {
	named := map[string][]int{}
	for at := range c.head.Cells {
		if c.ignored[at] || c.uses(at) {
			continue
		}
		for _, name := range namesOf(fmt.Sprintf("%.100s", c.head.Cell(at))) {
			if !slices.Contains(named[name], at) {
				named[name] = append(named[name], at)
			}
		}
	}
	for _, f := range Fields {
		if c.at(f) >= 0 || f == Prefix && c.at(Area) >= 0 || f == Area && c.at(Prefix) >= 0 {
			continue
		}
		for _, heading := range headings[f] {
			found := named[joined(heading)]
			if len(found) > 1 {
				return fmt.Errorf("row %d has several columns that may be %s: %q and %q; say which, by name or number, such as %s=%d",
					c.head.Number, f, c.head.Cell(found[0]), c.head.Cell(found[1]), f, found[0]+1)
			}
			if len(found) == 1 {
				c.fields[f] = found[0]
				break
			}
		}
	}
	return nil
}

// namesOf returns a heading as it is, and without its units.
func namesOf(heading string) []string {
	bare := withoutCurrencies(heading)
	words := plain(bare)
	outsideBrackets := brackets.ReplaceAllStringFunc(bare, func(text string) string {
		return unitWords.ReplaceAllString(plain(text), "")
	})
	return []string{joined(plain(heading)), joined(unitWords.ReplaceAllString(words, "")),
		joined(unitWords.ReplaceAllStringFunc(words, keepPer)), joined(plain(outsideBrackets))}
}

// keepPer drops a unit word, but for those that are part of a name such as "price per call" or "min duration".
func keepPer(word string) string {
	if word == "per" || word == "min" {
		return word
	}
	return ""
}

// plain returns the words of a text in lower case, without punctuation.
func plain(text string) string {
	between := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return strings.Join(strings.FieldsFunc(strings.ToLower(text), between), " ")
}

func joined(words string) string { return strings.ReplaceAll(words, " ", "") }
