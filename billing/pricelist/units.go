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

// unit is the unit of a column's amounts, from its heading.
type unit struct {
	cents   bool
	seconds int64 // that a price is for; 0: not stated
	unclear bool  // it names something else that a price may be for
}

var (
	centWords = regexp.MustCompile(`(?:^|\PL)(?:(?:euro|us)?cents?|usc|cts?|centimes|centavos|pence|penny|ppm|rappen|rp|[øö]re|groszy?)` +
		`(?:\PL|$)|¢|(?:^|[ (\[])[cp](?:[/)\]]|pm\b)`)
	perTime = regexp.MustCompile(`(?:/|\b(?:per|pro|je|par|por)\b) ?(\d{1,4})? ?` +
		`(?:(s|secs?|seconds?|sek|sekunden?)|(h|hr|hour|std|stunde)|m|mins?|minutes?|minuten)\b`)
	otherBasis = regexp.MustCompile(`(?:\b|\d)(?:secs?|seconds?)\b|sekunde|\b(?:per|pro|je|mills?|thousandths?)\b|/ ?\d|\b1000?\b|` +
		`\d ?(?:s|sek|h)\b|\bhour\b|(?:[2-9]|\d\d) ?min`)
	minuteWords = regexp.MustCompile(`[(\[]mins?\.?[)\]]|\bin min|\bminute[sn]?\b`)
	// billingWords tell "billed per second" from a price of a second.
	billingWords = regexp.MustCompile(`(?i)\b(?:bill|increment|interval|round|takt|abrechn|abgerechn)`)
)

// spaced returns a heading in lower case, with spaces for underscores.
func spaced(heading string) string { return strings.ReplaceAll(strings.ToLower(heading), "_", " ") }

// caseMatters rewrites the units that lower case would confuse: SEK is not the German second, and GBp are not pounds.
var caseMatters = strings.NewReplacer("SEK", "", "GBp", "pence")

func unitOf(heading string) unit {
	text := spaced(caseMatters.Replace(heading))
	u := unit{cents: centWords.MatchString(text)}
	if parts := perTime.FindStringSubmatch(text); parts != nil {
		n, _ := strconv.ParseInt(parts[1], 10, 64)
		u.seconds = max(n, 1)
		switch {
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
	r.price = unitOf(cmp.Or(stated, r.columns.heading(PerMinute)))
	if stated != "" {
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
	if r.price.cents && r.columns.at(Connect) >= 0 && !r.setup.cents && len(currenciesIn(fee, true)) == 0 {
		if stated == "" {
			return fmt.Errorf("the prices are in cents, and the column %q does not say whether it is; "+
				"add the unit to its heading, or give --unit cents/min for both", fee)
		}
		r.setup.cents = true
	}
	return nil
}

func (r *reader) isOtherTime(u unit) bool {
	return u.seconds != 0 && u.seconds != cmp.Or(r.price.seconds, 60)
}

// checkNotes refuses a list whose title or notes name another unit than its prices are read in.
func (r *reader) checkNotes() error {
	for _, row := range r.notes {
		for at := range row.Cells {
			text := row.Cell(at)
			u, belowHeading := unitOf(text), at == r.columns.at(PerMinute) && row.Number > r.list.Header
			otherUnit := u.cents && !r.price.cents || belowHeading && (u.unclear || r.isOtherTime(u)) || r.isOtherUnit(text)
			if other := r.otherCurrency(text, false); other != "" && !r.statesCurrency() {
				return fmt.Errorf("row %d says %.80q, so the prices may be in %s, and the tariff is in %s; "+
					"use a tariff in the currency of the list, or say its unit with --unit, such as %[4]s/min",
					row.Number, text, other, r.options.Currency)
			}
			if otherUnit && r.options.Unit == "" {
				return fmt.Errorf("row %d says %.80q, which may be the unit of the prices; say their unit with --unit, such as cents/min or %s/min",
					row.Number, text, cmp.Or(r.options.Currency, "USD"))
			}
		}
	}
	return nil
}
