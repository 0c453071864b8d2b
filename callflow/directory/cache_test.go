package directory

import (
	"context"
	"testing"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

// renamed has one user, whose display name changes.
type renamed struct {
	Catalogue
	name string
}

func (r *renamed) SIPUser(context.Context, string, string) (store.SIPUser, error) {
	return store.SIPUser{Name: r.name}, nil
}

func TestCacheIsBriefAndOptional(t *testing.T) {
	clock, stored := clockwork.NewFakeClock(), &renamed{name: "first"}
	cache, allowed := NewCache(stored, clock), AllowCache(t.Context())
	expect := func(ctx context.Context, want string) {
		t.Helper()
		if user, err := cache.SIPUser(ctx, "realm", "bob"); err != nil || user.Name != want {
			t.Errorf("got %q, %v; want %q", user.Name, err, want)
		}
	}
	expect(allowed, "first")
	stored.name = "second"
	expect(allowed, "first")
	expect(t.Context(), "second")

	runs := []string{"first", "second"}
	store.Confirm(allowed, func(ctx context.Context) (refused bool) {
		expect(ctx, runs[0])
		runs = runs[1:]
		return true
	})
	if len(runs) > 0 {
		t.Error("a refusal was not confirmed")
	}
	clock.Advance(cacheTime)
	expect(allowed, "second")
}
