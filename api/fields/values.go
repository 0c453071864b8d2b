package fields

import (
	"reflect"
	"slices"
	"strings"
	"time"
)

// TypeIn returns the field's Go type in a request, or nil if the request lacks it. It is a pointer if the request can leave it out.
func (f Field) TypeIn(request any) reflect.Type {
	member, _ := lookUp(reflect.TypeOf(request), f.Path)
	return member.Type
}

// Member returns the field's declaration in the last of a table's requests that has it, or else in the table's view.
func (t Table) Member(f Field) reflect.StructField {
	member, _ := lookUp(reflect.TypeOf(t.View), f.ViewPath())
	for _, request := range t.Requests {
		if declared, found := lookUp(reflect.TypeOf(request), f.Path); found {
			member = declared
		}
	}
	return member
}

// Get returns the field's value in a response, which must have the field. An absent object around it yields the zero value.
func (f Field) Get(view any) any {
	member, _ := lookUp(reflect.TypeOf(view), f.ViewPath())
	value, err := reflect.ValueOf(view).FieldByIndexErr(member.Index)
	if err != nil {
		value = reflect.Zero(member.Type)
	}
	return value.Interface()
}

// Set puts a value into the request that a pointer points to, which must have the field. It allocates the pointers on the way.
func (f Field) Set(request, value any) {
	member, _ := lookUp(reflect.TypeOf(request), f.Path)
	target := reflect.ValueOf(request).Elem()
	for _, i := range member.Index {
		target = target.Field(i)
		if target.Kind() == reflect.Pointer && target.IsNil() {
			target.Set(reflect.New(target.Type().Elem()))
		}
		target = reflect.Indirect(target)
	}
	target.Set(reflect.ValueOf(value).Convert(target.Type()))
}

// lookUp follows a path of JSON names. The result's Index leads there from t.
func lookUp(t reflect.Type, path string) (_ reflect.StructField, found bool) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	name, rest, nested := strings.Cut(path, ".")
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField(); i++ {
		member := t.Field(i)
		switch {
		case member.Anonymous:
			member, found = lookUp(member.Type, path)
		case jsonName(member) != name:
		case nested:
			member, found = lookUp(member.Type, rest)
		default:
			return member, true
		}
		if found {
			member.Index = slices.Concat([]int{i}, member.Index)
			return member, true
		}
	}
	return reflect.StructField{}, false
}

func jsonName(member reflect.StructField) string {
	name, _, _ := strings.Cut(member.Tag.Get("json"), ",")
	return name
}

// Apply copies a value of an edit, unless the edit leaves it out.
func Apply[T any](value, given *T) {
	if given != nil {
		*value = *given
	}
}

// ApplySeconds is Apply for a duration.
func ApplySeconds(value *time.Duration, given *int) {
	if given != nil {
		*value = time.Duration(*given) * time.Second
	}
}

// applyInverted is Apply for a switch that is stored as its opposite, so that the zero value is the default.
func applyInverted(off, on *bool) {
	if on != nil {
		*off = !*on
	}
}
