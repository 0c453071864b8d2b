package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"maps"
	"reflect"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

// printer prints answers.
type printer struct {
	w    io.Writer
	json bool
	// warnings gets those of an object, so that they are seen when its output is redirected. It may be nil.
	warnings io.Writer
}

// done prints a success message. With JSON output, the exit status alone reports success.
func (p printer) done(format string, args ...any) {
	if !p.json {
		fmt.Fprintf(p.w, format+"\n", args...)
	}
}

// one prints one object.
func (p printer) one(v any) error {
	defer p.warn(v)
	if p.json {
		return p.encode(v)
	}
	t := tabwriter.NewWriter(p.w, 0, 8, 2, ' ', 0)
	printFields(t, "", reflect.ValueOf(v))
	return t.Flush()
}

// warn prints the field Warnings of a response, if it has one.
func (p printer) warn(v any) {
	if value := reflect.Indirect(reflect.ValueOf(v)); value.Kind() == reflect.Struct && p.warnings != nil {
		if field := value.FieldByName("Warnings"); field.IsValid() {
			warnings, _ := field.Interface().([]string)
			showWarnings(p.warnings, warnings)
		}
	}
}

func (p printer) encode(v any) error {
	e := json.NewEncoder(p.w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(v)
}

// printFields prints a struct's fields by their JSON names, one per line, with nested fields prefixed by their struct's name. It
// skips lists,
// except those of strings.
func printFields(w io.Writer, of string, v reflect.Value) {
	for i := range v.NumField() {
		f := v.Type().Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		name = of + name
		switch value := reflect.Indirect(v.Field(i)); {
		case f.Anonymous:
			printFields(w, of, value)
		case name == "warnings": // see warn
		case !value.IsValid(), v.Field(i).IsZero() && strings.Contains(f.Tag.Get("json"), "omit"):
		case value.Type() == reflect.TypeFor[[]string]():
			fmt.Fprintf(w, "%s\t%s\n", name, plain(strings.Join(value.Interface().([]string), ", ")))
		case value.Type() == reflect.TypeFor[map[string]string]():
			entries := value.Interface().(map[string]string)
			for _, key := range slices.Sorted(maps.Keys(entries)) {
				fmt.Fprintf(w, "%s %s\t%s\n", name, plain(key), plain(entries[key]))
			}
		case value.Kind() == reflect.Slice:
		case value.Type() == reflect.TypeFor[time.Time]():
			fmt.Fprintf(w, "%s\t%s\n", name, clock(value.Interface().(time.Time)))
		case value.Type() == reflect.TypeFor[v1.AccountCalls]():
			printFields(w, name+" ", reflect.ValueOf(withDefaultInWords(value.Interface().(v1.AccountCalls))))
		case value.Kind() == reflect.Struct:
			printFields(w, name+" ", value)
		default:
			fmt.Fprintf(w, "%s\t%s\n", name, plain(fmt.Sprint(value.Interface())))
		}
	}
}

// table prints a list, as complete JSON or as the columns that row returns.
func table[T any](p printer, list iter.Seq2[T, error], columns string, row func(T) []any) error {
	items := []T{}
	for item, err := range list {
		if err != nil {
			return err
		}
		items = append(items, item)
	}
	if p.json {
		return p.encode(items)
	}
	if len(items) == 0 {
		fmt.Fprintln(p.w, "none")
		return nil
	}
	t := tabwriter.NewWriter(p.w, 0, 8, 2, ' ', 0)
	fmt.Fprintln(t, strings.Join(strings.Fields(columns), "\t"))
	for _, item := range items {
		cells := row(item)
		text := make([]string, len(cells))
		for i, cell := range cells {
			text[i] = cellText(cell)
		}
		fmt.Fprintln(t, strings.Join(text, "\t"))
	}
	return t.Flush()
}

func cellText(cell any) string {
	switch v := cell.(type) {
	case time.Time:
		return clock(v)
	case bool:
		if v {
			return "yes"
		}
		return "-"
	}
	return cmp.Or(plain(fmt.Sprint(cell)), "-")
}

// clock formats a time in UTC.
func clock(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.UTC().Format("2006-01-02 15:04:05Z")
}

// plain is text that does nothing to a terminal: callers choose some of it.
func plain(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r >= 0x7f && r < 0xa0 {
			return '?'
		}
		return r
	}, s)
}
