package intern

import (
	"encoding/json"
	"unique"
)

// Value holds an immutable T in one word. Unlike a pointer, it is never nil, and == compares the contents. The zero Value holds the
// zero T. Its JSON is that of T.
type Value[T comparable] struct{ handle unique.Handle[T] }

// Of returns the Value that holds v. It allocates nothing for the zero T, or for one that is held already.
func Of[T comparable](v T) Value[T] {
	var zero T
	if v == zero {
		return Value[T]{}
	}
	return Value[T]{unique.Make(v)}
}

// Get returns the contents.
func (v Value[T]) Get() (contents T) {
	if v.IsZero() {
		return contents
	}
	return v.handle.Value()
}

// Set replaces the contents. Copies of v keep theirs.
func (v *Value[T]) Set(contents T) { *v = Of(contents) }

// IsZero reports whether v holds the zero T.
func (v Value[T]) IsZero() bool { return v == Value[T]{} }

func (v Value[T]) MarshalJSON() ([]byte, error) { return json.Marshal(v.Get()) }

func (v *Value[T]) UnmarshalJSON(data []byte) error {
	contents := v.Get()
	err := json.Unmarshal(data, &contents)
	v.Set(contents)
	return err
}
