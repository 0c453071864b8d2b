package backend

import (
	"context"
	"errors"
)

// Effects collects the effects outside the database of changes that are not committed yet. Use it from one goroutine.
type Effects struct{ pending []func(context.Context) error }

type effectsKey struct{}

// Defer returns a context under which AfterSave leaves its effects to Run.
func (e *Effects) Defer(ctx context.Context) context.Context {
	return context.WithValue(ctx, effectsKey{}, e)
}

// Run runs all effects in their order, also after an error.
func (e *Effects) Run(ctx context.Context) error {
	var failures []error
	for _, effect := range e.pending {
		failures = append(failures, effect(ctx))
	}
	return errors.Join(failures...)
}

// AfterSave runs an effect of a change outside the database, such as on the office state or on a conference. Handlers that change the
// configuration must use it, because they also run on a stage, whose changes are committed later or never.
func AfterSave(ctx context.Context, effect func(context.Context) error) error {
	if e, staged := ctx.Value(effectsKey{}).(*Effects); staged {
		e.pending = append(e.pending, effect)
		return nil
	}
	return effect(ctx)
}

// IsStaged reports whether a request runs on a stage.
func IsStaged(ctx context.Context) bool { return ctx.Value(effectsKey{}) != nil }
