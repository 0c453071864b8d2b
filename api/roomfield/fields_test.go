package roomfield

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
)

// paths returns the JSON paths of a struct's values.
func paths(t reflect.Type, prefix string) (list []string) {
	for _, field := range reflect.VisibleFields(t) {
		inner := field.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		if path := prefix + jsonName(field); inner.Kind() == reflect.Struct && inner != reflect.TypeFor[time.Time]() {
			list = append(list, paths(inner, path+".")...)
		} else {
			list = append(list, path)
		}
	}
	return list
}

// TestRoomFieldsEndToEnd in e2e takes each described field through CLI, spreadsheet and portal.
func TestEveryFieldOfTheAPIIsDescribed(t *testing.T) {
	var described []string
	for _, f := range All() {
		described = append(described, f.Path)
	}
	noSettings := []string{
		"id", "customerId", "customerName", "accountId", "name", "codeSpace", "version", "createdAt", "updatedAt", "schedule.next",
	}
	for _, of := range []reflect.Type{reflect.TypeFor[v1.Room](), reflect.TypeFor[v1.RoomSettings]()} {
		has := paths(of, "")
		for _, path := range has {
			if !slices.Contains(described, path) && !slices.Contains(noSettings, path) {
				t.Errorf("%s has %s; describe it in All", of, path)
			}
		}
		for _, path := range described {
			if !slices.Contains(has, path) {
				t.Errorf("All describes %s, which %s lacks", path, of)
			}
		}
	}
}

func TestDescriptionsAreComplete(t *testing.T) {
	withoutColumn := []string{"schedule.earlySeconds", "schedule.warningSeconds"}
	for _, f := range All() {
		if f.Flag == "" || f.Usage == "" {
			t.Errorf("%s has no flag, or no help for it", f.Path)
		}
		if (f.Column == "") != slices.Contains(withoutColumn, f.Path) {
			t.Errorf("%s has the column %q", f.Path, f.Column)
		}
		if f.Control.Section != "" && (f.Control.Label == "" || !slices.Contains([]Kind{Text, Enum, Bool, Int}, f.Kind)) {
			t.Errorf("%s: the portal cannot make an input of kind %s with the label %q", f.Path, f.Kind, f.Control.Label)
		}
		var choices []string
		for _, c := range f.Control.Choices {
			choices = append(choices, c[0])
		}
		enum := slices.Sorted(strings.FieldsFuncSeq(f.Constraint("enum"), func(r rune) bool { return r == ',' }))
		slices.Sort(choices)
		if !slices.Equal(choices, enum) || (f.Kind == Enum) != (len(enum) > 0) {
			t.Errorf("%s is of kind %s with the choices %v; the API takes %v", f.Path, f.Kind, choices, enum)
		}
	}
}
