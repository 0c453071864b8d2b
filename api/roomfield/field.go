package roomfield

import (
	"fmt"
	"reflect"
	"strings"

	v1 "github.com/conclave-voice/conclave/api/v1"
)

// Field describes one setting of a room.
type Field struct {
	Path string // its JSON name in v1.Room and v1.RoomSettings, such as "recording.mode"
	Kind Kind

	Flag   string // of `conclave rooms add` and `edit`
	Usage  string // the flag's help; a word in backquotes names its value
	Column string // the spreadsheet's heading
	// Control is its input in the portal's form. The zero value means that views/roomform.js has a special one.
	Control Control
}

// Kind is the type of a field's value. It selects the type of flag, cell and input.
type Kind string

const (
	Text     Kind = "text"
	Enum     Kind = "enum" // one of the words of its enum tag
	Code     Kind = "code" // an access code
	Bool     Kind = "bool"
	Int      Kind = "int"
	Duration Kind = "duration" // whole seconds; the flag takes a duration such as 45m
	List     Kind = "list"     // of strings
	Map      Kind = "map"      // of strings
	Time     Kind = "time"     // a date with a time of day
	Date     Kind = "date"
	Dates    Kind = "dates"
)

// Control describes an input of the portal's form, for a field of kind Text, Enum, Bool or Int.
type Control struct {
	Section      Section  `json:"section"`
	Label        string   `json:"label"`
	Hint         string   `json:"hint,omitempty"`
	Choices      []Choice `json:"choices,omitempty"`      // of an Enum
	ZeroIsBlank  bool     `json:"zeroIsBlank,omitempty"`  // an Int shows 0 as an empty input
	OperatorOnly bool     `json:"operatorOnly,omitempty"` // customers are not shown it
}

// Choice is a value of an Enum, and its label.
type Choice [2]string

// Section is a part of the portal's form.
type Section string

const (
	Access    Section = "access"
	Audio     Section = "audio"
	Video     Section = "video"
	Recording Section = "recording"
	Calls     Section = "calls"
	Placement Section = "placement"
)

// Default returns the field's value in a new room, with the type that it has in v1.Room.
func (f Field) Default() any { return f.Get(View(Defaults())) }

// Get returns the field's value in a room.
func (f Field) Get(room v1.Room) any {
	value, _ := f.find(&room)
	return value.Interface()
}

// Set puts a value into an edit. The value has the type that the field has in v1.Room.
func (f Field) Set(settings *v1.RoomSettings, value any) {
	pointer, _ := f.find(settings)
	pointer.Set(reflect.New(pointer.Type().Elem()))
	pointer.Elem().Set(reflect.ValueOf(value))
}

// Constraint returns a tag of the field in v1.RoomSettings, such as "maximum" or "enum"; empty if it has none.
func (f Field) Constraint(name string) string {
	_, tag := f.find(new(v1.RoomSettings))
	return tag.Get(name)
}

// find follows the field's path from a pointer to a struct, and allocates the structs on the way. It panics if the path leads
// nowhere, which the package's test rules out.
func (f Field) find(root any) (value reflect.Value, tag reflect.StructTag) {
	value = reflect.ValueOf(root)
	for name := range strings.SplitSeq(f.Path, ".") {
		if value.Kind() == reflect.Pointer && value.IsNil() {
			value.Set(reflect.New(value.Type().Elem()))
		}
		value = reflect.Indirect(value)
		field, found := byJSONName(value.Type(), name)
		if !found {
			panic(fmt.Sprintf("%T has no field %s", root, f.Path))
		}
		value, tag = value.FieldByIndex(field.Index), field.Tag
	}
	return value, tag
}

func byJSONName(t reflect.Type, name string) (reflect.StructField, bool) {
	for _, field := range reflect.VisibleFields(t) {
		if jsonName(field) == name {
			return field, true
		}
	}
	return reflect.StructField{}, false
}

func jsonName(field reflect.StructField) string {
	name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
	return name
}
