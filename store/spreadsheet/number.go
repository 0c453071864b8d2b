package spreadsheet

import (
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/text/width"

	"github.com/conclave-voice/conclave/store/money"
)

// Numbers reads the numbers of a table. Whether 1,200 is more than a thousand is settled by the table's other numbers.
type Numbers struct {
	// Strict refuses 1,200 even if the other numbers make it a thousand. Prices of a minute are hardly ever that high.
	Strict       bool
	point, comma bool // some number can only be read with this decimal mark
	semicolons   bool // separate the columns, as they do where decimals follow a comma
}

// NumbersOf infers the number format of some columns.
func NumbersOf(t Table, columns ...int) Numbers {
	n := Numbers{semicolons: t.Separator == ';'}
	for _, row := range t.Rows {
		for _, at := range columns {
			if text := row.Cell(at); !row.IsNumeric(at) && strings.ContainsAny(text, ".,") {
				digits, _, _ := bare(text)
				_, point := ungrouped(digits, '.')
				_, comma := ungrouped(digits, ',')
				n.point, n.comma = n.point || point && !comma, n.comma || comma && !point
			}
		}
	}
	return n
}

// Number is the exact value of a cell.
type Number struct {
	Value    *big.Rat
	Currency string // the sign or code beside the digits, if any
}

// ErrNoNumber is returned for a cell that is no number in any locale.
var ErrNoNumber = errors.New("this is not a number")

// Read reads a decimal number. numeric is [Row.IsNumeric] of its cell.
func (n Numbers) Read(text string, numeric bool) (Number, error) { return n.read(text, numeric, false) }

// Whole reads a whole number.
func (n Numbers) Whole(text string, numeric bool) (int64, error) {
	v, err := n.read(text, numeric, true)
	switch {
	case errors.Is(err, ErrNoNumber), err == nil && (v.Currency != "" || !v.Value.IsInt() || !v.Value.Num().IsInt64()):
		return 0, errors.New("write a whole number")
	case err != nil:
		return 0, err
	}
	return v.Value.Num().Int64(), nil
}

func (n Numbers) read(text string, numeric, whole bool) (Number, error) {
	digits, currency, negative := bare(text)
	plain, point := ungrouped(digits, '.')
	other, comma := ungrouped(digits, ',')
	switch {
	case !point && !comma:
		return Number{}, ErrNoNumber
	case !point:
		plain = other
	case comma && plain != other && !numeric:
		mark := digits[len(digits)-4]
		thousands, known := n.groupsBy(mark, whole, strings.HasSuffix(digits, "000"))
		if !known {
			before, after, _ := strings.Cut(digits, string(mark))
			return Number{}, fmt.Errorf("the %q may be a decimal or a thousands separator; write %s.%s0 or %[2]s%[3]s", mark, before, after)
		}
		if thousands == (mark == '.') {
			plain = other
		}
	}
	if v, err := strconv.ParseFloat(plain, 64); err == nil && len(plain) > 16 && strings.Contains(plain, ".") && v < 1e9 {
		plain = asTyped(v) // a program has written a binary fraction in full
	}
	v, ok := new(big.Rat).SetString(plain)
	if !ok {
		return Number{}, ErrNoNumber
	}
	if negative {
		v.Neg(v)
	}
	return Number{v, currency}, nil
}

// groupsBy decides whether the one mark in a number such as 1,200 separates thousands.
func (n Numbers) groupsBy(mark byte, whole, zeros bool) (thousands, known bool) {
	usualDecimal := (mark == ',') == n.semicolons
	switch {
	case n.point && n.comma:
		return false, false
	case n.point || n.comma:
		thousands = n.point == (mark == ',')
		return thousands, !thousands || !n.Strict
	case whole:
		return true, !zeros || !usualDecimal
	}
	return false, mark == '.' && usualDecimal
}

// maxNumber is the length of the longest text that is tried as a number.
const maxNumber = 64

var currencyBeside = regexp.MustCompile(`(?i)^(?:([a-z]{0,2}\$|[€£¥₹]|[a-z]{3}) ?)?(.*?)(?: ?([$€£¥₹]|[a-z]{3}))?$`)

// bare takes the sign and the currency off a number.
func bare(text string) (digits, currency string, negative bool) {
	if len(text) > maxNumber {
		return "", "", false
	}
	if !strings.ContainsFunc(text, func(r rune) bool { return r < ',' || r > '9' || r == '-' }) {
		return text, "", false
	}
	digits, negative = unsigned(strings.ReplaceAll(width.Fold.String(text), "−", "-"))
	parts := currencyBeside.FindStringSubmatch(digits)
	if parts == nil {
		return "", "", false
	}
	if currency = strings.ToUpper(parts[1] + parts[3]); currency != "" && !IsCurrency(currency) {
		return "", "", false
	}
	digits = parts[2]
	if !negative {
		digits, negative = unsigned(digits)
	}
	return digits, currency, negative
}

// unsigned takes off a sign, also as accountants write it: (5.00) and 5.00-.
func unsigned(text string) (rest string, negative bool) {
	switch {
	case strings.HasPrefix(text, "(") && strings.HasSuffix(text, ")"):
		return text[1 : len(text)-1], true
	case strings.HasPrefix(text, "-"):
		return strings.TrimSpace(text[1:]), true
	case strings.HasSuffix(text, "-") && !strings.HasSuffix(text, ",-") && !strings.HasSuffix(text, ".-"): // 5,- is 5,00
		return text[:len(text)-1], true
	}
	return strings.TrimPrefix(text, "+"), false
}

var (
	groupedDigits = regexp.MustCompile(`^[1-9]\d{0,2}(?:(?:\.\d{3})+|(?:,\d{3})+|(?:['’ ]\d{3})+|(?:,\d\d)+,\d{3})$`) // the last as in India
	exponentText  = regexp.MustCompile(`^[eE][+-]?\d{1,2}$`)
)

// ungrouped rewrites a number with a decimal point and no separators of thousands, if it is one with the given decimal mark.
func ungrouped(text string, mark byte) (plain string, ok bool) {
	exponent := ""
	if at := strings.IndexAny(text, "eE"); at >= 0 && exponentText.MatchString(text[at:]) {
		text, exponent = text[:at], text[at:]
	}
	whole, fraction, found := strings.Cut(text, string(mark))
	if !allDigits(whole) {
		if exponent != "" || !groupedDigits.MatchString(whole) {
			return "", false
		}
		whole = strings.Join(strings.FieldsFunc(whole, func(r rune) bool { return r < '0' || r > '9' }), "")
	}
	if !found {
		return whole + exponent, whole != ""
	}
	return whole + "." + fraction + exponent, fraction != "" && allDigits(fraction)
}

func allDigits(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < '0' || r > '9' })
}

// Amount rounds a number to the decimals of money, half away from zero.
func (n Number) Amount() (a money.Amount, rounded bool, err error) {
	scaled := new(big.Int).Mul(n.Value.Num(), big.NewInt(int64(money.Unit)))
	whole, rest := scaled.QuoRem(scaled, n.Value.Denom(), new(big.Int))
	rounded = rest.Sign() != 0
	if rest.Lsh(rest, 1).CmpAbs(n.Value.Denom()) >= 0 {
		whole.Add(whole, big.NewInt(int64(n.Value.Sign())))
	}
	if !whole.IsInt64() {
		return 0, false, money.ErrRange
	}
	return money.Amount(whole.Int64()), rounded, nil
}
