package verb

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Limits of a list of verbs.
const (
	MaxVerbs = 100
	MaxBytes = 256 << 10
)

// Verb is one step of a call.
type Verb struct {
	Name string
	ID   string // assigned by the application
	Does Action
	// Ignored lists the given properties that have no effect.
	Ignored []string
	raw     json.RawMessage
}

// Action is a pointer to one of the types of verbs.go.
type Action interface {
	// check validates the action, and fills in defaults.
	check() error
}

// MarshalJSON returns the verb's original JSON.
func (v Verb) MarshalJSON() ([]byte, error) { return v.raw, nil }

// IsZero reports whether it has no JSON, because it was not parsed.
func (v Verb) IsZero() bool { return v.raw == nil }

// UnmarshalJSON reads one verb, and checks it.
func (v *Verb) UnmarshalJSON(text []byte) error {
	var properties map[string]json.RawMessage
	if err := json.Unmarshal(text, &properties); err != nil || properties == nil {
		return errors.New(`it is not an object; write one such as {"verb": "say", "text": "Hello"}`)
	}
	*v = Verb{raw: bytes.Clone(text)}
	_ = json.Unmarshal(properties["id"], &v.ID) // the id is optional
	if json.Unmarshal(properties["verb"], &v.Name) != nil {
		return errors.New(`it has no name; give it one such as "verb": "say"`)
	}
	blank, is := known[v.Name]
	if !is {
		return fmt.Errorf("unknown verb %.40q; the verbs are %s", v.Name, strings.Join(Names(), ", "))
	}
	v.Does = blank()
	return v.decode()
}

// decode fills in a blank Does, and Ignored.
func (v *Verb) decode() error {
	err := json.Unmarshal(v.raw, v.Does)
	if wrong := (*json.UnmarshalTypeError)(nil); errors.As(err, &wrong) {
		err = fmt.Errorf("%s is %s, and must be %s", wrong.Field, article(wrong.Value), kindOf(wrong.Type))
	}
	if err == nil {
		err = v.Does.check()
	}
	if err != nil {
		return fmt.Errorf("%s: %w", v.Name, err)
	}
	v.Ignored = ignored(v.raw, v.Does)
	return nil
}

func article(value string) string {
	if value == "array" || value == "object" {
		return "an " + value
	}
	return "a " + value
}

// kindOf names the JSON type of a Go type.
func kindOf(t reflect.Type) string {
	switch t.Kind() {
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false"
	case reflect.Slice:
		return "an array"
	case reflect.Struct, reflect.Map:
		return "an object"
	case reflect.Int:
		return "a whole number"
	}
	return "a number"
}

// Parse parses a list of verbs. Empty input is an empty list.
func Parse(text []byte) ([]Verb, error) {
	if len(text) > MaxBytes {
		return nil, fmt.Errorf("the verbs have more than %d bytes; send fewer, and the others by a redirect", MaxBytes)
	}
	if text = bytes.TrimSpace(bytes.TrimPrefix(text, []byte("\ufeff"))); len(text) == 0 {
		return nil, nil
	}
	var list []json.RawMessage
	if err := json.Unmarshal(text, &list); err != nil {
		return nil, fmt.Errorf(`%.40q is not a JSON array of verbs; write one such as [{"verb": "say", "text": "Hello"}]`, text)
	}
	if len(list) > MaxVerbs {
		return nil, fmt.Errorf("%d verbs are too many; send %d at most, and the others by a redirect", len(list), MaxVerbs)
	}
	verbs := make([]Verb, len(list))
	for i, raw := range list {
		if err := verbs[i].UnmarshalJSON(raw); err != nil {
			return nil, fmt.Errorf("verb %d: %w", i+1, err)
		}
	}
	return verbs, nil
}

// Of builds a verb from its name and properties.
func Of(name string, properties map[string]any) (v Verb, err error) {
	all := map[string]any{"verb": name}
	maps.Copy(all, properties)
	text, err := json.Marshal(all)
	if err != nil {
		return v, fmt.Errorf("%s: %w", name, err)
	}
	return v, v.UnmarshalJSON(text)
}

// Only returns an error for a verb that is not among the names allowed in a context.
func Only(verbs []Verb, where string, names ...string) error {
	for i, v := range verbs {
		if !slices.Contains(names, v.Name) {
			return fmt.Errorf("verb %d: %s cannot be used %s; allowed are %s", i+1, v.Name, where, strings.Join(names, ", "))
		}
	}
	return nil
}
