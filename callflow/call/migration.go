package call

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/store"
)

// A call migrates when it continues at its site's standby site. No Raft group spans both, so the endpoint decides: see package ownership.

// Migration is a checkpoint's record of the call's last move between sites, and of its next. Its JSON is the format between nodes.
type Migration struct {
	From string `json:"From"` // a site
	Term uint64 `json:"Term"` // counts the moves
	// Earlier are the sites that it has left before. One of them may return while the next is down.
	Earlier []string `json:"Earlier,omitempty"`
	// Standby is the site that may have a copy. There is none while the call is fenced, because that site must not learn the new CSeq.
	Standby string `json:"Standby,omitempty"`
	// Renews is set if the call will keep its fence alive; see ownership.Lease.
	Renews bool `json:"Renews,omitempty"`

	// The following fields are set until the endpoint has accepted.

	// LastAlive is the old site's last sign of life, by the new site's clocks.
	LastAlive time.Time `json:"LastAlive,omitzero"`
	// Stale is set if the old site was alive after the checkpoint had been copied.
	Stale bool `json:"Stale,omitempty"`
	// PassesFence is set if the old site may have fenced the call, and has then stopped serving SIP or renewing its fences.
	PassesFence bool `json:"PassesFence,omitempty"`
	// WithAddress is set if the call's service address has followed it.
	WithAddress bool `json:"WithAddress,omitempty"`
	// Offered is how long the old site waits for the result. It is 0 unless that site has asked for the move.
	Offered time.Duration `json:"Offered,omitempty"`
}

// IsPending reports whether the endpoint has yet to accept the new site.
func (m Migration) IsPending() bool { return !m.LastAlive.IsZero() }

// Migrated returns the checkpoint from which another site takes the call over. It sets m.Term and m.Earlier.
func (cp *Checkpoint) Migrated(m Migration) ([]byte, error) {
	var fields map[string]json.RawMessage
	err := cp.Decode(&fields)
	if err != nil {
		return nil, err
	}
	last := cp.Migration
	m.Term, m.Earlier = last.Term+1, slices.Clone(last.Earlier)
	if last.From != "" && !slices.Contains(m.Earlier, last.From) {
		m.Earlier = append(m.Earlier, last.From)
	}
	if fields["Migration"], err = json.Marshal(m); err != nil {
		return nil, err
	}
	text, err := json.Marshal(fields)
	if err != nil || len(text) <= maxCheckpoint {
		return text, err
	}
	return compress(text)
}

// Adopter is a node's part in taking over the calls of other sites; a standby.Adopter.
type Adopter interface {
	Hangups
	// Attempt notes that a takeover begins. Call done once, and before the call does anything as this site's.
	Attempt(store.CallID, Migration) (done func(moved bool))
	// Alive reports whether a site has just been heard.
	Alive(site string) bool
	// Expects reports whether a site has just fallen silent, so that its calls may be about to come.
	Expects() bool
	// StandIn returns the site that has taken a site over, or "" if that has been heard since.
	StandIn(site string) string
	// FindRoom returns a reachable site that has a conference of the room, or "".
	FindRoom(context.Context, store.RoomID) (site string)
}

// termLeap exceeds the failovers that a stay may have had at its old site since the copy.
const termLeap = 1 << 10

// outrankOldSite makes the focus and the database obey this site.
func (s *Snapshot) outrankOldSite() {
	for _, stay := range []*billing.StayState{s.Stay, s.Conferencing} {
		if stay != nil {
			stay.Participant.IngressTerm += termLeap
		}
	}
	for i := range s.Extras {
		s.Extras[i].Participant.IngressTerm += termLeap
	}
}

func (t *takeover) unmigrated(e ownership.ReportUnmigrated) {
	if e.Lost {
		t.outcome = lost
	}
	if e.HungUp && t.hasHungUp() {
		t.call.Emit(EndedAtLostSite{})
	}
	t.call.Log().Info("call is left to its site", "of", t.saved.Call.Node.Node, "error", t.err)
}
