package traces

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/conferences"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type callResource struct {
	store       backend.Store
	realm       string
	switchboard backend.Switchboard
	country     telephone.Country
}

// Register adds the package's operations.
func Register(s *rest.Server) {
	h := callResource{store: s.Store, realm: s.Realm, switchboard: s.Switchboard, country: s.Country}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/calls", ID: "list-calls", Tag: "Calls",
		Summary: "List and search calls",
		Doc: "A customer sees the calls that joined its rooms. A search may return a short or empty page that has a next cursor; " +
			"the search continues there.",
		Access: auth.Reader}, h.listCalls)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/calls/{call}", ID: "get-call", Tag: "Calls",
		Summary: "Show a call and its trace",
		Doc:     "The top level describes one leg. `story` has the whole call: a verdict, all legs with their audio and charges, and one ladder.",
		Access:  auth.Reader, Errors: []int{http.StatusNotFound}}, h.getCall)
}

func CallView(c store.Call) v1.Call {
	return v1.Call{ID: string(c.ID), SIPCallID: c.SIPCallID, CustomerID: string(c.CustomerID), Direction: c.Direction, From: c.From,
		To: c.To, Source: c.Source, Transport: c.Transport, Node: rest.PlaceView(c.Node), StartedAt: c.StartedAt, AnsweredAt: c.AnsweredAt,
		EndedAt: c.EndedAt, SIPStatus: c.SIPStatus, Cause: string(c.Cause), Q850: int(c.Q850), RootID: string(c.RootID())}
}

func (h callResource) listCalls(ctx context.Context, in *struct {
	rest.Window
	rest.Tenant
	rest.Recent
	rest.Paging
	Search    string `query:"search" maxLength:"1024" doc:"A SIP user's name, a number, or the id or the SIP Call-ID of a leg" example:"alice"`
	SIPCallID string `query:"sipCallId" maxLength:"1024" doc:"Only legs with this SIP Call-ID, even if it looks like a number"`
	User      string `query:"user" maxLength:"255" doc:"Only calls from or to this SIP user, also the refused ones"`
	Number    string `query:"number" maxLength:"255" doc:"Only calls from or to this number, in any notation, or a part of it such as the last digits. Also matches SIP usernames" example:"+49 89 123456"`
	Room      string `query:"room" maxLength:"255" doc:"Only calls that joined this room: name or id"`
	Outcome   string `query:"outcome" maxLength:"64" doc:"Only calls with this outcome: a cause such as busy, a SIP status such as 486 or 5xx, failed for any abnormal end, or in-progress" example:"failed"`
}) (*rest.Reply[v1.Page[v1.Call]], error) {
	if err := in.Check(); err != nil {
		return nil, err
	}
	scope, err := in.Scope(auth.CallerOf(ctx))
	if err != nil {
		return nil, err
	}
	page := in.Page()
	page.Newest = in.Newest
	f, err := outcomeOf(in.Outcome)
	if err != nil {
		return nil, err
	}
	reader := auth.CallerOf(ctx).Scope
	f.From, f.To, f.ByOperator = in.From, in.To, reader.CustomerID == ""
	f.Key = strings.TrimSpace(in.SIPCallID)
	if strings.TrimSpace(in.Number) != "" {
		f.Number = h.country.Sought(in.Number)
	}
	if f.Room, err = h.roomNamed(ctx, scope, in.Room); err != nil {
		return nil, err
	}
	if err := cmp.Or(h.selectUser(ctx, &f, in.User), h.selectAny(ctx, scope, &f, in.Search)); err != nil {
		return nil, err
	}
	rows, next, err := h.store.SearchCalls(ctx, scope, f, page)
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(page, rows, func(store.Call) string { return next },
		func(c store.Call) v1.Call { return CallView(ShownCall(reader, c)) })
	out.Body.Next = next
	return out, nil
}

// roomNamed resolves an id or a name to exactly one room. An empty name selects none.
func (h callResource) roomNamed(ctx context.Context, scope store.Scope, name string) (store.RoomID, error) {
	if name == "" || uuid.Validate(name) == nil {
		return store.RoomID(name), nil
	}
	rooms, err := h.store.RoomsNamed(ctx, scope, name, store.Page{Limit: 2})
	switch {
	case err != nil:
		return "", err
	case len(rooms) == 0:
		return "", problem.New(http.StatusUnprocessableEntity, "room %q not found", name)
	case len(rooms) > 1:
		return "", problem.New(http.StatusUnprocessableEntity, "room: several are named %q; give an id, such as %s", name, rooms[0].ID)
	}
	return rooms[0].ID, nil
}

func (h callResource) getCall(ctx context.Context, in *struct {
	Call string `path:"call" maxLength:"64" doc:"Id"`
}) (*rest.Reply[v1.CallTrace], error) {
	legs, cut, err := h.store.Legs(ctx, auth.CallerOf(ctx).Scope, store.CallID(in.Call))
	if errors.Is(err, store.ErrNotFound) {
		if trace, found := h.unrecordedCall(ctx, store.CallID(in.Call)); found {
			return &rest.Reply[v1.CallTrace]{Body: trace}, nil
		}
	}
	if err != nil {
		return nil, err
	}
	story, err := h.story(ctx, legs, cut)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(legs, func(l store.TracedLeg) bool { return l.ID == store.CallID(in.Call) })
	trace := v1.CallTrace{Call: story.Legs[i].Call, Steps: story.Legs[i].Steps, Story: &story}
	trace.Ladder = legLadder(auth.CallerOf(ctx).Scope, legs[i])
	return &rest.Reply[v1.CallTrace]{Body: trace}, nil
}

// unrecordedCall is the trace, without steps, of a call that only its node knows.
func (h callResource) unrecordedCall(ctx context.Context, id store.CallID) (v1.CallTrace, bool) {
	ctx, cancel := context.WithTimeout(ctx, conferences.UnrecordedTimeout)
	defer cancel()
	c, err := h.switchboard.Board().Find(ctx, callinfo.Filter{Scope: auth.CallerOf(ctx).Scope, Call: id})
	if auth.CallerOf(ctx).Scope.CustomerID != "" { // only the record says whether it is a carrier's
		c.SIPCallID = unlessRevealing(c.SIPCallID)
	}
	call := store.Call{ID: c.ID, Root: c.Root, SIPCallID: c.SIPCallID, CustomerID: c.Customer, Direction: c.Direction, From: c.From, To: c.To,
		Node: c.Node, StartedAt: c.StartedAt, AnsweredAt: c.AnsweredAt}
	return v1.CallTrace{Call: CallView(call), Steps: []v1.CallStep{}}, err == nil
}
