package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

type participantResource struct {
	store interface {
		Conferences
		store.Rooms
	}
	database *Database
	media    Media
	active   activeConferences
	control  conferenceControl
}

func registerParticipants(s *server) {
	h := participantResource{
		store: s.Store, database: s.Database, media: s.Media, active: newActiveConferences(s), control: newConferenceControl(s),
	}
	register(s, endpoint{method: http.MethodGet, path: "/conferences/{conference}/participants", id: "list-participants",
		tag:     "Participants",
		summary: "List participants", access: auth.Reader, errors: []int{http.StatusNotFound}, asks: true}, h.listParticipants)
	register(s, endpoint{method: http.MethodGet, path: "/participants/{participant}", id: "get-participant", tag: "Participants",
		summary: "Show a participant", access: auth.Reader, errors: []int{http.StatusNotFound}, asks: true}, h.getParticipant)
	register(s, endpoint{method: http.MethodPatch, path: "/participants/{participant}", id: "control-participant", tag: "Participants",
		summary: "Admit, mute or move a participant, or change its role or language", access: auth.Manager,
		doc: "The changes are made in this order: role, muted, admit, breakoutRoom, broadcasting, language, talksTo. If one is refused, " +
			"none is made.",
		errors: []int{http.StatusNotFound, http.StatusConflict}, asks: true}, h.controlParticipant)
	register(s, endpoint{method: http.MethodDelete, path: "/participants/{participant}", id: "eject-participant", tag: "Participants",
		summary: "Eject a participant", access: auth.Manager, errors: []int{http.StatusNotFound, http.StatusConflict}, asks: true},
		h.ejectParticipant)
}

// InParticipant is a participant in a path.
type InParticipant struct {
	Participant string `path:"participant" maxLength:"64" doc:"Id"`
}

func (in InParticipant) id() store.ParticipantID { return store.ParticipantID(in.Participant) }

func participantView(p store.Participant) v1.Participant {
	return v1.Participant{ID: string(p.ID), ConferenceID: string(p.ConferenceID), RoomID: string(p.RoomID), CustomerID: string(p.CustomerID),
		AccountID: string(p.AccountID), CallID: string(p.CallID), Role: string(p.Role), Owner: p.Owner, Caller: p.Caller, Called: p.Called,
		Ingress: placeView(p.Ingress), Focus: placeView(p.Focus), JoinedAt: p.JoinedAt, LeftAt: p.LeftAt, Cause: string(p.Cause)}
}

// nameAsKnown shows customers the names from the conference's history, where a caller with a withheld number is anonymous. Operators see
// the real identity.
func (h participantResource) nameAsKnown(ctx context.Context, list []store.Participant, in store.ConferenceID) error {
	scope := auth.CallerOf(ctx).Scope
	if scope.CustomerID == "" || len(list) == 0 {
		return nil
	}
	rows, err := h.store.ConferenceEvents(ctx, scope, in, time.Time{})
	if err != nil {
		return err
	}
	events, err := conference.History(rows)
	if err != nil {
		return fmt.Errorf("read the history of conference %s: %w", in, err)
	}
	names := map[store.ParticipantID]string{}
	for _, e := range events {
		if e.Kind == roster.Joined || e.Kind == roster.Returned {
			names[e.Participant] = e.Caller
		}
	}
	for i := range list {
		// A participant who is still joining has no name yet.
		if name, known := names[list[i].ID]; known || list[i].LeftAt.IsZero() {
			list[i].Caller = name
		}
	}
	return nil
}

func (h participantResource) listParticipants(ctx context.Context, in *struct {
	InConference
	Paging
	Left bool `query:"left" doc:"Include participants who have left"`
}) (*reply[v1.Page[v1.Participant]], error) {
	var roomless atomic.Bool // then the store has the calls, and only the nodes know that they are in this conference
	var ended atomic.Bool
	rows, err := queryDatabase(ctx, h.database, func(ctx context.Context) ([]store.Participant, error) {
		scope := auth.CallerOf(ctx).Scope
		c, err := h.store.Conference(ctx, scope, in.id())
		if err != nil {
			return nil, err
		}
		ended.Store(!c.EndedAt.IsZero())
		if c.EndedAt.IsZero() && !in.Left {
			_, err := h.store.Room(ctx, scope, c.RoomID)
			roomless.Store(errors.Is(err, store.ErrNotFound))
		}
		rows, err := h.store.ListParticipants(ctx, scope, c.ID, in.Left, in.page())
		if err != nil {
			return nil, err
		}
		return rows, h.nameAsKnown(ctx, rows, c.ID)
	})
	var source v1.Source
	if errors.Is(err, errUnavailable) && !in.Left {
		source = h.active.fromNodes(nil)
		rows, err = h.active.runningParticipants(ctx, conference.Query{Conference: in.id()})
		rows = in.cut(rows)
	} else if err == nil && roomless.Load() {
		if present, unknown := h.active.runningParticipants(ctx, conference.Query{Conference: in.id()}); unknown == nil {
			rows = in.cut(present)
		}
	} else if err == nil && !ended.Load() || errors.Is(err, store.ErrNotFound) {
		if c, found := h.active.atNodes(ctx, conference.Query{Conference: in.id()}); found {
			rows, err = h.active.withUnrecordedCallers(ctx, rows, c, in.page())
		}
	}
	if err != nil {
		return nil, err
	}
	out := pageOf(in.page(), rows, func(p store.Participant) string { return string(p.ID) }, h.viewWithMedia(ctx, rows))
	out.Body.Source = source
	return out, nil
}

func (h participantResource) getParticipant(ctx context.Context, in *InParticipant) (*reply[v1.Participant], error) {
	list, err := queryDatabase(ctx, h.database, func(ctx context.Context) ([]store.Participant, error) {
		p, err := h.store.Participant(ctx, auth.CallerOf(ctx).Scope, in.id())
		list := []store.Participant{p}
		if err != nil {
			return nil, err
		}
		return list, h.nameAsKnown(ctx, list, p.ConferenceID)
	})
	var source v1.Source
	if errors.Is(err, errUnavailable) {
		source = h.active.fromNodes(nil)
		list, err = h.active.runningParticipants(ctx, conference.Query{Participant: in.id()})
	} else if c, found := h.active.unrecorded(ctx, err, conference.Query{Participant: in.id()}); found {
		list, err = h.active.membersOf(ctx, c, func(id store.ParticipantID) bool { return id == in.id() })
	}
	if err != nil {
		return nil, err
	}
	view := h.viewWithMedia(ctx, list)(list[0])
	view.Source = source
	return &reply[v1.Participant]{view}, nil
}

// present finds a participant that may be commanded.
func (h participantResource) present(ctx context.Context, id store.ParticipantID) (store.Participant, error) {
	p, err := queryDatabase(ctx, h.database, func(ctx context.Context) (store.Participant, error) {
		return h.store.Participant(ctx, auth.CallerOf(ctx).Scope, id)
	})
	// The store does not know the conference of participants who pay only for their call, or nothing.
	if unavailable := errors.Is(err, errUnavailable); unavailable || errors.Is(err, store.ErrNotFound) || err == nil && p.LeftAt.IsZero() &&
		p.Rate.Service != store.ServiceConferencing {
		if found, missing := h.active.findRunning(ctx, conference.Query{Participant: id}); missing == nil || unavailable {
			p, err = store.Participant{ID: id, ConferenceID: found.Row.ID, CustomerID: found.Row.CustomerID, Focus: found.Row.Focus}, missing
		}
	}
	if err == nil {
		setAuditObject(ctx, store.Object{Kind: "participant", ID: string(id)}, p.CustomerID)
	}
	if err == nil && !p.LeftAt.IsZero() {
		return p, problem.New(http.StatusConflict, "the participant left at %s; nothing was changed", p.LeftAt.Format(time.RFC3339))
	}
	return p, err
}

func (h participantResource) controlParticipant(ctx context.Context, in *struct {
	InParticipant
	Body v1.ParticipantEdit
}) (*empty, error) {
	p, err := h.present(ctx, in.id())
	if err != nil {
		return nil, err
	}
	commands, err := participantCommands(p.ID, in.Body)
	if err != nil || len(commands) == 0 {
		return &empty{}, err
	}
	return &empty{}, h.control.command(ctx, p.Focus, conference.AllOrNothing(p.ConferenceID, commands...))
}

// participantCommands returns the commands for a participant's edit, in the documented order.
func participantCommands(id store.ParticipantID, edit v1.ParticipantEdit) (list []conference.Command, err error) {
	add := func(k conference.Command) {
		k.Participant = id
		list = append(list, k)
	}
	if v := edit.Role; v != nil {
		add(conference.Command{Verb: conference.SetRole, Role: store.Role(*v)})
	}
	if v := edit.Muted; v != nil {
		add(conference.Command{Verb: conference.Mute, On: *v})
	}
	if v := edit.Admit; v != nil && *v { // after the role and the mute, so that a guest can be let in silently
		add(conference.Command{Verb: conference.Admit})
	} else if v != nil {
		add(conference.Command{Verb: conference.Deny})
	}
	if v := edit.BreakoutRoom; v != nil {
		add(conference.Command{Verb: conference.MoveTo, Group: roster.Group(*v)})
	}
	if v := edit.Broadcasting; v != nil {
		add(conference.Command{Verb: conference.Broadcast, On: *v})
	}
	if v := edit.Language; v != nil {
		add(conference.Command{Verb: conference.SetLanguage, Language: store.Language(*v), On: edit.Interpreter})
	} else if edit.Interpreter {
		return nil, problem.New(http.StatusUnprocessableEntity, "interpreter: also give the language of its channel")
	}
	if v := edit.TalksTo; v != nil {
		add(conference.Command{Verb: conference.Whisper, To: store.ParticipantID(*v), On: edit.Private})
	}
	return list, nil
}

func (h participantResource) ejectParticipant(ctx context.Context, in *InParticipant) (*empty, error) {
	p, err := h.present(ctx, in.id())
	if err != nil {
		return nil, err
	}
	return &empty{}, h.control.command(ctx, p.Focus, conference.Command{Verb: conference.Eject, Conference: p.ConferenceID, Participant: p.ID})
}
