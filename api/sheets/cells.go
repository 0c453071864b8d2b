package sheets

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// cellForm is the type of the values in a column.
type cellForm uint8

const (
	textCell      cellForm = iota
	wordCell               // an enum value, in lower case
	codeCell               // an access code, unique in its code space
	phoneCell              // a telephone number
	countCell              // an integer
	moneyCell              // an amount of money
	flagCell               // yes or no
	listCell               // comma-separated strings
	timeCell               // a date with a time of day
	dayCell                // a date
	daysCell               // comma-separated dates
	pairsCell              // comma-separated pairs, such as *6=mute-self
	referenceCell          // the name or id of another object
	secretCell             // a string that reports do not show
)

// clearCell is the cell that clears a value. An empty cell changes nothing.
const clearCell = "-"

// format returns a value of the API's JSON as a cell shows it.
func (f cellForm) format(v any) string {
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

// read converts a cell to a value of the API's JSON. numeric is true if a workbook stores the cell as a number.
func (r cellReader) read(f cellForm, cell string, numeric bool) (any, error) {
	if err := spreadsheet.CheckFormula(cell); err != nil {
		return nil, err
	}
	if cell == clearCell {
		cell = ""
	}
	switch f {
	case wordCell:
		return strings.ToLower(cell), nil
	case countCell:
		return r.numbers.Whole(cmp.Or(cell, "0"), numeric)
	case moneyCell:
		return r.readMoney(cell, numeric)
	case flagCell:
		return spreadsheet.Flag(cell)
	case timeCell, dayCell:
		return r.readDate(cell, f == dayCell)
	case daysCell:
		days := []any{}
		for _, part := range splitList(cell) {
			day, err := r.readDate(part, true)
			if err != nil {
				return nil, err
			}
			days = append(days, day)
		}
		return days, nil
	case listCell:
		parts := []any{}
		for _, part := range splitList(cell) {
			parts = append(parts, part)
		}
		return parts, nil
	case pairsCell:
		all := map[string]any{}
		for _, part := range splitList(cell) {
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

func splitList(cell string) []string {
	parts := strings.FieldsFunc(cell, func(r rune) bool { return r == ',' || r == ';' || r == '\n' })
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	return slices.DeleteFunc(parts, func(part string) bool { return part == "" })
}

// readMoney reads an amount, which may be negative or empty.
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

// readDate rewrites a date as in ISO 8601. Other formats are left to the schedule, which reads them as it reads a request.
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

// object is a JSON object.
type object map[string]any

// objectOf returns a response of the API as a JSON object.
func objectOf(view any) object {
	text, err := json.Marshal(view)
	if err != nil { // the API's types always marshal
		panic(err)
	}
	t := object{}
	numbers := json.NewDecoder(bytes.NewReader(text))
	numbers.UseNumber()
	if err := numbers.Decode(&t); err != nil {
		panic(err)
	}
	return t
}

// at returns the value at a dotted path, or nil.
func (t object) at(path string) any {
	var v any = map[string]any(t)
	for name := range strings.SplitSeq(path, ".") {
		parent, _ := v.(map[string]any)
		v = parent[name]
	}
	return v
}

// put sets the value at a dotted path.
func (t object) put(path string, v any) {
	parent := map[string]any(t)
	names := strings.Split(path, ".")
	for _, name := range names[:len(names)-1] {
		next, ok := parent[name].(map[string]any)
		if !ok {
			next = map[string]any{}
			parent[name] = next
		}
		parent = next
	}
	parent[names[len(names)-1]] = v
}
