package conferences

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// While the database does not answer, the nodes tell of the conferences in progress.

// Active queries the nodes for the conferences that they host.
type Active struct {
	nodes backend.Nodes
	now   func() time.Time
}

func NewActive(s *rest.Server) Active {
	return Active{nodes: ownersNodes{s.Nodes, s.Copy, s.Place}, now: s.Now}
}

// FromNodes marks a response as coming from the nodes instead of the database, and lists the nodes that did not answer.
func (h Active) FromNodes(silent []peers.Silence) v1.Source {
	told := &v1.FromNodes{AsOf: h.now()}
	for _, n := range silent {
		told.Silent = append(told.Silent, v1.SilentNode{Place: rest.PlaceView(n.Node), Problem: n.Why})
	}
	slices.SortFunc(told.Silent, func(a, b v1.SilentNode) int { return cmp.Or(cmp.Compare(a.Site, b.Site), cmp.Compare(a.Node, b.Node)) })
	return v1.Source{FromNodes: told}
}

// listRunning lists conferences in progress, those of rooms with a name if it is not empty.
func (h Active) listRunning(ctx context.Context, q conference.Query, room string) *rest.Reply[v1.Page[v1.Conference]] {
	list, silent := h.runningPage(ctx, q, room)
	out := rest.PageOf(q.Page, list, func(c conference.Running) string { return string(c.Row.ID) },
		func(c conference.Running) v1.Conference { return View(c.Row) })
	out.Body.Source = h.FromNodes(silent)
	return out
}

func (h Active) runningPage(ctx context.Context, q conference.Query, room string) ([]conference.Running, []peers.Silence) {
	page := q.Page
	if room != "" || page.Newest || page.WithoutCalls || page.Search.Text != "" {
		q.Page = store.Page{} // nodes know none of these
	}
	list, silent := h.nodes.Running(ctx, q)
	if q.Page != page {
		if page.Newest {
			slices.Reverse(list)
		}
		list = slices.DeleteFunc(list, func(c conference.Running) bool {
			id := string(c.Row.ID)
			known := page.After != "" && (page.Newest && id >= page.After || !page.Newest && id <= page.After)
			return known || page.WithoutCalls && c.Row.TwoParty ||
				room != "" && !store.SameName(c.Row.RoomName, room) || !page.Search.Matches(c.Row.RoomName)
		})
		list = list[:min(len(list), page.Limit)]
	}
	return list, silent
}

// findRunning finds the one conference that is asked about. That there is none cannot be said without the database:
// it may have ended.
func (h Active) findRunning(ctx context.Context, q conference.Query) (conference.Running, error) {
	q.Scope = auth.CallerOf(ctx).Scope
	list, silent := h.nodes.Running(ctx, q)
	if len(list) > 0 {
		return list[0], nil
	}
	which := "the participant is not in an active conference"
	if q.Conference != "" {
		which = "the conference is not active"
	}
	if len(silent) > 0 {
		var nodes []string
		for _, n := range h.FromNodes(silent).FromNodes.Silent {
			nodes = append(nodes, fmt.Sprintf("%s of site %s (%s)", n.Node, n.Site, n.Problem))
		}
		which += ", or is on a node that is unreachable too: " + strings.Join(nodes, ", ")
	}
	return conference.Running{}, problem.New(http.StatusServiceUnavailable, "%s, and %s", backend.ErrUnavailable, which)
}

func (h Active) runningState(ctx context.Context, id store.ConferenceID) (v1.ConferenceState, error) {
	c, err := h.findRunning(ctx, conference.Query{Conference: id})
	if err != nil {
		return v1.ConferenceState{}, err
	}
	state, err := h.StateOf(c)
	state.Source = h.FromNodes(nil)
	return state, err
}

// StateOf computes a running conference's current state from its events, and adds the active speakers.
func (h Active) StateOf(c conference.Running) (v1.ConferenceState, error) {
	state, err := stateAt(c.Row, c.Events, h.now())
	addSpeakers(&state, c.Speakers)
	return state, err
}

// runningParticipants are those of the one conference that is asked about, by id.
func (h Active) runningParticipants(ctx context.Context, q conference.Query) ([]store.Participant, error) {
	c, err := h.findRunning(ctx, q)
	if err != nil {
		return nil, err
	}
	return h.membersOf(ctx, c, func(id store.ParticipantID) bool { return q.Participant == "" || q.Participant == id })
}

// membersOf returns the wanted participants of a conference in progress, by id.
func (h Active) membersOf(ctx context.Context, c conference.Running, wanted func(store.ParticipantID) bool) ([]store.Participant, error) {
	events, err := conference.History(c.Events)
	if err != nil {
		return nil, fmt.Errorf("decode the node's state of conference %s: %w", c.Row.ID, err)
	}
	var list []store.Participant
	var ids []store.ParticipantID
	for _, m := range roster.Replay(events).Members() {
		if wanted(m.ID) {
			list = append(list, store.Participant{ID: m.ID, ConferenceID: c.Row.ID, RoomID: c.Row.RoomID, CustomerID: c.Row.CustomerID,
				AccountID: c.Row.AccountID, Role: m.Role, Owner: m.Owner, Caller: m.Caller, Focus: c.Row.Focus, JoinedAt: m.FirstJoinedAt()})
			ids = append(ids, m.ID)
		}
	}
	if len(list) == 0 {
		return nil, nil
	}
	known := h.nodes.Origins(ctx, ids)
	for i := range list {
		p := &list[i]
		o, told := known[p.ID]
		if !told {
			continue
		}
		p.CallID, p.Called, p.Ingress, p.JoinedAt = o.Call, o.Called, o.Ingress, o.JoinedAt
		if auth.CallerOf(ctx).Scope.CustomerID == "" { // see nameAsKnown
			p.Caller = o.Caller
		}
	}
	slices.SortFunc(list, func(a, b store.Participant) int { return cmp.Compare(a.ID, b.ID) })
	return list, nil
}

// ownersNodes answers queries in an owner's scope too. A focus does not know who owns its rooms.
type ownersNodes struct {
	backend.Nodes
	replica backend.Copy
	place   store.Place
}

func (n ownersNodes) Running(ctx context.Context, q conference.Query) ([]conference.Running, []peers.Silence) {
	if q.Scope.Owner() == "" {
		return n.Nodes.Running(ctx, q)
	}
	owned, err := n.replica.ListRooms(ctx, q.Scope, store.Page{Limit: rest.MaxPage})
	if err != nil {
		return nil, []peers.Silence{{Node: n.place, Why: "cannot read your rooms"}}
	}
	wide := q
	wide.Scope.AccountID, wide.Page.Limit = "", 0
	list, silent := n.Nodes.Running(ctx, wide)
	return q.Cut(slices.DeleteFunc(list, func(c conference.Running) bool {
		return !slices.ContainsFunc(owned, func(r store.Room) bool { return r.ID == c.Row.RoomID })
	})), silent
}
