package rateimport

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/billing/pricelist"
)

// Options supply the facts that a price list does not state. Errors name them by the flags of the command line.
type Options struct {
	Service     string
	Replace     bool      // removes the prefixes that the list leaves out
	From        time.Time // when all prices begin; zero: as the list says
	First, Next int       // billing intervals in seconds; 0: as the list says

	Zone, Days, Sheet, Unit string
	CountryCode             string
	Columns                 map[string]string // by the name of the field
	Ignore                  []string
}

// FieldNames lists the keys of Options.Columns, for help texts and errors.
func FieldNames() string {
	var names []string
	for _, f := range pricelist.Fields {
		names = append(names, string(f))
	}
	return strings.Join(names, ", ")
}

// ReadOptions checks the options, and converts them for a list in a currency.
func (o Options) ReadOptions(currency string) (pricelist.Options, error) {
	zone, err := time.LoadLocation(o.Zone)
	if err != nil {
		return pricelist.Options{}, fmt.Errorf("--zone %q: write the name of a time zone, such as Europe/Berlin", o.Zone)
	}
	if o.Days != "" && o.Days != "day-first" && o.Days != "month-first" {
		return pricelist.Options{}, fmt.Errorf("--days %q: write day-first or month-first", o.Days)
	}
	if o.First < 0 || o.Next < 0 {
		return pricelist.Options{}, errors.New("--first and --next: write 1 second or more")
	}
	columns := map[pricelist.Field]string{}
	for name, column := range o.Columns {
		field := pricelist.Field(name)
		if !slices.Contains(pricelist.Fields, field) {
			return pricelist.Options{}, fmt.Errorf("--column %s=%s: there is no field %q; there are %s", name, column, name, FieldNames())
		}
		columns[field] = column
	}
	return pricelist.Options{Columns: columns, Ignore: o.Ignore, DayFirst: o.Days == "day-first", MonthFirst: o.Days == "month-first",
		Zone: zone, Sheet: o.Sheet, Currency: currency, Unit: o.Unit, CountryCode: o.CountryCode, HasFrom: !o.From.IsZero()}, nil
}
