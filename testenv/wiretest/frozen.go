package wiretest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"testing"
)

// Frozen checks a value against testdata/NAME.json in both directions: the value is still encoded with every key of the file,
// and decoding the file loses nothing. New keys are allowed, because older nodes ignore them. It returns the decoded file.
//
// A missing file is written, and the test fails once so that the file gets reviewed. An existing file is never rewritten.
func Frozen[T any](t testing.TB, name string, value T) (decoded T) {
	t.Helper()
	requireTags(t, reflect.TypeFor[T](), map[reflect.Type]bool{})
	path := filepath.Join("testdata", name+".json")
	frozen := readOrCreate(t, name+".json", encode(t, value))
	if err := contains("", tree(t, encode(t, value)), tree(t, frozen)); err != nil {
		t.Errorf("%s: the encoding has changed: %v", path, err)
	}
	if err := json.Unmarshal(frozen, &decoded); err != nil {
		t.Fatalf("%s can no longer be decoded: %v", path, err)
	}
	if err := contains("", tree(t, encode(t, decoded)), tree(t, frozen)); err != nil {
		t.Errorf("%s: decoding loses data: %v", path, err)
	}
	return decoded
}

func encode(t testing.TB, value any) []byte {
	t.Helper()
	text, err := json.MarshalIndent(value, "", "\t")
	if err != nil {
		t.Fatal(err)
	}
	return append(text, '\n')
}

func tree(t testing.TB, text []byte) (v any) {
	t.Helper()
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber() // 64-bit integers do not survive float64
	if err := d.Decode(&v); err != nil {
		t.Fatal(err)
	}
	return v
}

// contains returns an error for each value of want that got lacks or has changed.
func contains(path string, got, want any) error {
	var errs []error
	switch want := want.(type) {
	case map[string]any:
		if got, is := got.(map[string]any); is {
			for key, value := range want {
				if _, has := got[key]; !has {
					errs = append(errs, fmt.Errorf("%s.%s is missing", path, key))
					continue
				}
				errs = append(errs, contains(path+"."+key, got[key], value))
			}
			return errors.Join(errs...)
		}
	case []any:
		if got, is := got.([]any); is && len(got) == len(want) {
			for i := range want {
				errs = append(errs, contains(fmt.Sprintf("%s[%d]", path, i), got[i], want[i]))
			}
			return errors.Join(errs...)
		}
	}
	if !reflect.DeepEqual(got, want) {
		return fmt.Errorf("%s is %v, was %v", path, got, want)
	}
	return nil
}
