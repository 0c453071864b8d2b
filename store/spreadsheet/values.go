package spreadsheet

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/currency"
)

// currencySigns are the ISO 4217 codes that a sign may stand for.
var currencySigns = map[string]string{
	"$": "USD CAD AUD NZD SGD HKD TWD MXN ARS CLP COP", "€": "EUR", "£": "GBP", "¥": "JPY CNY", "₹": "INR",
	"US$": "USD", "C$": "CAD", "CA$": "CAD", "A$": "AUD", "AU$": "AUD", "NZ$": "NZD", "S$": "SGD", "HK$": "HKD", "R$": "BRL",
}

// IsCurrency reports whether a text is a currency's sign, or its code in capitals.
func IsCurrency(text string) bool {
	if currencySigns[text] != "" {
		return true
	}
	unit, err := currency.ParseISO(text)
	return err == nil && unit.String() == text
}

// MayBeCurrency reports whether a sign or code can stand for the currency with an ISO 4217 code. An empty one can.
func MayBeCurrency(written, code string) bool {
	return written == "" || strings.EqualFold(written, code) || strings.Contains(currencySigns[written], code)
}

// flags are how spreadsheets, PostgreSQL and people write yes and no.
var flags = map[string]bool{
	"yes": true, "y": true, "true": true, "1": true, "x": true, "on": true, "ja": true, "wahr": true, "oui": true, "vrai": true,
	"sí": true, "si": true, "t": true, "f": false,
	"no": false, "n": false, "false": false, "0": false, "off": false, "nein": false, "falsch": false, "non": false, "faux": false, "": false,
}

// Flag reads yes or no. An empty cell is no.
func Flag(text string) (bool, error) {
	v, known := flags[strings.ToLower(text)]
	if !known {
		return false, errors.New("write yes or no")
	}
	return v, nil
}

// CheckDigits refuses a telephone number or code that a spreadsheet has saved like 4.9151E+11.
func CheckDigits(text string) error {
	if mantissa, _, found := strings.Cut(strings.ToUpper(text), "E+"); found && strings.ContainsAny(mantissa, "0123456789") {
		return errors.New("a spreadsheet has rounded this number; format the column as text, and fill it in again")
	}
	return nil
}

var formulaErrors = []string{Uncalculated, "#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!"}

// CheckFormula refuses a cell that shows the error of a formula in the place of a value.
func CheckFormula(text string) error {
	if slices.Contains(formulaErrors, text) {
		return errors.New("a formula has no result here; correct it in the spreadsheet, and save the file again")
	}
	return nil
}

// CheckWidth refuses a row of a text file that has more cells than its headings: a separator in a value has shifted the rest.
func (t Table) CheckWidth(head, row Row) error {
	if head.Fields > 0 && len(row.Cells) > head.Fields {
		return fmt.Errorf("it has %d cells, and the headings have %d; put a value with %q in quotation marks, or add a heading",
			len(row.Cells), head.Fields, t.Separator)
	}
	return nil
}
