package conferences

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

type participantResource struct {
	store interface {
		backend.Conferences
		store.Rooms
	}
	database *backend.Database
	media    backend.Media
	active   Active
	control  Control
}

func registerParticipants(s *rest.Server) {
	h := participantResource{
		store: s.Store, database: s.Database, media: s.Media, active: NewActive(s), control: NewControl(s),
	}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/conferences/{conference}/participants", ID: "list-participants",
		Tag:     "Participants",
		Summary: "List participants", Access: auth.Reader, Errors: []int{http.StatusNotFound}, Asks: true}, h.listParticipants)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/participants/{participant}", ID: "get-participant", Tag: "Participants",
		Summary: "Show a participant", Access: auth.Reader, Errors: []int{http.StatusNotFound}, Asks: true}, h.getParticipant)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/participants/{participant}", ID: "control-participant",
		Tag:     "Participants",
		Summary: "Admit, mute or move a participant, or change its role or language", Access: auth.Manager,
		Doc: "The changes are made in this order: role, muted, admit, breakoutRoom, broadcasting, language, talksTo. If one is refused, " +
			"none is made.",
		Errors: []int{http.StatusNotFound, http.StatusConflict}, Asks: true}, h.controlParticipant)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/participants/{participant}", ID: "eject-participant",
		Tag:     "Participants",
		Summary: "Eject a participant", Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}, Asks: true},
		h.ejectParticipant)
}

// InParticipant is a participant in a path.
type InParticipant struct {
	Participant string `path:"participant" maxLength:"64" doc:"Id"`
}

func (in InParticipant) ID() store.ParticipantID { return store.ParticipantID(in.Participant) }

func participantView(p store.Participant) v1.Participant {
	return v1.Participant{ID: string(p.ID), ConferenceID: string(p.ConferenceID), RoomID: string(p.RoomID), CustomerID: string(p.CustomerID),
		AccountID: string(p.AccountID), CallID: string(p.CallID), Role: string(p.Role), Owner: p.Owner, Caller: p.Caller, Called: p.Called,
		Ingress: rest.PlaceView(p.Ingress), Focus: rest.PlaceView(p.Focus), JoinedAt: p.JoinedAt, LeftAt: p.LeftAt, Cause: string(p.Cause)}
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
	rest.Paging
	Left bool `query:"left" doc:"Include participants who have left"`
}) (*rest.Reply[v1.Page[v1.Participant]], error) {
	var roomless atomic.Bool // then the store has the calls, and only the nodes know that they are in this conference
	var ended atomic.Bool
	rows, err := backend.Query(ctx, h.database, func(ctx context.Context) ([]store.Participant, error) {
		scope := auth.CallerOf(ctx).Scope
		c, err := h.store.Conference(ctx, scope, in.ID())
		if err != nil {
			return nil, err
		}
		ended.Store(!c.EndedAt.IsZero())
		if c.EndedAt.IsZero() && !in.Left {
			_, err := h.store.Room(ctx, scope, c.RoomID)
			roomless.Store(errors.Is(err, store.ErrNotFound))
		}
		rows, err := h.store.ListParticipants(ctx, scope, c.ID, in.Left, in.Page())
		if err != nil {
			return nil, err
		}
		return rows, h.nameAsKnown(ctx, rows, c.ID)
	})
	var source v1.Source
	if errors.Is(err, backend.ErrUnavailable) && !in.Left {
		source = h.active.FromNodes(nil)
		rows, err = h.active.runningParticipants(ctx, conference.Query{Conference: in.ID()})
		rows = in.Cut(rows)
	} else if err == nil && roomless.Load() {
		if present, unknown := h.active.runningParticipants(ctx, conference.Query{Conference: in.ID()}); unknown == nil {
			rows = in.Cut(present)
		}
	} else if err == nil && !ended.Load() || errors.Is(err, store.ErrNotFound) {
		if c, found := h.active.atNodes(ctx, conference.Query{Conference: in.ID()}); found {
			rows, err = h.active.withUnrecordedCallers(ctx, rows, c, in.Page())
		}
	}
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(in.Page(), rows, func(p store.Participant) string { return string(p.ID) }, h.viewWithMedia(ctx, rows))
	out.Body.Source = source
	return out, nil
}

func (h participantResource) getParticipant(ctx context.Context, in *InParticipant) (*rest.Reply[v1.Participant], error) {
	list, err := backend.Query(ctx, h.database, func(ctx context.Context) ([]store.Participant, error) {
		p, err := h.store.Participant(ctx, auth.CallerOf(ctx).Scope, in.ID())
		list := []store.Participant{p}
		if err != nil {
			return nil, err
		}
		return list, h.nameAsKnown(ctx, list, p.ConferenceID)
	})
	var source v1.Source
	if errors.Is(err, backend.ErrUnavailable) {
		source = h.active.FromNodes(nil)
		list, err = h.active.runningParticipants(ctx, conference.Query{Participant: in.ID()})
	} else if c, found := h.active.unrecorded(ctx, err, conference.Query{Participant: in.ID()}); found {
		list, err = h.active.membersOf(ctx, c, func(id store.ParticipantID) bool { return id == in.ID() })
	}
	if err != nil {
		return nil, err
	}
	view := h.viewWithMedia(ctx, list)(list[0])
	view.Source = source
	return &rest.Reply[v1.Participant]{Body: view}, nil
}

// present finds a participant that may be commanded.
func (h participantResource) present(ctx context.Context, id store.ParticipantID) (store.Participant, error) {
	p, err := backend.Query(ctx, h.database, func(ctx context.Context) (store.Participant, error) {
		return h.store.Participant(ctx, auth.CallerOf(ctx).Scope, id)
	})
	// The store does not know the conference of participants who pay only for their call, or nothing.
	if unavailable := errors.Is(err, backend.ErrUnavailable); unavailable || errors.Is(err, store.ErrNotFound) || err == nil &&
		p.LeftAt.IsZero() &&
		p.Rate.Service != store.ServiceConferencing {
		if found, missing := h.active.findRunning(ctx, conference.Query{Participant: id}); missing == nil || unavailable {
			p, err = store.Participant{ID: id, ConferenceID: found.Row.ID, CustomerID: found.Row.CustomerID, Focus: found.Row.Focus}, missing
		}
	}
	if err == nil {
		rest.SetAuditObject(ctx, store.Object{Kind: "participant", ID: string(id)}, p.CustomerID)
	}
	if err == nil && !p.LeftAt.IsZero() {
		return p, problem.New(http.StatusConflict, "the participant left at %s; nothing was changed", p.LeftAt.Format(time.RFC3339))
	}
	return p, err
}

func (h participantResource) controlParticipant(ctx context.Context, in *struct {
	InParticipant
	Body v1.ParticipantEdit
}) (*rest.Empty, error) {
	p, err := h.present(ctx, in.ID())
	if err != nil {
		return nil, err
	}
	commands, err := participantCommands(p.ID, in.Body)
	if err != nil || len(commands) == 0 {
		return &rest.Empty{}, err
	}
	return &rest.Empty{}, h.control.Command(ctx, p.Focus, conference.AllOrNothing(p.ConferenceID, commands...))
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

func (h participantResource) ejectParticipant(ctx context.Context, in *struct {
	InParticipant
	Ban bool `query:"ban" doc:"Also refuse its browser, personal link, SIP user or caller ID until the room's conference ends"`
}) (*rest.Empty, error) {
	p, err := h.present(ctx, in.ID())
	if err == nil && in.Ban {
		err = h.control.checkGuestRestrictions()
	}
	if err != nil {
		return nil, err
	}
	return &rest.Empty{}, h.control.Command(ctx, p.Focus,
		conference.Command{Verb: conference.Eject, Conference: p.ConferenceID, Participant: p.ID, On: in.Ban})
}
