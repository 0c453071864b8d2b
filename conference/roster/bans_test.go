package roster

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var byAnn = By{Participant: ann}

// annWith returns a conference of the moderator Ann and some guests.
func annWith(guests ...store.ParticipantID) *Roster {
	r, _ := Start(t0, Settings{})
	r.Join(t0, ann, store.RoleModerator, "")
	for _, id := range guests {
		r.Join(t0, id, store.RoleSpeaker, string(id))
	}
	return r
}

func refusesGuest(r *Roster, f Fingerprint) bool {
	return errors.Is(r.CheckBans("new", store.RoleSpeaker, Traits{}, f), ErrBanned)
}

func TestWhomABanCovers(t *testing.T) {
	browser, shown, withheld := Fingerprint{Browser: "b", Link: "l"}, Fingerprint{CallerID: "n"}, Fingerprint{CallerID: "n", Withheld: "w"}
	for name, c := range map[string]struct {
		banned, other, next  Fingerprint
		refused, otherLeaves bool
	}{
		"the same browser":           {banned: browser, next: Fingerprint{Browser: "b"}, refused: true},
		"the same personal link":     {banned: browser, next: Fingerprint{Browser: "c", Link: "l"}, refused: true},
		"another browser":            {banned: browser, next: Fingerprint{Browser: "c"}},
		"a team's link":              {banned: browser, other: Fingerprint{Link: "l"}, next: Fingerprint{Link: "l"}},
		"a second tab":               {banned: browser, other: browser, next: browser, refused: true, otherLeaves: true},
		"the same number":            {banned: shown, next: shown, refused: true},
		"shown, then withheld":       {banned: shown, next: withheld, refused: true},
		"withheld twice":             {banned: withheld, next: withheld, refused: true},
		"withheld, then shown":       {banned: withheld, next: shown},
		"a company's number":         {banned: shown, other: shown, next: shown},
		"a colleague who is unknown": {banned: shown, other: withheld, next: shown, refused: true},
		"anonymous callers":          {},
	} {
		t.Run(name, func(t *testing.T) {
			r := annWith(bob, "other")
			if _, err := r.Ban(t0, bob, Fingerprints{bob: c.banned, "other": c.other}, byAnn); err != nil || r.Member(bob) != nil {
				t.Fatalf("not removed: %v", err)
			}
			r = Replay(r.Summary(t0))
			if refused, left := refusesGuest(r, c.next), r.Member("other") == nil; refused != c.refused || left != c.otherLeaves {
				t.Errorf("refused: %v, the other guest has left: %v", refused, left)
			}
			if r.CheckBans("new", store.RoleModerator, Traits{}, c.next) != nil {
				t.Error("a moderator is refused")
			}
			if r.CheckBans("new", store.RoleSpeaker, Traits{Invited: true}, c.next) != nil {
				t.Error("a callee is refused")
			}
		})
	}
}

func TestGuestsCannotChangeRestrictions(t *testing.T) {
	r, by := annWith(bob, "eve"), By{Participant: bob}
	r.Ban(t0, "eve", nil, byAnn)
	_, ban := r.Ban(t0, ann, nil, by)
	_, unban := r.Unban(t0, "eve", by)
	_, sharing := r.RestrictSharing(t0, true, by)
	for i, err := range []error{ban, unban, sharing} {
		if !errors.Is(err, ErrForbidden) {
			t.Errorf("command %d: %v", i, err)
		}
	}
}

func TestNewerRestrictionsWinInAnyOrder(t *testing.T) {
	r, known := annWith(bob, "eve"), Fingerprints{bob: {Browser: "b"}, "eve": {Browser: "e"}}
	r.Ban(t0, bob, known, byAnn)
	old, _ := r.StateOf(ann)
	r.Unban(t0.Add(-time.Minute), bob, byAnn) // at a node whose clock is behind
	r.Ban(t0, "eve", known, byAnn)
	r.RestrictSharing(t0, true, byAnn)
	latest, _ := r.StateOf(ann)
	for _, order := range [][2]ParticipantState{{old, latest}, {latest, old}} {
		next, _ := Start(t0, Settings{})
		next.Return(t0, "first", "", order[0])
		next.Return(t0, "second", "", order[1])
		if refusesGuest(next, known[bob]) || !refusesGuest(next, known["eve"]) || !next.SharingRestricted() {
			t.Errorf("%+v, %+v", next.bans, next.sharing)
		}
	}
}

func TestRestoredBanRemovesOnlyLaterArrivals(t *testing.T) {
	r, f := annWith(bob), Fingerprint{CallerID: "n"}
	r.Ban(t0.Add(time.Second), bob, Fingerprints{bob: f}, byAnn)
	st, _ := r.StateOf(ann)
	next, later := annWith("colleague"), t0.Add(time.Minute)
	next.Join(later, "again", store.RoleSpeaker, "")
	next.Return(later, "carrier", "", st)
	if left := next.EnforceBans(later, Fingerprints{"colleague": f, "again": f}); len(left) != 1 || left[0].Participant != "again" {
		t.Errorf("%+v", left)
	}
}

func TestBansAreBounded(t *testing.T) {
	r := annWith()
	var old ParticipantState
	for i := range MaxBans + 1 {
		old, _ = r.StateOf(ann)
		id := store.ParticipantID(fmt.Sprint(i))
		r.Join(t0, id, store.RoleSpeaker, "")
		r.Ban(t0, id, nil, byAnn)
	}
	events, _ := r.Return(t0, bob, "", old)
	if bans := r.Bans(); len(bans) != MaxBans || bans[0].Participant != "1" || len(events) != 1 || events[0].State.Bans != nil {
		t.Errorf("%d bans from %+v; events %+v", len(bans), bans[0], events)
	}
}
