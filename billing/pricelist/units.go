package pricelist

import (
	"cmp"
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// unit is what a heading says of the amounts below it.
type unit struct {
	cents   bool
	seconds int64 // that a price is for; 0: not said
	unclear bool  // it names something else that a price may be for
}

var (
	centWords = regexp.MustCompile(`(?:^|\PL)(?:(?:euro|us)?cents?|cts?|centimes|pence|rappen|rp)(?:\PL|$)|¢|(?:^|[ (\[])[cp](?:/|pm\b|\))`)
	perTime   = regexp.MustCompile(`(?:/|\b(?:per|pro|je|par|por)\b) ?(\d{1,4})? ?` +
		`(?:(s|secs?|seconds?|sek|sekunden?)|(h|hr|hour|std|stunde)|m|mins?|minutes?|minuten)\b`)
	otherBasis  = regexp.MustCompile(`(?:\b|\d)(?:secs?|seconds?)\b|sekunde|\b(?:per|pro|je|mills?|thousandths?)\b|/ ?\d|\b1000?\b`)
	minuteWords = regexp.MustCompile(`[(\[]mins?\.?[)\]]|\bin min|\bminute[sn]?\b`)
	// currencyWords are codes that are no words in a heading, as ALL and TOP are.
	currencyWords = regexp.MustCompile(`[$€£¥₹]|` +
		`(?i:\b(?:usd|eur|gbp|chf|cad|aud|nzd|jpy|cny|inr|sek|nok|dkk|pln|czk|huf|zar|brl|mxn|sgd|hkd)\b)`)
)

// spaced returns a heading in lower case, with spaces for underscores.
func spaced(heading string) string { return strings.ReplaceAll(strings.ToLower(heading), "_", " ") }

func unitOf(heading string) unit {
	text := spaced(strings.ReplaceAll(heading, "SEK", "")) // the currency, and not the German second
	u := unit{cents: centWords.MatchString(text)}
	if parts := perTime.FindStringSubmatch(text); parts != nil {
		n, _ := strconv.ParseInt(parts[1], 10, 64)
		switch u.seconds = max(n, 1); {
		case parts[3] != "":
			u.seconds *= 3600
		case parts[2] == "":
			u.seconds *= 60
		}
	}
	u.unclear = u.seconds == 0 && otherBasis.MatchString(text)
	return u
}

// convert turns an amount in this unit into whole units of the currency, and a price into that of a minute.
func (u unit) convert(amount *big.Rat) {
	if u.cents {
		amount.Mul(amount, big.NewRat(1, 100))
	}
	if u.seconds != 0 && u.seconds != 60 {
		amount.Mul(amount, big.NewRat(60, u.seconds))
	}
}

func (r *reader) findUnits() error {
	stated, fee := r.options.Unit, r.columns.heading(Connect)
	if r.price = unitOf(cmp.Or(stated, r.columns.heading(PerMinute))); stated != "" {
		money, _, _ := strings.Cut(stated, "/")
		if r.price.seconds == 0 || !r.price.cents && !spreadsheet.IsCurrency(strings.ToUpper(money)) {
			return fmt.Errorf("unit %q: write it like USD/min, cents/min or EUR/sec", stated)
		}
	}
	if heading := r.columns.heading(PerMinute); r.price.unclear {
		return fmt.Errorf("the unit of the column %q is not clear; say it with --unit, such as cents/min or USD/sec", heading)
	}
	if r.price.cents {
		r.list.Warnings = append(r.list.Warnings, "the prices are read as cents, and divided by 100")
	}
	if s := r.price.seconds; s != 0 && s != 60 {
		r.list.Warnings = append(r.list.Warnings, fmt.Sprintf("the prices are read as those of %d s, and converted to a minute", s))
	}
	r.setup.cents = unitOf(fee).cents
	if r.price.cents && r.columns.at(Connect) >= 0 && !r.setup.cents && !currencyWords.MatchString(spaced(fee)) {
		if stated == "" {
			return fmt.Errorf("the prices are in cents, and the column %q does not say whether it is; "+
				"add the unit to its heading, or give --unit cents/min for both", fee)
		}
		r.setup.cents = true
	}
	return nil
}

// checkCurrencies refuses a list in another currency than it is wanted for.
func (r *reader) checkCurrencies() error {
	stated, _, _ := strings.Cut(r.options.Unit, "/")
	for _, text := range []string{cmp.Or(stated, r.columns.heading(PerMinute)), r.columns.heading(Connect)} {
		if other := r.otherCurrency(text); other != "" {
			return r.wrongCurrency(fmt.Sprintf("%q", text), other)
		}
	}
	at := r.columns.at(Currency)
	for _, row := range r.table.Rows {
		if is := row.Cell(at); is != "" && !r.isNote(row) && !r.isCurrency(strings.ToUpper(is)) {
			return r.wrongCurrency(fmt.Sprint("row ", row.Number), is)
		}
	}
	return nil
}

func (r *reader) isCurrency(written string) bool {
	if strings.HasPrefix(written, "EURO") {
		written = "EUR"
	}
	return r.options.Currency == "" || spreadsheet.MayBeCurrency(written, r.options.Currency)
}

// otherCurrency returns a currency that a text names, unless it names the wanted one too.
func (r *reader) otherCurrency(text string) (other string) {
	for _, word := range currencyWords.FindAllString(strings.ReplaceAll(text, "_", " "), -1) {
		if word == "sek" || word == "Sek" {
			continue
		}
		if other = strings.ToUpper(word); r.isCurrency(other) {
			return ""
		}
	}
	return other
}

func (r *reader) wrongCurrency(where, is string) error {
	return fmt.Errorf("%s is in %.20s, and the tariff in %s; use a tariff in the currency of the list", where, is, r.options.Currency)
}

// checkNotes refuses a list whose title or notes name another unit than its prices are read in.
func (r *reader) checkNotes() error {
	if r.options.Unit != "" {
		return nil
	}
	for _, row := range r.notes {
		for at := range row.Cells {
			text := row.Cell(at)
			u, belowHeading := unitOf(text), at == r.columns.at(PerMinute) && row.Number > r.list.Header
			otherTime := belowHeading && (u.unclear || u.seconds != 0 && u.seconds != cmp.Or(r.price.seconds, 60))
			if u.cents && !r.price.cents || otherTime || r.otherCurrency(text) != "" {
				return fmt.Errorf("row %d says %.80q, which may be the unit of the prices; say their unit with --unit, such as cents/min or %s/min",
					row.Number, text, cmp.Or(r.options.Currency, "USD"))
			}
		}
	}
	return nil
}
