package wiretest

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"strings"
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

func indirect(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}
