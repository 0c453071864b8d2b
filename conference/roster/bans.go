package roster

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// MaxBans is the number of bans that a conference remembers, including lifted ones. A further ban replaces the oldest.
const MaxBans = 100

// ErrBanned refuses a caller whom a ban covers.
var ErrBanned = errors.New("a participant with the same browser, personal link, SIP user or caller ID was removed and banned")

// Fingerprint recognizes a caller who calls again. Each field is a hash, or empty if it is unknown. The hash of a phone number can be
// reversed by trying all numbers, so fingerprints travel between nodes but are never shown, nor stored in the history.
type Fingerprint struct {
	Browser  string `json:"browser,omitempty"`  // a browser profile
	Link     string `json:"link,omitempty"`     // a link that was made for one name
	CallerID string `json:"callerId,omitempty"` // a number or a SIP user, which colleagues may share
	// Withheld is a second hash of the caller ID, for a caller who withholds it. Its ban keeps only this one. Otherwise the refusal of
	// a call that shows its number would tell the customer who the anonymous caller was.
	Withheld string `json:"withheld,omitempty"`
}

func (f Fingerprint) matches(g Fingerprint) bool {
	return sameHash(f.Browser, g.Browser) || sameHash(f.Link, g.Link) || sameHash(f.CallerID, g.CallerID) ||
		sameHash(f.Withheld, g.Withheld)
}

func sameHash(a, b string) bool { return a != "" && a == b }

// Fingerprints are those of a conference's members. Only the focus has them.
type Fingerprints map[store.ParticipantID]Fingerprint

// Ban keeps a removed participant out until the conference ends.
type Ban struct {
	Participant store.ParticipantID `json:"participant,omitempty"`
	Caller      string              `json:"caller,omitempty"` // as in the roster
	Fingerprint Fingerprint         `json:"fingerprint,omitzero"`
	// Unrecognizable is set if there is no fingerprint, so that the ban stops no new call.
	Unrecognizable bool `json:"unrecognizable,omitempty"`
	// A lifted ban stays in the list, so that a participant who rejoins with an older list does not restore it.
	Lifted    bool      `json:"lifted,omitempty"`
	ChangedAt time.Time `json:"changedAt"`
}

func compareBans(a, b Ban) int {
	return cmp.Or(a.ChangedAt.Compare(b.ChangedAt), cmp.Compare(a.Participant, b.Participant))
}

// event has the participant and its name in the fields where an erasure looks for them.
func (b Ban) event(kind Kind, at time.Time) Event {
	e := Event{Kind: kind, At: at, Participant: b.Participant, Caller: b.Caller, Ban: &b}
	b.Participant, b.Caller = "", ""
	return e
}

// BanList has a conference's bans, the oldest first. It is immutable, so the states of all participants share it. nil is empty.
type BanList []Ban

func (l *BanList) all() []Ban {
	if l == nil {
		return nil
	}
	return *l
}

// latest returns a list of the last n entries.
func (l *BanList) latest(n int) *BanList {
	if len(l.all()) <= n {
		return l
	}
	return new((*l)[len(*l)-n:])
}

func (l *BanList) find(id store.ParticipantID) (Ban, bool) {
	if i := slices.IndexFunc(l.all(), func(b Ban) bool { return b.Participant == id }); i >= 0 {
		return (*l)[i], true
	}
	return Ban{}, false
}

// with returns the list after an event.
func (l *BanList) with(e Event) *BanList {
	if e.Ban == nil {
		return l
	}
	b := *e.Ban
	b.Participant, b.Caller = e.Participant, e.Caller
	others := slices.DeleteFunc(slices.Clone(l.all()), func(old Ban) bool { return old.Participant == b.Participant })
	i, _ := slices.BinarySearchFunc(others, b, compareBans)
	return new(BanList(slices.Insert(others, i, b))).latest(MaxBans)
}

// nextChange returns a time after that of all entries, which may come from a node whose clock is ahead.
func (l *BanList) nextChange(now time.Time) time.Time {
	if all := l.all(); len(all) > 0 && !now.After(all[len(all)-1].ChangedAt) {
		return all[len(all)-1].ChangedAt.Add(time.Microsecond)
	}
	return now
}

// checkpointBans fit into a call's checkpoint, even with long names. The memory of each node with a participant has all.
const checkpointBans = 10

// ForCheckpoint returns the state with only the latest bans.
func (st ParticipantState) ForCheckpoint() ParticipantState {
	st.Bans = st.Bans.latest(checkpointBans)
	return st
}

// Bans returns the bans in force, the oldest first.
func (r *Roster) Bans() []Ban {
	return slices.DeleteFunc(slices.Clone(r.bans.all()), func(b Ban) bool { return b.Lifted })
}

// CheckBans returns ErrBanned for a banned participant, and for a guest with the fingerprint of one.
func (r *Roster) CheckBans(id store.ParticipantID, role store.Role, t Traits, f Fingerprint) error {
	for _, b := range r.bans.all() {
		if !b.Lifted && (b.Participant == id || NeedsAdmission(role, t) && b.Fingerprint.matches(f)) {
			return ErrBanned
		}
	}
	return nil
}

// Ban removes a participant and keeps it out. Guests in other tabs of its browser go with it.
// A caller ID or a link that another member has too belongs to a company or a team, and is not banned.
func (r *Roster) Ban(now time.Time, id store.ParticipantID, known Fingerprints, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		m, f := r.Member(id), known[id]
		switch {
		case m == nil:
			return ErrNotIn
		case f.Withheld != "":
			f.CallerID = ""
		}
		leaving := []store.ParticipantID{id}
		for _, other := range r.members {
			switch g := known[other.ID]; {
			case other == m:
			case sameHash(f.Browser, g.Browser) && !other.Moderates():
				leaving = append(leaving, other.ID)
			case sameHash(f.Link, g.Link):
				f.Link = ""
			case sameHash(f.Withheld, g.Withheld), sameHash(f.CallerID, g.CallerID) && g.Withheld == "":
				f.CallerID, f.Withheld = "", ""
			}
		}
		b := Ban{Participant: id, Caller: m.Caller, Fingerprint: f, Unrecognizable: f == Fingerprint{}, ChangedAt: r.bans.nextChange(now)}
		s.emit(b.event(Banned, now))
		for _, id := range leaving {
			s.events = append(s.events, r.Leave(now, id, store.CauseEjected, by)...)
		}
		return nil
	})
}

// Unban lets a banned participant call again. It is idempotent.
func (r *Roster) Unban(now time.Time, id store.ParticipantID, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		b, found := r.bans.find(id)
		if !found {
			return ErrNotIn
		}
		if !b.Lifted {
			s.emit(Ban{Participant: id, Lifted: true, ChangedAt: r.bans.nextChange(now)}.event(Unbanned, now))
		}
		return nil
	})
}

// restoreBans merges the list of a rejoining participant into the conference's. Of two entries for one participant the later wins.
func (s *step) restoreBans(theirs *BanList) {
	for _, b := range theirs.all() {
		ours, found := s.r.bans.find(b.Participant)
		if all := s.r.bans.all(); !found && len(all) == MaxBans {
			ours = all[0] // which it would replace
		}
		if compareBans(b, ours) > 0 {
			s.emit(b.event(BanRestored, s.now))
		}
	}
}

// EnforceBans removes the members who got in before their ban was restored: just after a failover, or across a partition. It spares
// those who are not in known.
func (r *Roster) EnforceBans(now time.Time, known Fingerprints) (events []Event) {
	bans := r.Bans()
	for _, m := range slices.Clone(r.members) {
		f, checked := known[m.ID]
		covers := func(b Ban) bool {
			return b.Participant == m.ID || b.Fingerprint.matches(f) && NeedsAdmission(m.Role, m.Traits) && m.FirstJoinedAt().After(b.ChangedAt)
		}
		if checked && slices.ContainsFunc(bans, covers) {
			events = append(events, r.Leave(now, m.ID, store.CauseEjected, By{})...)
		}
	}
	return events
}
