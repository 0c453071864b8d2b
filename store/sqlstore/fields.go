package sqlstore

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/conclave-voice/conclave/store/money"
)

// field binds a column to a field of a Go value. A list of them yields a table's column list, scan targets and statement
// arguments, which therefore cannot get out of step.
type field struct {
	column string
	target any // a pointer to the field, or one wrapped in span, instant, words, reference or asJSON
}

type fields []field

// columns returns the column names, separated by commas.
func (list fields) columns() string {
	names := make([]string, len(list))
	for i, f := range list {
		names[i] = f.column
	}
	return strings.Join(names, ", ")
}

// scan reads a row into the fields, and its remaining columns into extra.
func (list fields) scan(r scanner, extra ...any) error {
	targets := make([]any, len(list), len(list)+len(extra))
	for i, f := range list {
		targets[i] = f.target
	}
	return r.Scan(append(targets, extra...)...)
}

// arguments returns the values of the fields in their stored form.
func (list fields) arguments() []any {
	args := make([]any, len(list))
	for i, f := range list {
		args[i] = f.argument()
	}
	return args
}

func (f field) argument() any {
	switch t := f.target.(type) {
	case *bool:
		return flag(*t)
	case **money.Amount:
		return nullableAmount(*t)
	case interface{ argument() any }:
		return t.argument()
	case span:
		return int64(*t.d / t.unit)
	case instant:
		return micros(*t.t)
	case words:
		return strings.Join(*t.list, ",")
	case asJSON:
		text, err := jsonOf(t.into, pointsToZero(t.into))
		if err != nil { // only types that always marshal are bound
			panic(fmt.Sprintf("encode column %s: %v", f.column, err))
		}
		return text
	}
	return reflect.ValueOf(f.target).Elem().Interface()
}

// pointsToZero follows the rule of JSON's omitzero.
func pointsToZero(pointer any) bool {
	if z, ok := pointer.(interface{ IsZero() bool }); ok {
		return z.IsZero()
	}
	return reflect.ValueOf(pointer).Elem().IsZero()
}
