package roster

import (
	"regexp"
	"strings"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Visibility is how much of the roster a caller's browser or phone is shown.
type Visibility int

const (
	SeesNobody  Visibility = iota // it is waiting for a moderator, or in the lobby
	SeesMasked                    // names, with phone numbers as MaskNumbers gives them
	SeesNumbers                   // it is a moderator, and also sees the lobby
)

// Visibility returns what a participant may see of the others.
func (r *Roster) Visibility(viewer store.ParticipantID) Visibility {
	m := r.Member(viewer)
	switch {
	case fault.Planted(fault.NumbersShown):
		return SeesNumbers
	case m == nil || !r.open || m.InLobby:
		return SeesNobody
	case m.Moderates() && r.rules().moderatorsSeeNumbers:
		return SeesNumbers
	}
	return SeesMasked
}

// VisibleIn reports whether the guests of a room see the member in their list of participants.
func (m *Member) VisibleIn(g Group) bool { return !m.InLobby && (m.Group == g || m.Broadcasts) }

// NamedAfterCaller reports whether the conference's name may contain the number of the caller who opened it.
func (r *Roster) NamedAfterCaller() bool { return r.settings.OnTheSpot }

// phoneNumber matches six digits or more, so that extensions stay readable.
var phoneNumber = regexp.MustCompile(`\+?\d(?:[ ()./-]{0,2}\d){5,}`)

// MaskNumbers hides all but the last three digits of each phone number in a name. That is enough to tell callers apart.
func MaskNumbers(name string) string {
	return phoneNumber.ReplaceAllStringFunc(name, func(number string) string {
		digits := strings.Join(strings.FieldsFunc(number, func(c rune) bool { return c < '0' || c > '9' }), "")
		return "***" + digits[len(digits)-3:]
	})
}
