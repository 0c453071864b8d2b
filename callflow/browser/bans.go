package browser

import (
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// fingerprintOf recognizes a page by the random id that its browser keeps for the room, and by its link if that was made for one name.
// The address is no part of it, because a whole company or mobile network may share one.
func fingerprintOf(browserID string, link weblink.Join) (f roster.Fingerprint) {
	if len(browserID) >= minSecretLength {
		f.Browser = member.FingerprintHash("browser", browserID)
	}
	if link.ID != "" {
		f.Link = member.FingerprintHash("link", link.ID)
	}
	return f
}

// bannedPerson is a ban as a moderator's page shows it.
type bannedPerson struct {
	ID             store.ParticipantID `json:"id"`
	Name           string              `json:"name"`
	Unrecognizable bool                `json:"unrecognizable,omitempty"`
}

func bannedIn(r *roster.Roster, sees roster.Visibility) (list []bannedPerson) {
	if sees != roster.SeesNumbers {
		return nil
	}
	for _, b := range r.Bans() {
		list = append(list, bannedPerson{ID: b.Participant, Name: b.Caller, Unrecognizable: b.Unrecognizable})
	}
	return list
}
