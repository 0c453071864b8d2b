package wiretest

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

// Keys lists the keys of a struct's JSON object, with those of embedded structs. A key that two fields have is listed twice.
func Keys(t reflect.Type) (keys []string) {
	for f := range t.Fields() {
		switch {
		case isFlattened(f):
			keys = append(keys, Keys(indirect(f.Type))...)
		case isEncoded(f):
			keys = append(keys, keyOf(f))
		}
	}
	return keys
}

// requireTags fails the test for each field in a type whose key is its Go name.
func requireTags(t testing.TB, of reflect.Type, seen map[reflect.Type]bool) {
	t.Helper()
	for _, field := range untagged(of, "", seen) {
		t.Errorf("%s has no name in a JSON tag, so renaming it would change the format; tag it with its present name", field)
	}
}

// untagged lists those fields, as PACKAGE.TYPE.FIELD. owner is the named type that contains t.
func untagged(t reflect.Type, owner string, seen map[reflect.Type]bool) (fields []string) {
	if contents := interned(t); contents != nil {
		t = contents
	}
	if seen[t] || encodesItself(t) {
		return nil
	}
	seen[t] = true
	if t.Name() != "" {
		owner = t.PkgPath() + "." + t.Name()
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return untagged(t.Elem(), owner, seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if isEncoded(f) && !isFlattened(f) && tagName(f) == "" {
				fields = append(fields, owner+"."+f.Name)
			}
			if isEncoded(f) || isFlattened(f) {
				fields = append(fields, untagged(f.Type, owner, seen)...)
			}
		}
	}
	return fields
}

func keyOf(f reflect.StructField) string { return cmp.Or(tagName(f), f.Name) }

func tagName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}

func isEncoded(f reflect.StructField) bool { return f.IsExported() && f.Tag.Get("json") != "-" }

// isFlattened reports whether f is an embedded struct whose fields are encoded in its place.
func isFlattened(f reflect.StructField) bool {
	return f.Anonymous && tagName(f) == "" && indirect(f.Type).Kind() == reflect.Struct
}

func encodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[json.Marshaler]()) || p.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// interned returns the type that an intern.Value holds, and nil for any other type.
func interned(t reflect.Type) reflect.Type {
	if !strings.HasSuffix(t.PkgPath(), "/internal/intern") { // testenv imports nothing of the product
		return nil
	}
	get, _ := t.MethodByName("Get")
	return get.Type.Out(0)
}

func indirect(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}
