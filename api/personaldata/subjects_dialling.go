package personaldata

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// maxFormerCodes bounds a tombstone, however often an office has changed its codes.
const maxFormerCodes = 32

// dialling returns the feature codes that may have been dialled before a subject's number or name.
func (h subjects) dialling(ctx context.Context, s personal.Subject) (d personal.Dialling, err error) {
	customer := cmp.Or(s.Customer, s.Home)
	if d.Current, err = h.rows.FeatureCodes(ctx, customer); err != nil || customer == "" {
		return d, err
	}
	edits := store.TrailFilter{Operation: "edit-office", Object: string(customer)}
	for e, err := range trailBackwards(ctx, h.store, store.Scope{CustomerID: customer}, edits, "") {
		if err != nil || len(d.Former) == maxFormerCodes {
			return d, err
		}
		codes := personal.Codes{}
		for _, f := range e.Fields {
			if feature, isCode := strings.CutPrefix(f.Name, "codes."); isCode && f.Old != "" && f.Old != v1.CodeOff {
				codes[store.Feature(feature)] = f.Old
			}
		}
		if len(codes) > 0 && !slices.ContainsFunc(d.Former, func(c personal.Codes) bool { return maps.Equal(c, codes) }) {
			d.Former = append(d.Former, codes)
		}
	}
	return d, nil
}

// leadsElsewhere reports whether a name that no user has is now dialled for a colleague or a group. key is the subject's, if it exists.
func (h subjects) leadsElsewhere(ctx context.Context, c store.CustomerID, name, key string) (bool, error) {
	u, err := h.store.SIPUserByExtension(ctx, c, name)
	if !errors.Is(err, store.ErrNotFound) {
		return u.Key() != key, err
	}
	if _, err = h.store.Group(ctx, c, name); errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	return true, err
}
