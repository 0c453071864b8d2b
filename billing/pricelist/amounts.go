package pricelist

import (
	"regexp"
	"strings"

	"github.com/conclave-voice/conclave/internal/fault"
)

// No list of headings covers all that carriers call their fees. So a number in a column without a field may be money or a
// billing term, unless the heading says that it is something else.

// Words in headings.
var (
	// moneyWords outweigh labelWords, as in "Network cost".
	moneyWords = []string{"cost", "costs", "price", "prices", "rate", "rates", "tariff", "amount", "tax", "vat", "markup", "margin",
		"connect", "connection", "free", "preis", "kosten", "tarif", "prix", "precio", "prezzo"}
	// labelWords are those of whole numbers that name, count or route something.
	labelWords = []string{"no", "nr", "number", "numbers", "row", "line", "index", "code", "codes", "prefix", "prefixes", "iso", "country",
		"destination", "name", "description", "region", "zone", "type", "group", "operator", "network", "carrier", "vendor", "provider",
		"trunk", "route", "mcc", "mnc", "mccmnc", "npa", "nxx", "lata", "ocn", "priority", "precedence", "strip", "prepend", "length",
		"digits", "channels", "ports", "land", "ziel"}
	// statisticWords are those of numbers that compare a price with the last one, or measure a route.
	statisticWords = []string{"change", "changes", "difference", "diff", "delta", "trend", "asr", "acd", "pdd", "mos"}
)

var (
	// quantity is a number with an optional currency or unit, such as $0.05, 5 ct, 30s or 60/1.
	quantity = regexp.MustCompile(`(?i)^[-+(]?(?:\pL{0,2}\p{Sc}|[a-z]{3})? ?[.,]?\d[\d.,'/+ ]*(?:e[-+]?\d+)? ?` +
		`(?:%|\p{Sc}|\pL{1,3}|cents?|pence|euros?|dollars?|secs|seconds?|mins|minutes?)?(?: ?/ ?\pL+)?\)?$`)
	// fraction distinguishes amounts from labels. It excludes 1.0 and lists such as 151,152.
	fraction = regexp.MustCompile(`\p{Sc}|\.\d*[1-9]|\b0,\d*[1-9]`)
)

// amountsUnder returns the test for the cells under a heading that may be money or a billing term.
func amountsUnder(heading string) func(cell string) bool {
	words := plain(heading)
	switch {
	case mentions(words, statisticWords), mentions(words, recordDates), words == "id", strings.HasSuffix(words, " id"),
		fault.Planted(fault.AmountsUnread):
		return func(string) bool { return false }
	case mentions(words, moneyWords) || len(currenciesIn(heading, true)) > 0 && !mentions(words, labelWords):
		return quantity.MatchString // a price of 0 is a price too
	case mentions(words, labelWords), heading == "#":
		return func(cell string) bool { return quantity.MatchString(cell) && fraction.MatchString(cell) }
	}
	return func(cell string) bool { return strings.ContainsAny(cell, "123456789") && quantity.MatchString(cell) }
}
