package refusal

import (
	"cmp"
	"errors"
	"fmt"
)

// Error is a marked error. Its text and its kind, as errors.Is sees it, are those of the wrapped error.
type Error struct {
	// Field is a path in the request's body, such as forwarding.busy. It is empty if no single field is at fault.
	Field string
	// Code names the reason, such as taken. Clients depend on it.
	Code string
	// Values fill the placeholders of the code's text.
	Values map[string]any
	err    error
}

func (e *Error) Error() string { return e.err.Error() }
func (e *Error) Unwrap() error { return e.err }

// Mark returns err with a field and a code, or nil if err is nil. The values are pairs of a name and a string or number.
// An empty field keeps the one that err has.
func Mark(err error, field, code string, values ...any) error {
	if err == nil {
		return nil
	}
	marked := &Error{Field: cmp.Or(field, Of(err).Field), Code: code, Values: map[string]any{}, err: err}
	for i := 0; i+1 < len(values); i += 2 {
		marked.Values[fmt.Sprint(values[i])] = values[i+1]
	}
	return marked
}

// At sets the field of err and keeps its code. It is for the callers of a parser, which does not know where its input came from.
func At(err error, field string) error { return From(err, field, err) }

// From is At for an error that quotes its cause without wrapping it. The code is that of the cause.
func From(err error, field string, cause error) error {
	if err == nil {
		return nil
	}
	mark := Of(cause)
	return &Error{Field: cmp.Or(field, mark.Field), Code: mark.Code, Values: mark.Values, err: err}
}

// Of returns the outermost mark of err. Its fields are empty if err has none.
func Of(err error) Error {
	if marked, ok := errors.AsType[*Error](err); ok {
		return *marked
	}
	return Error{err: err}
}
