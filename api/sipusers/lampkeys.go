package sipusers

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// checkLampKeys refuses a key that leads nowhere. A key that one of the user's devices has already passes, so that a removed colleague
// blocks no other change. So do those of a configuration file, which may be the export of such a device, or add the target later.
func (h deviceResource) checkLampKeys(ctx context.Context, username string, keys *[]string) error {
	if keys == nil || len(*keys) == 0 || len(*keys) > store.MaxLampKeys || backend.IsStaged(ctx) {
		return nil
	}
	u, customer, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, username)
	if err != nil {
		return err
	}
	settings, err := h.store.Office(ctx, customer)
	if err != nil && !errors.Is(err, store.ErrNotFound) { // a new customer has the default settings
		return err
	}
	known, others, err := h.store.Extensions(ctx, customer)
	if err != nil {
		return err
	}
	known = append(known, others...)
	for _, device := range u.Devices.List() {
		for _, k := range device.Keys {
			known = append(known, k.Target)
		}
	}
	for _, text := range *keys {
		k, _ := store.ParseLampKey(text) // applyDevice reports a bad label
		if _, isCode := settings.Match(k.Target); !isCode && !slices.Contains(known, k.Target) {
			target := problem.Excerpt(k.Target)
			err := problem.New(http.StatusUnprocessableEntity,
				"lamp key %q leads nowhere; write an extension or a feature code that exists", target)
			return refusal.Mark(err, "keys", "lamp-key-unknown", "key", target)
		}
	}
	return nil
}
