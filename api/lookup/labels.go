package lookup

import (
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
)

// Label is a response field for the name that belongs to an id.
type Label struct {
	ID   string
	Name *string
}

// FillLabels fills in the labels of each item.
func FillLabels[V any](ctx context.Context, db Store, things []V, places func(*V) []Label) error {
	var all []Label
	var ids []string
	asked := map[string]bool{"": true}
	for i := range things {
		for _, c := range places(&things[i]) {
			all = append(all, c)
			if !asked[c.ID] {
				asked[c.ID], ids = true, append(ids, c.ID)
			}
		}
	}
	if len(ids) == 0 {
		return nil
	}
	names, err := db.Names(ctx, ids)
	for _, c := range all {
		*c.Name = names[c.ID]
	}
	return err
}

// Labelled returns the response for one item, with its labels filled in.
func Labelled[V any](ctx context.Context, db Store, v V, places func(*V) []Label) (*rest.Reply[V], error) {
	things := []V{v}
	if err := FillLabels(ctx, db, things, places); err != nil {
		return nil, err
	}
	return &rest.Reply[V]{Body: things[0]}, nil
}

// Restorable returns an error unless the object requested by id or name has been removed.
func Restorable(kind, asked, name string, removed time.Time) error {
	if removed.IsZero() {
		return problem.New(http.StatusConflict,
			"%s %q is not removed. To restore an earlier one named %s, rename this one and retry", kind, asked, name)
	}
	return nil
}
