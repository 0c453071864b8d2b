package office

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/presence"
	"github.com/conclave-voice/conclave/store"
)

// agents has the handlers of a group's present state. They read the replica and the node's memory, so they work without the database.
type agents struct {
	now      func() time.Time
	state    *groups.State
	presence backend.Presence
	replica  backend.Copy
	realm    string
}

func registerAgents(s *rest.Server) {
	h := agents{now: s.Now, state: s.Groups, presence: s.Presence, replica: s.Copy, realm: s.Realm}
	errs := []int{http.StatusNotFound, http.StatusConflict}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/groups/{group}/status", ID: "get-group-status", Tag: "Office",
		Summary: "Show a group's members and waiting callers, or whether it is open", Access: auth.Reader, Asks: true, Errors: errs}, h.status)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/groups/{group}/agents/{username}", ID: "put-agent-login", Tag: "Office",
		Summary: "Log a member of a queue in or out", Access: auth.Manager, Asks: true, Errors: errs}, h.putLogin)
}

// member returns store.ErrNotFound for a user who is not in the group, or no longer the customer's.
func (h agents) member(ctx context.Context, g store.Group, name string) (store.SIPUser, error) {
	name, err := lookup.UsernameFor(ctx, h.replica, h.realm, g.CustomerID, name)
	if err != nil {
		return store.SIPUser{}, err
	}
	u, customer, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, name)
	if err == nil && (customer != g.CustomerID || !slices.Contains(g.Members, name)) {
		err = store.ErrNotFound
	}
	return u, err
}

func (h agents) view(g store.Group, u store.SIPUser) v1.GroupMember {
	return v1.GroupMember{
		Username: u.Username, Name: u.Name, Extension: u.Extension, LoggedIn: h.state.LoggedIn(g, u), Status: string(h.state.Status(g, u)),
		Offline: h.presence.Of(g.CustomerID, u).Status == presence.Offline,
	}
}

func (h agents) status(ctx context.Context, in *InGroup) (*rest.Reply[v1.GroupStatus], error) {
	g, err := in.find(ctx, h.replica)
	if err != nil {
		return nil, err
	}
	v := v1.GroupStatus{Members: []v1.GroupMember{}, Waiting: []v1.WaitingCaller{}, Hours: hoursStatus(h.state, g)}
	if g.Hours != nil {
		v.Holidays = holidayDates(g.Hours.Holidays, g.Hours.Local(h.now()))
	}
	for _, name := range g.Members {
		if u, err := h.member(ctx, g, name); err == nil {
			v.Members = append(v.Members, h.view(g, u))
		} else if !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
	}
	for _, d := range h.state.Waiting(g) {
		v.Waiting = append(v.Waiting, v1.WaitingCaller{
			CallID: string(d.Call), Number: d.Remote, Name: d.RemoteName, Since: d.Since, Ringing: d.Offered,
			Callback: queueing.PlaceOf(d).Part == queueing.Absent,
		})
	}
	return &rest.Reply[v1.GroupStatus]{Body: v}, nil
}

func (h agents) putLogin(ctx context.Context, in *struct {
	InGroup
	lookup.InUser
	Body v1.AgentLogin
}) (*rest.Reply[v1.GroupMember], error) {
	g, err := in.find(ctx, h.replica)
	if err != nil {
		return nil, err
	}
	if g.Kind == store.GroupRing {
		return nil, problem.New(http.StatusConflict, "%s is a ring group, whose members need no login; make it a queue first", g.Name)
	}
	u, err := h.member(ctx, g, in.Username)
	if errors.Is(err, store.ErrNotFound) {
		return nil, problem.New(http.StatusNotFound, "%s is not a member of %s; add it to the members first", in.Username, g.Name)
	} else if err != nil {
		return nil, err
	}
	before := h.state.LoggedIn(g, u)
	if err := h.state.SetLoggedIn(g, u, in.Body.LoggedIn); err != nil {
		return nil, err
	}
	field := "loggedIn." + u.Username
	rest.ChangedOutsideStore(ctx, map[string]bool{field: before}, map[string]bool{field: in.Body.LoggedIn})
	return &rest.Reply[v1.GroupMember]{Body: h.view(g, u)}, nil
}
