package shape

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/configfile/syntax"
	"github.com/conclave-voice/conclave/internal/nearest"
	"github.com/conclave-voice/conclave/store/money"
)

// Reader reads the values of a file. It goes on after an error, so that all are found.
type Reader struct {
	// Fail reports an error.
	Fail func(at syntax.Position, format string, args ...any)
	// Resolve returns the text that a reference stands for.
	Resolve func(at syntax.Position, r syntax.Reference) string
}

// Read returns a value in normal form. key names it in errors.
func (r Reader) Read(s *Shape, key string, n syntax.Node) (value any, ok bool) {
	reference, refers := n.Reference()
	switch {
	case s.Type == List:
		return r.list(s, key, n)
	case s.Type == Map || s.Type == Object:
		return r.mapping(s, key, n)
	case refers && s.Type == Text:
		return r.Resolve(n.Position, reference), true
	case n.IsMapping() || n.IsList():
		r.Fail(n.Position, "%s takes one value; check the indentation, and put a text with brackets or a colon in quotes", key)
		return nil, false
	case n.IsNull():
		r.Fail(n.Position, `%s has no value; leave the key out for the default, and put a value that begins with # in quotes`, key)
		return nil, false
	}
	value, fix := s.scalar(n.Text())
	if fix != "" {
		r.Fail(n.Position, "%s: %.64q is invalid%s; %s", key, n.Text(), nearest.Hint(n.Text(), s.choices()), fix)
	}
	return value, fix == ""
}

var booleans = map[string]bool{"true": true, "yes": true, "on": true, "false": false, "no": false, "off": false}

// scalar returns a value, or else the way to write one.
func (s *Shape) scalar(text string) (value any, fix string) {
	switch s.Type {
	case Bool:
		if on, known := booleans[strings.ToLower(text)]; known {
			return on, ""
		}
		return nil, "write true or false"
	case Int, Decimal:
		return s.number(text)
	case Money:
		if amount, err := money.Parse(text); err == nil {
			return amount.String(), ""
		}
		return nil, "write an amount such as 12.50, with a decimal point and without a currency"
	case Time:
		for _, layout := range []string{time.RFC3339, time.DateTime, "2006-01-02T15:04:05", "2006-01-02 15:04", time.DateOnly} {
			if at, err := time.Parse(layout, text); err == nil {
				return at.UTC().Format(time.RFC3339Nano), ""
			}
		}
		return nil, "write a time such as 2027-03-01T10:15:00Z, or a day such as 2027-03-01"
	}
	choices := s.choices()
	if i := slices.IndexFunc(choices, func(word string) bool { return strings.EqualFold(word, text) }); i >= 0 {
		return choices[i], ""
	} else if choices != nil && text != "" {
		return nil, "write one of " + strings.Trim(strings.Join(choices, ", "), ", ")
	}
	return text, ""
}

var (
	wholeNumber   = regexp.MustCompile(`^[+-]?[0-9]{1,15}$`)
	decimalNumber = regexp.MustCompile(`^[+-]?[0-9]{1,15}(\.[0-9]+)?$`)
)

func (s *Shape) number(text string) (value any, fix string) {
	form, fix := wholeNumber, "write a whole number"
	if s.Type == Decimal {
		form, fix = decimalNumber, "write a number with a decimal point"
	}
	n, _ := strconv.ParseFloat(text, 64)
	least, hasLeast := s.limit("minimum")
	most, hasMost := s.limit("maximum")
	switch bounded := hasLeast && hasMost; {
	case form.MatchString(text) && (!bounded || least <= n && n <= most):
		return n, ""
	case bounded:
		fix += fmt.Sprintf(" from %.0f to %.0f", least, most)
	}
	return nil, fix
}

// list also takes a single text, as the list of that one item.
func (r Reader) list(s *Shape, key string, n syntax.Node) (_ any, ok bool) {
	items := slices.Collect(n.Items())
	switch {
	case n.IsList(), n.IsNull():
	case n.IsMapping():
		r.Fail(n.Position, "%s takes a list; begin each item with -", key)
		return nil, false
	case s.Commas:
		for text := range strings.FieldsFuncSeq(n.Text(), func(r rune) bool { return r == ',' }) {
			items = append(items, syntax.Scalar(n.Position, strings.TrimSpace(text)))
		}
	default:
		items = []syntax.Node{n}
	}
	list, ok := []any{}, true
	for _, item := range items {
		value, read := r.Read(s.Element, key, item)
		list, ok = append(list, value), ok && read
	}
	return list, ok
}

func (r Reader) mapping(s *Shape, key string, n syntax.Node) (_ any, ok bool) {
	if !r.IsMapping(key, n) {
		return nil, false
	}
	if s.Type == Object {
		return r.Object(s, key, n.Position, n.Pairs())
	}
	values, ok := map[string]any{}, true
	for _, p := range n.Pairs() {
		value, read := r.Read(s.Element, key+"."+p.Key, p.Value)
		values[p.Key], ok = value, ok && read
	}
	return values, ok
}

// IsMapping reports an error unless a node is a mapping, or empty.
func (r Reader) IsMapping(key string, n syntax.Node) bool {
	if !n.IsMapping() && !n.IsNull() {
		r.Fail(n.Position, "%s takes keys with values; write each as KEY: VALUE on a line of its own, with a space after the colon", key)
		return false
	}
	return true
}

// Object reads the members of an object.
func (r Reader) Object(s *Shape, key string, at syntax.Position, pairs []syntax.Pair) (_ map[string]any, ok bool) {
	values, ok := map[string]any{}, true
	for _, p := range pairs {
		m := s.Member(p.Key)
		if m == nil {
			r.UnknownKey(p, key, s.Keys())
			ok = false
			continue
		}
		value, read := r.Read(m.Shape, p.Key, p.Value)
		values[m.Name], ok = value, ok && read
	}
	for _, m := range s.Members {
		if _, given := values[m.Name]; m.Required && !given {
			r.Fail(at, "%s: %s is missing; add it", key, m.Key)
			ok = false
		}
	}
	return s.normalObject(values), ok
}

// UnknownKey reports a key that a mapping cannot have.
func (r Reader) UnknownKey(p syntax.Pair, within string, known []string) {
	if similar := nearest.Name(p.Key, known); similar != "" {
		r.Fail(p.Value.Position, "unknown key %.64q in %s; did you mean %q?", p.Key, within, similar)
		return
	}
	r.Fail(p.Value.Position, "unknown key %.64q in %s; check its indentation, or write one of %s", p.Key, within, strings.Join(known, ", "))
}
