package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// cellForm is what the cells of a column have.
type cellForm uint8

const (
	textCell      cellForm = iota
	wordCell               // one of a few words, in small letters
	codeCell               // a text that only one line may have in a code space
	phoneCell              // a telephone number
	countCell              // a whole one
	moneyCell              // of money
	flagCell               // yes or no
	listCell               // texts with commas in between
	timeCell               // a date with a time of day
	dayCell                // a date
	daysCell               // dates with commas in between
	pairsCell              // names and values, as in *6=mute-self, with commas in between
	referenceCell          // the name or id of another thing
	secretCell             // a text that is not told
)

// emptied is the cell that empties a value. An empty cell changes nothing.
const emptied = "-"

// written is a value of the API's JSON as a cell shows it.
func (f cellForm) written(v any) string {
	switch v := v.(type) {
	case bool:
		if v {
			return "yes"
		}
		return "no"
	case []any:
		var parts []string
		for _, one := range v {
			parts = append(parts, fmt.Sprint(one))
		}
		return strings.Join(parts, ", ")
	case map[string]any:
		var parts []string
		for _, name := range slices.Sorted(maps.Keys(v)) {
			parts = append(parts, fmt.Sprintf("%s=%v", name, v[name]))
		}
		return strings.Join(parts, ", ")
	case nil:
		return ""
	}
	return fmt.Sprint(v)
}

// cellReader reads the cells of one table.
type cellReader struct {
	numbers spreadsheet.Numbers
	dates   spreadsheet.Dates
}

// read returns a cell as the API takes it. numeric: a workbook stores it as a number.
func (r cellReader) read(f cellForm, cell string, numeric bool) (any, error) {
	if err := spreadsheet.CheckFormula(cell); err != nil {
		return nil, err
	}
	if cell == emptied {
		cell = ""
	}
	switch f {
	case wordCell:
		return strings.ToLower(cell), nil
	case countCell:
		return r.numbers.Whole(cell, numeric)
	case moneyCell:
		return r.readMoney(cell, numeric)
	case flagCell:
		return spreadsheet.Flag(cell)
	case timeCell, dayCell:
		return r.readDate(cell, f == dayCell)
	case daysCell:
		days := []any{}
		for _, part := range separated(cell) {
			day, err := r.readDate(part, true)
			if err != nil {
				return nil, err
			}
			days = append(days, day)
		}
		return days, nil
	case listCell:
		parts := []any{}
		for _, part := range separated(cell) {
			parts = append(parts, part)
		}
		return parts, nil
	case pairsCell:
		all := map[string]any{}
		for _, part := range separated(cell) {
			name, value, found := strings.Cut(part, "=")
			if !found {
				return nil, errors.New("write it like *6=mute-self, *1=count")
			}
			all[strings.TrimSpace(name)] = strings.TrimSpace(value)
		}
		return all, nil
	case phoneCell, codeCell:
		return cell, spreadsheet.CheckDigits(cell)
	}
	return cell, nil
}

func separated(cell string) []string {
	parts := strings.FieldsFunc(cell, func(r rune) bool { return r == ',' || r == ';' || r == '\n' })
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	return slices.DeleteFunc(parts, func(part string) bool { return part == "" })
}

// readMoney reads an amount, which may be below zero; empty: none.
func (r cellReader) readMoney(cell string, numeric bool) (string, error) {
	if cell == "" {
		return "", nil
	}
	n, err := r.numbers.Read(cell, numeric)
	if errors.Is(err, spreadsheet.ErrNoNumber) {
		return "", errors.New("write an amount like 10.50")
	} else if err != nil {
		return "", err
	}
	a, rounded, err := n.Amount()
	if rounded {
		return "", errors.New("it has more than six decimals")
	}
	return a.String(), err
}

// readDate rewrites a date as in ISO 8601. Other wordings are left to the schedule, which reads them as it reads a request.
func (r cellReader) readDate(cell string, dayOnly bool) (string, error) {
	date, err := r.dates.Read(cell)
	if errors.Is(err, spreadsheet.ErrNoDate) {
		return cell, nil
	}
	if dayOnly && !date.HasZone {
		return strings.TrimSuffix(date.String(), " 00:00"), err
	}
	return date.String(), err
}

// tree is an object of JSON.
type tree map[string]any

// treeOf is an answer of the API as JSON has it.
func treeOf(view any) tree {
	text, err := json.Marshal(view)
	if err != nil { // nothing in views can fail
		panic(err)
	}
	t := tree{}
	numbers := json.NewDecoder(bytes.NewReader(text))
	numbers.UseNumber()
	if err := numbers.Decode(&t); err != nil {
		panic(err)
	}
	return t
}

// at is what a path with dots leads to; nil: nothing.
func (t tree) at(path string) any {
	var v any = map[string]any(t)
	for name := range strings.SplitSeq(path, ".") {
		within, _ := v.(map[string]any)
		v = within[name]
	}
	return v
}

// put sets what a path leads to.
func (t tree) put(path string, v any) {
	within := map[string]any(t)
	names := strings.Split(path, ".")
	for _, name := range names[:len(names)-1] {
		next, there := within[name].(map[string]any)
		if !there {
			next = map[string]any{}
			within[name] = next
		}
		within = next
	}
	within[names[len(names)-1]] = v
}
