package roster

import (
	"fmt"
	"time"
)

// Sharing says who may share a screen.
type Sharing struct {
	Restricted bool   `json:"restricted,omitempty"` // to moderators
	Version    uint32 `json:"version,omitempty"`    // as in Lobby
}

func (s Sharing) event(at time.Time) Event {
	return Event{Kind: pick(s.Restricted, SharingRestricted, SharingAllowed), At: at, SharingVersion: s.Version}
}

// SharingRestricted reports whether only moderators may share a screen.
func (r *Roster) SharingRestricted() bool { return r.sharing.Restricted }

// RestrictSharing restricts screen sharing to moderators, or allows it to all.
func (r *Roster) RestrictSharing(now time.Time, on bool, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		if r.rules().twoParty {
			return fmt.Errorf("%w: a two-party call has no screen sharing to restrict", ErrForbidden)
		}
		if r.sharing.Restricted != on {
			s.emit(Sharing{Restricted: on, Version: r.sharing.Version + 1}.event(now))
		}
		return nil
	})
}

// restoreSharing takes over a rejoining participant's setting, if that is newer. A merge after a partition never lifts the restriction.
func (s *step) restoreSharing(st *ParticipantState) {
	if theirs := st.Sharing; theirs.Version > s.r.sharing.Version && (theirs.Restricted || !st.Bridged) {
		s.emit(theirs.event(s.now))
	}
}
