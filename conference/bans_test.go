package conference

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestKeyBansOnlyAfterTheUpgrade(t *testing.T) {
	upgraded := false
	h := newHall(t, func(c *Config, _ *Spec) { c.GuestRestrictions = func() bool { return upgraded } })
	host := h.join(store.RoleModerator)
	for _, upgraded = range []bool{false, true} {
		guest := h.join(store.RoleSpeaker)
		host.press("*#")
		cause, bans := guest.released(t).Cause, host.seat.Expected().Bans
		if cause != store.CauseEjected || (bans != nil) != upgraded {
			t.Errorf("upgraded %v: %s, %+v", upgraded, cause, bans)
		}
	}
}
