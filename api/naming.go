package api

import (
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/internal/problem"
)

// label is a response field for the name that belongs to an id.
type label struct {
	id   string
	name *string
}

// named fills in the labels of each item.
func named[V any](ctx context.Context, db lookups, things []V, places func(*V) []label) error {
	var all []label
	var ids []string
	asked := map[string]bool{"": true}
	for i := range things {
		for _, c := range places(&things[i]) {
			all = append(all, c)
			if !asked[c.id] {
				asked[c.id], ids = true, append(ids, c.id)
			}
		}
	}
	if len(ids) == 0 {
		return nil
	}
	names, err := db.Names(ctx, ids)
	for _, c := range all {
		*c.name = names[c.id]
	}
	return err
}

// answerNamed returns the response for one item, with its labels filled in.
func answerNamed[V any](ctx context.Context, db lookups, v V, places func(*V) []label) (*reply[V], error) {
	things := []V{v}
	if err := named(ctx, db, things, places); err != nil {
		return nil, err
	}
	return &reply[V]{things[0]}, nil
}

// restorable returns an error unless the object requested by id or name has been removed.
func restorable(kind, asked, name string, removed time.Time) error {
	if removed.IsZero() {
		return problem.New(http.StatusConflict, "%s %q is not removed. To restore an earlier one named %s, rename this one and retry", kind,
			asked, name)
	}
	return nil
}
