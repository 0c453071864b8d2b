package fields

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// paths returns the JSON paths of a struct's values.
func paths(t reflect.Type, prefix string) (list []string) {
	for _, member := range reflect.VisibleFields(t) {
		inner := member.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		switch path := prefix + jsonName(member); {
		case member.Anonymous || !member.IsExported():
		case inner.Kind() == reflect.Struct && inner != reflect.TypeFor[time.Time]():
			list = append(list, paths(inner, path+".")...)
		default:
			list = append(list, path)
		}
	}
	return list
}

// TestEveryEditHasATable in package apitest checks that no request type is left out.
func TestEveryFieldOfARequestIsInItsTable(t *testing.T) {
	for _, table := range All() {
		for _, request := range table.Requests {
			for _, path := range paths(reflect.TypeOf(request), "") {
				if !slices.ContainsFunc(table.Fields, func(f Field) bool { return f.Path == path }) {
					t.Errorf("%T has the field %s; add it to the table of %s", request, path, table.Name)
				}
			}
		}
	}
}

// inputKinds are those for which the portal's catalogue.js makes an input.
var inputKinds = []Kind{Text, Enum, Secret, Phone, Reference, Bool, Int, Money, Duration, List}

func TestEntriesAreComplete(t *testing.T) {
	for _, table := range All() {
		keys := map[string]bool{}
		for _, f := range table.Fields {
			for problem, has := range map[string]bool{
				"is in no request and no response":    !table.Writable(f) && !table.Readable(f),
				"has the key of another field":        keys[f.Key()],
				"has help, but no flag":               f.Flag == "" && f.Usage+f.EditUsage != "",
				"is a duration without a maximum":     f.Kind == Duration && table.Tag(f, "maximum") == "",
				"has an enum tag, but not that kind":  f.Kind == Text && table.Tag(f, "enum") != "",
				"has a section, but no label":         f.Control.Section != "" && f.Control.Label == "",
				"has a kind that no input can show":   f.Control.Label != "" && !slices.Contains(inputKinds, f.Kind),
				"has an input that suggests no names": f.Control.Label != "" && f.Kind == Reference && f.Control.Source == "",
			} {
				if has {
					t.Errorf("%s: %s %s", table.Name, f.Path, problem)
				}
			}
			keys[f.Key()] = true
		}
	}
}

func TestChoicesAreThoseOfTheAPI(t *testing.T) {
	for _, table := range All() {
		for _, f := range table.Fields {
			if f.Kind != Enum || f.Control.Label == "" {
				continue
			}
			var choices []string
			for _, c := range f.Control.Choices {
				choices = append(choices, c[0])
			}
			enum := strings.Split(table.Tag(f, "enum"), ",")
			if !slices.Equal(slices.Sorted(slices.Values(choices)), slices.Sorted(slices.Values(enum))) {
				t.Errorf("%s: %s has the choices %q, and the API takes %q", table.Name, f.Path, choices, enum)
			}
		}
	}
}

// TestRoomFieldsEndToEnd in e2e takes each room setting through the CLI, the spreadsheet and the portal.
func TestSettingsHaveFlagsAndColumns(t *testing.T) {
	for _, c := range []struct {
		table              Table
		settings, defaults any
	}{{Rooms, v1.RoomSettings{}, RoomView(RoomDefaults())}, {Accounts, v1.AccountLimits{}, AccountView(store.Account{})}} {
		for _, f := range c.table.Fields {
			switch {
			case f.TypeIn(c.settings) == nil:
			case f.Usage+f.EditUsage == "" || f.Column == "" || !c.table.Readable(f):
				t.Errorf("%s: %s lacks a flag, a column, or its field in the response", c.table.Name, f.Path)
			case f.Kind == Bool && f.Get(c.defaults) != (f.Default == true):
				t.Errorf("%s: the flag of %s has the default %v, want %v", c.table.Name, f.Path, f.Default, f.Get(c.defaults))
			}
		}
	}
}

func TestAccountSettingsAreAppliedAndShown(t *testing.T) {
	for _, f := range Accounts.Fields {
		var edit v1.AccountLimits
		want := map[reflect.Type]any{
			reflect.TypeFor[*int](): 77, reflect.TypeFor[*bool](): f.Default != true, reflect.TypeFor[*money.Amount](): money.Amount(77),
		}[f.TypeIn(edit)]
		if want == nil || f.Path == "blocked" { // the handler applies these
			continue
		}
		var a store.Account
		f.Set(&edit, want)
		ApplyAccount(&a, edit)
		if got := f.Get(AccountView(a)); got != want {
			t.Errorf("%s is %v, want %v; add it to ApplyAccount and AccountView", f.Path, got, want)
		}
	}
}
