package api

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/store"
)

// drafted runs a handler on a draft of the store, so that its lookups share round trips and its writes take one.
// The handler runs several times, and may use only the methods of [store.Draft].
func drafted[I, O any](s *server, handle func(*server, context.Context, *I) (*O, error)) func(context.Context, *I) (*O, error) {
	return func(ctx context.Context, in *I) (out *O, err error) {
		err = s.draft(ctx, func(ctx context.Context, s *server) (err error) {
			out, err = handle(s, ctx, in)
			return err
		})
		return out, err
	}
}

// draft is [store.Store.Draft] for a function that calls handlers. Conferences, leases and the office state learn of the changes
// after the save.
func (s *server) draft(ctx context.Context, do func(context.Context, *server) error) error {
	var inner *server
	err := s.Store.Draft(ctx, func(ctx context.Context, d store.Draft) error {
		inner = &server{Config: s.Config, huma: s.huma, logger: s.logger}
		inner.Store = draftStore{draft: d}
		return do(ctx, inner)
	})
	if err == nil && len(inner.rescheduled) > 0 {
		s.reschedule(ctx, inner.rescheduled)
	}
	if err != nil {
		return err
	}
	s.recallLeases(ctx, inner.limited...)
	for _, r := range inner.renamed {
		err = errors.Join(err, r.follow(s.OfficeState))
	}
	return err
}

// draftStore is a draft in the place of the store. Other methods panic, for they would take effect in each run.
type draftStore struct {
	draft
	noStore
}

type (
	draft   = store.Draft
	noStore struct{ Store }
)
