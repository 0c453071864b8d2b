package shape

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/store/money"
)

// Type is the kind of a value.
type Type int

const (
	Text Type = iota
	Bool
	Int
	Decimal
	Money
	Time
	List
	Map
	Object
)

// Shape describes the values of a field.
type Shape struct {
	Type Type
	// Tag has the limits and the description, as package v1 declares them.
	Tag     reflect.StructTag
	Element *Shape   // of a List or a Map
	Members []Member // of an Object
	// Optional is set for a number that may be absent, which differs from 0. Its zero value is nil.
	Optional bool
	// Commas is set for a List that may also be written as one text.
	Commas bool
}

// Member is a field of an Object.
type Member struct {
	Key, Name string // in the file, and in JSON
	Required  bool
	*Shape
}

// Of returns the shape of a struct field's type.
func Of(t reflect.Type, tag reflect.StructTag) *Shape {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	s := &Shape{Tag: tag}
	switch kind := t.Kind(); {
	case t == reflect.TypeFor[money.Amount]():
		s.Type = Money
	case t == reflect.TypeFor[time.Time]():
		s.Type = Time
	case kind == reflect.Bool:
		s.Type = Bool
	case kind == reflect.Int, kind == reflect.Int64:
		s.Type = Int
	case kind == reflect.Float64:
		s.Type = Decimal
	case kind == reflect.Slice:
		s.Type, s.Element = List, Of(t.Elem(), reflect.StructTag("enum:"+strconv.Quote(tag.Get("enum"))))
	case kind == reflect.Map:
		s.Type, s.Element = Map, Of(t.Elem(), "")
	case kind == reflect.Struct:
		s.Type, s.Members = Object, membersOf(t)
	}
	return s
}

func membersOf(t reflect.Type) (members []Member) {
	for _, f := range reflect.VisibleFields(t) {
		if name, options, _ := strings.Cut(f.Tag.Get("json"), ","); !f.Anonymous && f.Tag.Get("readOnly") == "" {
			members = append(members, Member{fields.Field{Path: name}.Key(), name, options == "", Of(f.Type, f.Tag)})
		}
	}
	return members
}

// Member returns the member with a key, or nil.
func (s *Shape) Member(key string) *Member {
	if i := slices.IndexFunc(s.Members, func(m Member) bool { return m.Key == key }); i >= 0 {
		return &s.Members[i]
	}
	return nil
}

// Keys returns those of the members.
func (s *Shape) Keys() (keys []string) {
	for _, m := range s.Members {
		keys = append(keys, m.Key)
	}
	return keys
}

// choices returns the words of an enum, or nil for any other value.
func (s *Shape) choices() []string {
	if enum := s.Tag.Get("enum"); enum != "" && s.Type == Text {
		return strings.Split(enum, ",")
	}
	return nil
}

// limit returns the value of the tag "minimum" or "maximum".
func (s *Shape) limit(name string) (limit float64, has bool) {
	limit, err := strconv.ParseFloat(s.Tag.Get(name), 64)
	return limit, err == nil
}

var zeros = [...]any{Text: "", Bool: false, Int: 0.0, Decimal: 0.0, Money: money.Amount(0).String(), Time: "",
	List: []any{}, Map: map[string]any{}, Object: map[string]any{}}

// Zero returns the value of a field that is not set. It must not be modified.
func (s *Shape) Zero() any {
	if s.Optional {
		return nil
	}
	return zeros[s.Type]
}

// IsZero reports whether a value in normal form is Zero.
func (s *Shape) IsZero(value any) bool { return reflect.DeepEqual(value, s.Zero()) }

// Normal returns the normal form of a value from the API, and may modify that value. Objects lose their read-only members, and the
// optional ones that are zero.
func (s *Shape) Normal(value any) any {
	switch v := value.(type) {
	case nil:
		return s.Zero()
	case []any:
		for i := range v {
			v[i] = s.Element.Normal(v[i])
		}
	case map[string]any:
		if s.Type == Object {
			return s.normalObject(v)
		}
		for key := range v {
			v[key] = s.Element.Normal(v[key])
		}
	}
	return value
}

func (s *Shape) normalObject(given map[string]any) map[string]any {
	object := map[string]any{}
	for _, m := range s.Members {
		if value := m.Normal(given[m.Name]); !m.IsZero(value) || m.Required && given[m.Name] != nil {
			object[m.Name] = value
		}
	}
	return object
}

// MapTexts returns a copy of a value in which convert has replaced each text. name is the text's key in its map or object, if it has one.
func MapTexts(value any, name string, convert func(name, text string) string) any {
	switch v := value.(type) {
	case string:
		return convert(name, v)
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = MapTexts(v[i], name, convert)
		}
		return list
	case map[string]any:
		mapped := make(map[string]any, len(v))
		for key := range v {
			mapped[key] = MapTexts(v[key], key, convert)
		}
		return mapped
	}
	return value
}

// Texts returns those in a value, in any order.
func Texts(value any) (texts []string) {
	MapTexts(value, "", func(_, text string) string {
		texts = append(texts, text)
		return text
	})
	return texts
}
