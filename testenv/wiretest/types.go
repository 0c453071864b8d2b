package wiretest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// updateVariable is the environment variable that makes Check rewrite its golden file.
const updateVariable = "CONCLAVE_UPDATE_GOLDEN"

// Check encodes a sample of each type, with all fields set, and compares the result with a golden file.
// The order of fields and the names of types do not matter.
func Check(t testing.TB, golden string, types map[string]reflect.Type) {
	t.Helper()
	var lines []string
	seen := map[reflect.Type]bool{}
	for _, name := range slices.Sorted(maps.Keys(types)) {
		requireTags(t, types[name], seen)
		sample := reflect.New(types[name])
		fill(sample.Elem(), nil)
		for _, key := range omitted(sample) {
			lines = append(lines, name+" omits "+key)
		}
		text, err := json.Marshal(sample.Interface())
		var decoded any
		if err == nil {
			err = json.Unmarshal(text, &decoded)
		}
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		lines = append(lines, flatten(name+" $", decoded)...)
	}
	CheckLines(t, golden, lines)
}

// CheckLines compares lines, in any order, with a golden file.
func CheckLines(t testing.TB, golden string, lines []string) {
	t.Helper()
	if os.Getenv(updateVariable) != "" {
		text := []byte(strings.Join(lines, "\n") + "\n")
		if err := errors.Join(os.MkdirAll(filepath.Dir(golden), 0o755), os.WriteFile(golden, text, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	frozen := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	for _, line := range frozen {
		if !slices.Contains(lines, line) {
			t.Errorf("%s: missing, but the previous release relies on it; tag a renamed field with its old name:\n%s", golden, line)
		}
	}
	for _, line := range lines {
		if !slices.Contains(frozen, line) {
			t.Errorf("%s: new; if the previous release can ignore it, run this test with %s=1:\n%s", golden, updateVariable, line)
		}
	}
}

// flatten returns one line for each leaf of a decoded JSON value: its path and its value.
func flatten(path string, value any) (lines []string) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			lines = append(lines, flatten(path+"."+key, v[key])...)
		}
	case []any:
		for i, item := range v {
			lines = append(lines, flatten(fmt.Sprintf("%s[%d]", path, i), item)...)
		}
	}
	if lines == nil {
		text, _ := json.Marshal(value) // it was decoded from JSON
		lines = []string{path + " = " + string(text)}
	}
	return lines
}

// omitted lists the keys that a sample's JSON lacks: those of optional fields that fill cannot set.
func omitted(v reflect.Value) (keys []string) {
	if v.IsValid() && interned(v.Type()) != nil {
		return omitted(v.MethodByName("Get").Call(nil)[0])
	}
	switch v.Kind() {
	case reflect.Pointer:
		keys = omitted(v.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, item := range v.Seq2() {
			keys = append(keys, omitted(item)...)
		}
	case reflect.Struct:
		for f, field := range v.Fields() {
			empty := field.IsZero() || field.Kind() == reflect.Slice && field.Len() == 0
			if isEncoded(f) && empty && strings.Contains(f.Tag.Get("json"), ",omit") {
				keys = append(keys, keyOf(f))
			} else if (isEncoded(f) || isFlattened(f)) && !encodesItself(v.Type()) {
				keys = append(keys, omitted(field)...)
			}
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// samples are the values of types without exported fields.
var samples = map[reflect.Type]any{
	reflect.TypeFor[time.Time]():      time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC),
	reflect.TypeFor[netip.Addr]():     netip.MustParseAddr("192.0.2.1"),
	reflect.TypeFor[netip.AddrPort](): netip.MustParseAddrPort("192.0.2.1:5060"),
	reflect.TypeFor[netip.Prefix]():   netip.MustParsePrefix("192.0.2.0/24"),
}

// fill sets all exported fields of v to values that depend only on their types. parents ends the recursion.
func fill(v reflect.Value, parents []reflect.Type) {
	if slices.Contains(parents, v.Type()) || !v.CanSet() && v.Kind() != reflect.Struct {
		return
	}
	parents = append(parents, v.Type())
	switch {
	case samples[v.Type()] != nil:
		if v.CanSet() {
			v.Set(reflect.ValueOf(samples[v.Type()]))
		}
	case interned(v.Type()) != nil:
		if v.CanSet() {
			contents := reflect.New(interned(v.Type())).Elem()
			fill(contents, parents)
			v.Addr().MethodByName("Set").Call([]reflect.Value{contents})
		}
	case v.Type() == reflect.TypeFor[json.RawMessage]():
		v.SetBytes([]byte("{}"))
	case v.Kind() == reflect.String:
		v.SetString("text")
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.CanFloat():
		v.SetFloat(0.5)
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), parents)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), parents)
		if item, custom := v.Index(0).Interface().(json.Marshaler); custom {
			if _, err := json.Marshal(item); err != nil { // it encodes unexported state, not its fields
				v.SetLen(0)
			}
		}
	case v.Kind() == reflect.Array && v.Len() > 0:
		fill(v.Index(0), parents)
	case v.Kind() == reflect.Map:
		key, item := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		fill(key, parents)
		fill(item, parents)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, item)
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			fill(field, parents)
		}
	}
}
