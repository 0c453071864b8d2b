package journal

import (
	"encoding/json"
	"reflect"
	"regexp"
	"testing"
	"time"
)

// scribble sets all that v refers to, and reuses the memory that it has. depth ends the recursion of pointers.
func scribble(t *testing.T, v reflect.Value, digit byte, depth int) {
	switch {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Now()))
	case v.Type() == reflect.TypeFor[json.RawMessage]():
		v.SetBytes(append(v.Bytes()[:0], digit))
	case v.Kind() == reflect.String:
		v.SetString(string(digit))
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(int64(digit))
	case v.CanUint():
		v.SetUint(uint64(digit))
	case v.CanFloat():
		v.SetFloat(float64(digit))
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			scribble(t, field, digit, depth)
		}
	case depth == 0:
	case v.Kind() == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		scribble(t, v.Elem(), digit, depth-1)
	case v.Kind() == reflect.Slice:
		if v.IsNil() {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		scribble(t, v.Index(0), digit, depth-1)
	default:
		t.Fatalf("cannot fill a %s", v.Type())
	}
}

func TestASnapshotEqualsTheRecordOnDisk(t *testing.T) {
	for kind, newBody := range kinds {
		b := newBody()
		s, can := b.(snapshotter)
		if !can {
			continue
		}
		scribble(t, reflect.ValueOf(b), '1', 3)
		text, err := encode("key", t0, b)
		if err != nil {
			t.Fatal(err)
		}
		snapshot := s.snapshot()
		scribble(t, reflect.ValueOf(b), '2', 3)
		r, err := decode(text)
		if err != nil {
			t.Fatal(err)
		}
		// The second snapshot only moves the decoded times to UTC.
		if want := r.body.(snapshotter).snapshot(); !reflect.DeepEqual(snapshot, want) {
			t.Errorf("%s:\n got %+v\nwant %+v", kind, snapshot, want)
		}
		if again, _ := encode("key", t0, snapshot); len(zones.ReplaceAll(again, nil)) != len(zones.ReplaceAll(text, nil)) {
			t.Errorf("%s has lost a field:\n got %s\nwant %s", kind, again, text)
		}
	}
}

var zones = regexp.MustCompile(`(Z|[+-]\d\d:\d\d)"`)
