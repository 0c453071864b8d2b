package conferences

import (
	"cmp"
	"context"
	"errors"
	"math"
	"net/http"
	"strconv"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

type conferenceResource struct {
	store    backend.Conferences
	database *backend.Database
	focus    func(node store.Place) backend.Focus
	now      func() time.Time
	logger   hclog.Logger
	active   Active
	control  Control
}

func registerConferences(s *rest.Server) {
	h := conferenceResource{
		store: s.Store, database: s.Database, focus: s.Focus, now: s.Now, logger: s.Logger, active: NewActive(s),
		control: NewControl(s),
	}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/conferences", ID: "list-conferences", Tag: "Conferences",
		Summary: "List conferences", Access: auth.Reader, Asks: true}, rest.WithScope(h.listConferences))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/conferences/{conference}", ID: "get-conference", Tag: "Conferences",
		Summary: "Show a conference, now or at a past instant",
		Doc:     "Shows the participants, their roles, and who could hear whom.",
		Access:  auth.Reader, Errors: []int{http.StatusNotFound}, Asks: true}, h.getConference)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/conferences/{conference}/events", ID: "list-conference-events",
		Tag:     "Conferences",
		Summary: "List a conference's events", Access: auth.Reader, Errors: []int{http.StatusNotFound}}, h.listEvents)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/conferences/{conference}", ID: "control-conference", Tag: "Conferences",
		Summary: "Lock or extend a conference, mute all participants, switch the lobby, or restrict screen sharing",
		Access:  auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}, Asks: true}, h.controlConference)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/conferences/{conference}/end", ID: "end-conference", Tag: "Conferences",
		Summary: "End a conference", Access: auth.Manager, Status: http.StatusNoContent,
		Errors: []int{http.StatusNotFound, http.StatusConflict}, Asks: true}, h.endConference)
}

// InConference is a conference in a path.
type InConference struct {
	Conference string `path:"conference" maxLength:"64" doc:"Id"`
}

func (in InConference) ID() store.ConferenceID { return store.ConferenceID(in.Conference) }

func View(c store.Conference) v1.Conference {
	return v1.Conference{ID: string(c.ID), RoomID: string(c.RoomID), RoomName: c.RoomName, CustomerID: string(c.CustomerID),
		AccountID: string(c.AccountID), Kind: string(c.Kind), Focus: rest.PlaceView(c.Focus), Epoch: c.Epoch,
		StartedAt: c.StartedAt, EndedAt: c.EndedAt, EndReason: c.EndReason, TwoParty: c.TwoParty}
}

func (h conferenceResource) listConferences(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.Recent
	rest.SearchPaging
	Room         string `query:"room" maxLength:"64" doc:"Only those of this room: its id"`
	RoomName     string `query:"roomName" maxLength:"255" doc:"Only active conferences of rooms with this name or, failing that, a similar name"`
	Ended        bool   `query:"ended" doc:"Include ended conferences"`
	WithoutCalls bool   `query:"withoutCalls" doc:"Leave out phone calls between two parties"`
}) (*rest.Reply[v1.Page[v1.Conference]], error) {
	if in.RoomName != "" && (in.Room != "" || in.Ended) {
		return nil, problem.New(http.StatusUnprocessableEntity,
			"roomName finds only active conferences; omit room and ended, or give the room's id")
	}
	page := in.Page()
	page.Newest, page.WithoutCalls = in.Newest, in.WithoutCalls
	rows, err := backend.Query(ctx, h.database, func(ctx context.Context) ([]store.Conference, error) {
		if in.RoomName != "" {
			return h.store.ConferencesNamed(ctx, scope, in.RoomName, page)
		}
		return h.store.ListConferences(ctx, scope, store.RoomID(in.Room), in.Ended, page)
	})
	q := conference.Query{Scope: scope, Room: store.RoomID(in.Room), Page: page}
	if errors.Is(err, backend.ErrUnavailable) && !in.Ended {
		return h.active.listRunning(ctx, q, in.RoomName), nil
	}
	if err != nil {
		return nil, err
	}
	rows = h.active.withUnrecorded(ctx, rows, q, in.RoomName)
	return rest.PageOf(page, rows, func(c store.Conference) string { return string(c.ID) }, View), nil
}

func (h conferenceResource) getConference(ctx context.Context, in *struct {
	InConference
	At time.Time `query:"at" doc:"An instant. Default: now" example:"2026-03-01T10:15:00Z"`
}) (*rest.Reply[v1.ConferenceState], error) {
	state, err := backend.Query(ctx, h.database, func(ctx context.Context) (v1.ConferenceState, error) {
		return h.recorded(ctx, in.ID(), in.At.UTC())
	})
	if errors.Is(err, backend.ErrUnavailable) && in.At.IsZero() {
		state, err = h.active.runningState(ctx, in.ID())
	} else if in.At.IsZero() && (errors.Is(err, store.ErrNotFound) || err == nil && state.EndedAt.IsZero() && len(state.Participants) == 0) {
		if c, found := h.active.atNodes(ctx, conference.Query{Conference: in.ID()}); found {
			state, err = h.active.StateOf(c)
		}
	}
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.ConferenceState]{Body: state}, nil
}

// recorded is a conference by its history, at an instant or, if that is zero, now.
func (h conferenceResource) recorded(ctx context.Context, id store.ConferenceID, at time.Time) (state v1.ConferenceState, err error) {
	scope := auth.CallerOf(ctx).Scope
	c, err := h.store.Conference(ctx, scope, id)
	if err != nil {
		return state, err
	}
	events, err := h.store.ConferenceEvents(ctx, scope, c.ID, at)
	if err != nil {
		return state, err
	}
	if !at.IsZero() {
		return stateAt(c, events, at)
	}
	state, err = stateAt(c, events, h.now())
	if err == nil && c.EndedAt.IsZero() {
		h.askSpeakers(ctx, c, &state)
	}
	return state, err
}

// speakersTimeout is how long the view of a conference waits for the node that hosts it
// to say who speaks; without that it is complete but for this.
const speakersTimeout = time.Second

func (h conferenceResource) askSpeakers(ctx context.Context, c store.Conference, state *v1.ConferenceState) {
	ctx, cancel := context.WithTimeout(ctx, speakersTimeout)
	defer cancel()
	speakers, err := h.focus(c.Focus).Speakers(ctx, c.ID)
	if err != nil {
		h.logger.Debug("active speaker query failed", "conference", c.ID, "error", err)
	}
	addSpeakers(state, speakers)
}

// addSpeakers adds who speaks now.
func addSpeakers(state *v1.ConferenceState, speakers []conference.Speaker) {
	for _, speaker := range speakers {
		for i := range state.Participants {
			if m := &state.Participants[i]; m.ParticipantID == string(speaker.Participant) {
				m.Talking, m.Level = speaker.Talking, math.Round(speaker.Level*10)/10
			}
		}
	}
}

func (h conferenceResource) listEvents(ctx context.Context, in *struct {
	InConference
	After int64 `query:"after" minimum:"0" doc:"Cursor: the next field of the previous page"`
	Limit int   `query:"limit" minimum:"1" maximum:"1000" doc:"Maximum number of events. Default: all"`
}) (*rest.Reply[v1.Page[v1.ConferenceEvent]], error) {
	scope := auth.CallerOf(ctx).Scope
	if in.After == 0 && in.Limit == 0 {
		rows, err := h.store.ConferenceEvents(ctx, scope, in.ID(), time.Time{})
		return rest.Unpaged(rows, EventView), h.historyError(ctx, in.ID(), err)
	}
	p := store.Page{Limit: cmp.Or(in.Limit, rest.MaxPage)}
	rows, err := h.store.ConferenceEventsAfter(ctx, scope, in.ID(), in.After, p.Limit)
	return rest.PageOf(p, rows, func(e store.ConferenceEvent) string { return strconv.FormatInt(e.Seq, 10) }, EventView),
		h.historyError(ctx, in.ID(), err)
}

// historyError is nil for a conference in progress whose history has not reached the database yet.
func (h conferenceResource) historyError(ctx context.Context, id store.ConferenceID, err error) error {
	if _, found := h.active.unrecorded(ctx, err, conference.Query{Conference: id}); found {
		return nil
	}
	return err
}

func EventView(e store.ConferenceEvent) v1.ConferenceEvent {
	return v1.ConferenceEvent{Seq: e.Seq, At: e.At, Kind: e.Kind, ParticipantID: string(e.ParticipantID), By: e.By, Detail: e.Detail}
}

func (h conferenceResource) controlConference(ctx context.Context, in *struct {
	InConference
	Body v1.ConferenceEdit
}) (*rest.Empty, error) {
	c, err := h.control.Running(ctx, in.ID())
	if err != nil {
		return nil, err
	}
	var commands []conference.Command
	add := func(verb conference.Verb, on *bool) {
		if on != nil {
			commands = append(commands, conference.Command{Verb: verb, On: *on})
		}
	}
	add(conference.Lock, in.Body.Locked)
	add(conference.SetLobby, in.Body.Lobby)
	add(conference.MuteAll, in.Body.AllMuted)
	add(conference.RestrictShare, in.Body.SharingRestricted)
	if on := in.Body.SharingRestricted; on != nil && *on {
		if err := h.control.checkGuestRestrictions(); err != nil {
			return nil, err
		}
	}
	if until := in.Body.ExtendUntil; until != nil {
		if h.control.cluster.Supports(membership.Timetables) != nil { // its error names a node, which is not for customers
			return nil, conference.ErrOldNode
		}
		commands = append(commands, conference.Command{Verb: conference.Extend, Until: until.UTC()})
	}
	if len(commands) == 0 {
		return &rest.Empty{}, nil
	}
	return &rest.Empty{}, h.control.Command(ctx, c.Focus, conference.AllOrNothing(c.ID, commands...))
}

func (h conferenceResource) endConference(ctx context.Context, in *InConference) (*rest.Empty, error) {
	return h.control.Execute(ctx, in.ID(), conference.Command{Verb: conference.End})
}
