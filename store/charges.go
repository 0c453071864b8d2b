package store

import (
	"strings"

	"github.com/conclave-voice/conclave/internal/telephone"
)

// RecordUser is the SIP user on whose behalf a call was made or taken, as it was then. It is always a user of the paying customer. The
// zero value means none. Its JSON is the format between nodes.
type RecordUser struct {
	Key  string `json:"Key"` // SIPUser.Key
	Name string `json:"Name"`
}

// ForRecords returns the user as usage records name it.
func (u SIPUser) ForRecords() RecordUser { return RecordUser{u.Key(), u.Username} }

// Reason returns the LedgerEntry.Reason of a charge for the service. The ledger is kept for ever, so it names no party, and no room
// either: that of a two-party call is named after its numbers.
func (s Service) Reason() string {
	if s.isCall() {
		return string(s) + " call"
	}
	return string(s)
}

func (s Service) isCall() bool { return s != ServiceConferencing && !s.Extra() }

// PartiesOf describes who has called whom, or in which room, as far as a record still says so. It continues Service.Reason.
func PartiesOf(x XDR) string {
	x.Caller, x.Called = withPlus(x.Caller), withPlus(x.Called)
	parts := [][2]string{{"of", x.Caller}, {"in", x.RoomName}}
	if x.Service.isCall() {
		parts = [][2]string{{"from", x.Caller}, {"to", x.Called}}
	}
	var words []string
	for _, p := range parts {
		if p[1] != "" {
			words = append(words, p[:]...)
		}
	}
	return strings.Join(words, " ")
}

// withPlus writes the key of an international number as callers' numbers are written. Any other party stays as it is.
func withPlus(party string) string {
	if written := (telephone.Country{}).Stored(party).String(); written == "+"+party {
		return written
	}
	return party
}
