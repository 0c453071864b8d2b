package api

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
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

type conferenceResource struct {
	store    Conferences
	database *Database
	focus    func(node store.Place) Focus
	now      func() time.Time
	logger   hclog.Logger
	active   activeConferences
	control  conferenceControl
}

func registerConferences(s *server) {
	h := conferenceResource{
		store: s.Store, database: s.Database, focus: s.Focus, now: s.now, logger: s.Logger, active: newActiveConferences(s),
		control: newConferenceControl(s),
	}
	register(s, endpoint{method: http.MethodGet, path: "/conferences", id: "list-conferences", tag: "Conferences",
		summary: "List conferences", access: auth.Reader, asks: true}, withScope(h.listConferences))
	register(s, endpoint{method: http.MethodGet, path: "/conferences/{conference}", id: "get-conference", tag: "Conferences",
		summary: "Show a conference, now or at a past instant",
		doc:     "Shows the participants, their roles, and who could hear whom.",
		access:  auth.Reader, errors: []int{http.StatusNotFound}, asks: true}, h.getConference)
	register(s, endpoint{method: http.MethodGet, path: "/conferences/{conference}/events", id: "list-conference-events", tag: "Conferences",
		summary: "List a conference's events", access: auth.Reader, errors: []int{http.StatusNotFound}}, h.listEvents)
	register(s, endpoint{method: http.MethodPatch, path: "/conferences/{conference}", id: "control-conference", tag: "Conferences",
		summary: "Lock a conference, mute all participants, or switch the lobby",
		access:  auth.Manager, errors: []int{http.StatusNotFound, http.StatusConflict}, asks: true}, h.controlConference)
	register(s, endpoint{method: http.MethodPost, path: "/conferences/{conference}/end", id: "end-conference", tag: "Conferences",
		summary: "End a conference", access: auth.Manager, status: http.StatusNoContent,
		errors: []int{http.StatusNotFound, http.StatusConflict}, asks: true}, h.endConference)
}

// InConference is a conference in a path.
type InConference struct {
	Conference string `path:"conference" maxLength:"64" doc:"Id"`
}

func (in InConference) id() store.ConferenceID { return store.ConferenceID(in.Conference) }

func placeView(p store.Place) v1.Place { return v1.Place{Site: p.Site, Node: p.Node} }

func conferenceView(c store.Conference) v1.Conference {
	return v1.Conference{ID: string(c.ID), RoomID: string(c.RoomID), RoomName: c.RoomName, CustomerID: string(c.CustomerID),
		AccountID: string(c.AccountID), Kind: string(c.Kind), Focus: placeView(c.Focus), Epoch: c.Epoch,
		StartedAt: c.StartedAt, EndedAt: c.EndedAt, EndReason: c.EndReason}
}

func (h conferenceResource) listConferences(ctx context.Context, scope store.Scope, in *struct {
	Tenant
	Recent
	SearchPaging
	Room     string `query:"room" maxLength:"64" doc:"Only those of this room: its id"`
	RoomName string `query:"roomName" maxLength:"255" doc:"Only active conferences of rooms with this name or, failing that, a similar name"`
	Ended    bool   `query:"ended" doc:"Include ended conferences"`
}) (*reply[v1.Page[v1.Conference]], error) {
	if in.RoomName != "" && (in.Room != "" || in.Ended) {
		return nil, problem.New(http.StatusUnprocessableEntity,
			"roomName finds only active conferences; omit room and ended, or give the room's id")
	}
	page := in.page()
	page.Newest = in.Newest
	rows, err := queryDatabase(ctx, h.database, func(ctx context.Context) ([]store.Conference, error) {
		if in.RoomName != "" {
			return h.store.ConferencesNamed(ctx, scope, in.RoomName, page)
		}
		return h.store.ListConferences(ctx, scope, store.RoomID(in.Room), in.Ended, page)
	})
	q := conference.Query{Scope: scope, Room: store.RoomID(in.Room), Page: page}
	if errors.Is(err, errUnavailable) && !in.Ended {
		return h.active.listRunning(ctx, q, in.RoomName), nil
	}
	if err != nil {
		return nil, err
	}
	rows = h.active.withUnrecorded(ctx, rows, q, in.RoomName)
	return pageOf(page, rows, func(c store.Conference) string { return string(c.ID) }, conferenceView), nil
}

func (h conferenceResource) getConference(ctx context.Context, in *struct {
	InConference
	At time.Time `query:"at" doc:"An instant. Default: now" example:"2026-03-01T10:15:00Z"`
}) (*reply[v1.ConferenceState], error) {
	state, err := queryDatabase(ctx, h.database, func(ctx context.Context) (v1.ConferenceState, error) {
		return h.recorded(ctx, in.id(), in.At.UTC())
	})
	if errors.Is(err, errUnavailable) && in.At.IsZero() {
		state, err = h.active.runningState(ctx, in.id())
	} else if in.At.IsZero() && (errors.Is(err, store.ErrNotFound) || err == nil && state.EndedAt.IsZero() && len(state.Participants) == 0) {
		if c, found := h.active.atNodes(ctx, conference.Query{Conference: in.id()}); found {
			state, err = h.active.stateOf(c)
		}
	}
	if err != nil {
		return nil, err
	}
	return &reply[v1.ConferenceState]{state}, nil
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
}) (*reply[v1.Page[v1.ConferenceEvent]], error) {
	scope := auth.CallerOf(ctx).Scope
	if in.After == 0 && in.Limit == 0 {
		rows, err := h.store.ConferenceEvents(ctx, scope, in.id(), time.Time{})
		return whole(rows, eventView), h.historyError(ctx, in.id(), err)
	}
	p := store.Page{Limit: cmp.Or(in.Limit, maxPage)}
	rows, err := h.store.ConferenceEventsAfter(ctx, scope, in.id(), in.After, p.Limit)
	return pageOf(p, rows, func(e store.ConferenceEvent) string { return strconv.FormatInt(e.Seq, 10) }, eventView), h.historyError(ctx,
		in.id(), err)
}

// historyError is nil for a conference in progress whose history has not reached the database yet.
func (h conferenceResource) historyError(ctx context.Context, id store.ConferenceID, err error) error {
	if _, found := h.active.unrecorded(ctx, err, conference.Query{Conference: id}); found {
		return nil
	}
	return err
}

func eventView(e store.ConferenceEvent) v1.ConferenceEvent {
	return v1.ConferenceEvent{Seq: e.Seq, At: e.At, Kind: e.Kind, ParticipantID: string(e.ParticipantID), By: e.By, Detail: e.Detail}
}

func (h conferenceResource) controlConference(ctx context.Context, in *struct {
	InConference
	Body v1.ConferenceEdit
}) (*empty, error) {
	c, err := h.control.running(ctx, in.id())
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
	if len(commands) == 0 {
		return &empty{}, nil
	}
	return &empty{}, h.control.command(ctx, c.Focus, conference.AllOrNothing(c.ID, commands...))
}

func (h conferenceResource) endConference(ctx context.Context, in *InConference) (*empty, error) {
	return h.control.execute(ctx, in.id(), conference.Command{Verb: conference.End})
}
