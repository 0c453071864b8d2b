package meeting

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/invitation"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// PrejoinPattern is the route of Prejoin. The credentials are in the body, so that no proxy logs them.
const PrejoinPattern = "POST /join/{room}/details"

const maxBody = 4096

// Catalogue is the stored data that Prejoin reads.
type Catalogue interface {
	invitation.NumberLister
	ListCallRules(ctx context.Context) ([]store.CallRule, error)
	Room(ctx context.Context, s store.Scope, id store.RoomID) (store.Room, error)
}

// Conferences knows which rooms are open outside their schedules. See focus.Service.
type Conferences interface {
	Opening(room *store.Room, role store.Role) (_ roster.Timetable, open bool)
	RunsLate(room *store.Room, by time.Time) bool
}

// Prejoin tells the meeting page about a room before it calls: name, start time and dial-in numbers.
//
// A request needs what a call needs: a call rule that admits browsers, and a valid link or access code. Wrong codes count towards the
// same lockout as those in an INVITE.
type Prejoin struct {
	Catalogue   Catalogue
	Conferences Conferences
	Guard       *screening.Guard
	LinkKeys    weblink.Keys
	Country     telephone.Country
	Clock       clockwork.Clock
	Logger      hclog.Logger
}

// details is the response. It never has the moderators' code.
type details struct {
	Name  string `json:"name"`
	Video bool   `json:"video"`
	Open  bool   `json:"open"`
	// Start is that of a closed room's next conference. OpensIn is in seconds from now, because the browser's clock may be wrong.
	Start     time.Time `json:"start,omitzero"`
	OpensIn   float64   `json:"opensIn,omitempty"`
	Numbers   []number  `json:"numbers"`
	GuestCode string    `json:"guestCode,omitempty"`
}

type number struct {
	Dial    string `json:"dial"`
	Written string `json:"written"`
	Country string `json:"country,omitempty"`
	NoCode  bool   `json:"noCode,omitempty"`
}

func (h Prejoin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var given credentials
	// Another site's page cannot send this content type, and so cannot get its visitors locked out.
	if r.Header.Get("Content-Type") != "application/json" || json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBody)).Decode(&given) != nil {
		http.Error(w, `send application/json of at most 4 KiB, with "link" or "code"`, http.StatusBadRequest)
		return
	}
	var found details
	granted, err := h.authorize(r, given)
	if err == nil {
		found, err = h.describe(r.Context(), granted)
	}
	if reason, refused := errors.AsType[refusal](err); refused {
		respond(w, http.StatusForbidden, map[string]refusal{"refusal": reason})
	} else if err != nil {
		h.Logger.Debug("cannot read a room's details", "error", err)
		http.Error(w, "the room cannot be read now; try again", http.StatusServiceUnavailable)
	} else {
		respond(w, http.StatusOK, found)
	}
}

func (h Prejoin) describe(ctx context.Context, g grant) (details, error) {
	room, now := g.room, h.Clock.Now()
	d := details{Name: room.Name, Video: room.Video, Numbers: []number{}}
	_, d.Open = h.Conferences.Opening(&room, g.role)
	if !d.Open {
		if next, found := room.Schedule.Next(now); found {
			d.Start, d.OpensIn = next.Start.UTC(), (next.Start.Sub(now) - room.Schedule.Early).Seconds()
		}
	}
	numbers, err := invitation.NumbersOf(ctx, h.Catalogue, h.Country, room, false)
	if g.temporaryGuest {
		numbers = slices.DeleteFunc(numbers, func(n invitation.Number) bool { return n.NoCode })
	} else {
		d.GuestCode = room.GuestCode
	}
	for _, n := range numbers {
		d.Numbers = append(d.Numbers, number(n))
	}
	return d, err
}

func respond(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the client has gone
}
