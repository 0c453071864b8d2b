package replica

import (
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestBrandsWithoutTheStore(t *testing.T) {
	w := newWorld(t)
	ctx, r := t.Context(), w.open()
	reader := NewReader(w.source, r, &guard{unavailable: true})
	var previous store.LogoID
	for _, image := range []string{"copied with everything", "copied as a change"} {
		for _, owner := range []store.CustomerID{"", w.room.CustomerID} {
			_, err := w.source.EditBrand(ctx, owner, store.BrandEdit{Name: &image, Logo: new([]byte(image))})
			w.must(err)
		}
		w.must(r.Refresh(ctx))
		if b, err := reader.Brand(ctx, ""); err != nil || b.Name != image {
			t.Errorf("the operator's brand: %+v, %v", b, err)
		}
		b, err := reader.BrandOfRoom(ctx, w.room.ID)
		if err != nil || b.CustomerID != w.room.CustomerID {
			t.Errorf("the room's brand: %+v, %v", b, err)
		}
		if got, err := reader.Logo(ctx, b.Logo); err != nil || string(got) != image {
			t.Errorf("the logo: %q, %v", got, err)
		}
		if _, err := reader.Logo(ctx, previous); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("the previous logo: %v", err)
		}
		previous = b.Logo
	}
}
