package spreadsheet

import (
	"errors"
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/store/money"
)

var (
	decimalComma = regexp.MustCompile(`^\D*(0,\d+|\d+,(\d{1,2}|\d{4,})|\d{1,3}(\.\d{3})+,\d+)\D*$`)
	amountText   = regexp.MustCompile(`^\d*(\.\d+)?([eE][+-]?\d{1,2})?$`)
	currencies   = regexp.MustCompile(`(?i)^(usd|eur|gbp|chf|us\$|[$€£])\s*|\s*(usd|eur|gbp|chf|[$€£])$`)
)

// Commas says whether amounts in these columns have a decimal comma.
func Commas(rows []Row, columns ...int) bool {
	for _, row := range rows {
		for _, at := range columns {
			if text := row.Cell(at); decimalComma.MatchString(text) {
				return true
			}
		}
	}
	return false
}

// Amount reads a price. One of more digits than money has is rounded.
func Amount(text string, commas bool) (a money.Amount, rounded bool, err error) {
	digits := strings.NewReplacer(" ", "", "\u00a0", "", "'", "", "’", "").Replace(currencies.ReplaceAllString(text, ""))
	switch {
	case strings.Contains(digits, ",") && commas:
		digits = strings.ReplaceAll(strings.ReplaceAll(digits, ".", ""), ",", ".")
	case strings.Contains(digits, ",") && !strings.Contains(digits, "."):
		return 0, false, errors.New("the comma may stand before decimals or thousands; write 1.234 or 1234")
	default:
		digits = strings.ReplaceAll(digits, ",", "")
	}
	if strings.HasPrefix(digits, "-") {
		return 0, false, errors.New("a price is not below 0")
	}
	if digits == "" || !amountText.MatchString(digits) {
		return 0, false, errors.New("this is no price; write it like 0.0123")
	}
	if v, err := strconv.ParseFloat(digits, 64); err == nil && len(digits) > 16 {
		digits = asTyped(v)
	}
	exact, ok := new(big.Rat).SetString(digits)
	if !ok {
		return 0, false, errors.New("this is no price; write it like 0.0123")
	}
	exact.Mul(exact, new(big.Rat).SetInt64(int64(money.Unit)))
	whole, rest := new(big.Int).QuoRem(exact.Num(), exact.Denom(), new(big.Int))
	if rest.Sign() != 0 {
		rounded = true
		if rest.Lsh(rest, 1).Cmp(exact.Denom()) >= 0 {
			whole.Add(whole, big.NewInt(1))
		}
	}
	if !whole.IsInt64() {
		return 0, false, money.ErrRange
	}
	return money.Amount(whole.Int64()), rounded, nil
}
