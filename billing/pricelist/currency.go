package pricelist

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

const (
	dollars = "USD CAD AUD NZD SGD HKD TWD"
	pesos   = "MXN ARS CLP COP PHP UYU DOP"
	crowns  = "SEK NOK DKK ISK CZK"
	rupees  = "INR PKR LKR NPR MUR"
)

// currencyNames has the ISO 4217 codes that a word or sign may stand for. A hundredth such as pence names its currency too.
var currencyNames = byName(map[string]string{
	"USD": "usd us$ usc uscent uscents", "EUR": "eur € euro euros eurocent eurocents", "GBP": "gbp £ pound pounds sterling pence penny ppm",
	"CHF": "chf sfr franken rappen rp", "CAD": "cad ca$ can$ c$", "AUD": "aud au$ a$", "NZD": "nzd nz$", "SGD": "sgd sg$ s$",
	"HKD": "hkd hk$", "TWD": "twd nt$", "BRL": "brl r$ reais", "MXN": "mxn mx$", "PLN": "pln zł zl zloty złoty zlotys grosz groszy",
	"CZK": "czk kč koruna", "HUF": "huf forint", "JPY": "jpy yen", "CNY": "cny rmb yuan renminbi", "INR": "inr ₹", "ZAR": "zar",
	"SEK": "sek", "NOK": "nok", "DKK": "dkk", "RUB": "₽ руб ruble rubles rouble roubles", "TRY": "₺ lira", "KRW": "krw ₩",
	"ILS": "ils ₪ shekel shekels", "THB": "thb ฿ baht", "NGN": "ngn ₦ naira", "UAH": "uah ₴", "AED MAD": "dirham dirhams",
	"JPY CNY": "¥", "CHF XOF XAF": "franc francs", dollars: "dollar dollars", pesos: "peso pesos", rupees: "rs rupee rupees",
	crowns: "kr krona kronor krone kroner kronen øre öre",
})

func byName(names map[string]string) map[string]string {
	codes := map[string]string{}
	for code, list := range names {
		for name := range strings.FieldsSeq(list) {
			codes[name] = code
		}
	}
	return codes
}

// dollarCountries tell dollars, and their cents, apart.
var dollarCountries = map[string]string{"us": "USD", "u.s.": "USD", "canadian": "CAD", "australian": "AUD", "new zealand": "NZD",
	"nz": "NZD", "singapore": "SGD", "hong kong": "HKD", "hk": "HKD"}

// currencyText finds the parts of a text that may name a currency: a country's dollars, p for pence, a word or a sign.
// It takes "/Sek" and "6 Sek" as a whole, because these are German seconds.
var currencyText = regexp.MustCompile(`(?i:\b(us|u\.s\.|canadian|australian|new zealand|nz|singapore|hong kong|hk)[ -]` +
	`(?:dollars?|cents?|\$))|((?:^|[ (\[])[pP][/)\]])|(?:/|\d|\b(?:per|pro|je)) ?[sS]ek\b|\pL+\$?|\p{Sc}`)

// currencyOf returns the codes that a match of currencyText may stand for. Only in a heading is every code in capitals
// a currency: in a sentence, TRY and TOP are words.
func currencyOf(text string, heading bool) string {
	parts := currencyText.FindStringSubmatch(text)
	switch {
	case parts == nil:
		return ""
	case parts[1] != "":
		return dollarCountries[strings.ToLower(parts[1])]
	case parts[2] != "":
		return "GBP"
	case currencyNames[strings.ToLower(text)] != "":
		return currencyNames[strings.ToLower(text)]
	case text == "$":
		return dollars + " " + pesos + " BRL"
	case heading && text != "ALL" && spreadsheet.IsCurrency(text):
		return text
	case text != "¢" && !strings.ContainsFunc(text, unicode.IsLetter): // a sign of another currency than those above
		return text
	}
	return currencyNames[strings.ToLower(strings.TrimSuffix(text, "$"))]
}

// currenciesIn returns the possible codes of each currency that a text names.
func currenciesIn(text string, heading bool) (found []string) {
	for _, part := range currencyText.FindAllString(strings.ReplaceAll(text, "_", " "), -1) {
		if codes := currencyOf(part, heading); codes != "" {
			found = append(found, codes)
		}
	}
	return found
}

// withoutCurrencies removes the currencies from a heading.
func withoutCurrencies(heading string) string {
	return currencyText.ReplaceAllStringFunc(heading, func(part string) string {
		if currencyOf(part, true) != "" {
			return " "
		}
		return part
	})
}

// otherCurrency returns a currency that a text names, unless it surely names the wanted one too. "CAD $" does not name USD.
func (r *reader) otherCurrency(text string, heading bool) (other string) {
	for _, codes := range currenciesIn(text, heading) {
		if codes == r.options.Currency {
			return ""
		}
		if !strings.Contains(codes, r.options.Currency) {
			other = codes
		}
	}
	if strings.Contains(other, " ") {
		return "another currency"
	}
	return other
}

// statesCurrency reports whether the unit of the options names a currency, which then overrules headings and notes.
func (r *reader) statesCurrency() bool { return len(currenciesIn(r.statedMoney(), true)) > 0 }

func (r *reader) statedMoney() string {
	money, _, _ := strings.Cut(r.options.Unit, "/")
	return strings.ToUpper(money)
}

// checkCurrencies refuses a list in another currency than it is wanted for.
func (r *reader) checkCurrencies() error {
	price := r.columns.heading(PerMinute)
	if r.statesCurrency() {
		price = r.statedMoney()
	}
	for _, text := range []string{price, r.columns.heading(Connect)} {
		if other := r.otherCurrency(text, true); other != "" {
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
	if written == "EURO" || written == "EUROS" {
		written = "EUR"
	}
	return r.options.Currency == "" || spreadsheet.MayBeCurrency(written, r.options.Currency)
}

func (r *reader) wrongCurrency(where, is string) error {
	return fmt.Errorf("%s is in %.20s, and the tariff in %s; use a tariff in the currency of the list", where, is, r.options.Currency)
}
