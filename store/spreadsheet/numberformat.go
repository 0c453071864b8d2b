package spreadsheet

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// numberFormat is the part of a cell's format that changes what its number means (ECMA-376 Part 1, 18.8.31).
// Rounding, grouping and currency signs do not: a price keeps all its digits.
type numberFormat struct {
	date, clock, percent bool
	prefix               string // a literal plus sign or digits before a whole number
	digits               int    // a whole number is padded with zeros to so many
}

func builtInFormat(id string) numberFormat {
	switch n, _ := strconv.Atoi(id); {
	case n == 9 || n == 10:
		return numberFormat{percent: true}
	case n >= 18 && n <= 21, n == 32, n == 33, n >= 45 && n <= 47:
		return numberFormat{clock: true}
	case n == 22:
		return numberFormat{date: true, clock: true}
	case n >= 14 && n <= 17, n >= 27 && n <= 36, n >= 50 && n <= 58:
		return numberFormat{date: true}
	}
	return numberFormat{}
}

// formatToken is a quoted or escaped literal, a colour, locale or condition, a spacer, or one character.
var formatToken = regexp.MustCompile(`"[^"]*"|\\.|\[[^\]]*\]|[_*].|general|.`)

// maxFormat is the length of the longest format that Excel takes.
const maxFormat = 255

func parseNumberFormat(code string) (f numberFormat) {
	symbols := ""
	for _, token := range formatToken.FindAllString(strings.ToLower(code[:min(len(code), maxFormat)]), -1) {
		if token == ";" { // the formats of negative numbers and of text follow
			break
		}
		literal := strings.Trim(token, `"\`)
		switch {
		case token == "general":
			symbols += "#"
		case token == "[h]" || token == "[hh]" || token == "[mm]":
			symbols += "h"
		case len(token) == 1 && strings.Contains("0#?.,%ymdhs", token):
			symbols += token
		case symbols == "" && strings.Trim(literal, "+0123456789 ") == "":
			f.prefix += strings.ReplaceAll(literal, " ", "")
		}
	}
	switch {
	case strings.ContainsAny(symbols, "yd"), strings.Contains(symbols, "m") && !strings.ContainsAny(symbols, "hs"):
		return numberFormat{date: true, clock: strings.Contains(symbols, "h")}
	case strings.ContainsAny(symbols, "hs"):
		return numberFormat{clock: true}
	case strings.ContainsAny(symbols, ".,%"):
		return numberFormat{percent: strings.Contains(symbols, "%")}
	}
	f.digits = strings.Count(symbols, "0")
	return f
}

// show returns a stored number as text: a date as in ISO 8601, a code with its leading zeros, and any other number as it was typed.
func (f numberFormat) show(stored string, since1904 bool) (text string, numeric bool) {
	v, err := strconv.ParseFloat(stored, 64)
	switch {
	case err != nil || !(math.Abs(v) < 1e15) || v != 0 && math.Abs(v) < 1e-20:
		return stored, false
	case (f.date || f.clock) && v >= 0 && v < maxSerial:
		at := serialTime(v, since1904)
		switch {
		case f.clock && !f.date && v < minSerial:
			return at.Format(time.TimeOnly), false
		case f.clock:
			return at.Format(time.DateTime), false
		}
		return strings.TrimSuffix(at.Format(time.DateTime), " 00:00:00"), false
	case f.percent:
		return asTyped(v*100) + "%", false
	}
	text = stored
	if len(stored) > 15 || strings.ContainsAny(stored, "eE") || v == math.Trunc(v) && strings.Contains(stored, ".") {
		text = asTyped(v)
	}
	if v >= 0 && v == math.Trunc(v) {
		text = f.prefix + strings.Repeat("0", max(f.digits-len(text), 0)) + text
	}
	return text, true
}

// asTyped formats a number with the 15 digits that a spreadsheet keeps: 0.0123 is stored as 1.2299999999999999E-2.
func asTyped(v float64) string {
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'e', 14, 64), 64)
	return strconv.FormatFloat(v, 'f', -1, 64)
}

// The day numbers that pass for dates: from the 1950s to the year 9999.
const minSerial, maxSerial = 20_000, 2_958_466

// serialTime converts a spreadsheet's day number to a wall-clock time in UTC.
func serialTime(days float64, since1904 bool) time.Time {
	epoch := time.Date(1899, time.December, 30, 0, 0, 0, 0, time.UTC)
	if since1904 {
		epoch = time.Date(1904, time.January, 1, 0, 0, 0, 0, time.UTC)
	}
	return time.Unix(epoch.Unix()+int64(math.Round(days*24*60*60)), 0).UTC()
}
