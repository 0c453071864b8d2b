package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// Status says whether a member can take a call of its group. Its values appear in the API.
type Status string

const (
	LoggedOut    Status = "logged-out"
	DoNotDisturb Status = "do-not-disturb"
	Busy         Status = "busy" // in a call, or its phone rings
	WrapUp       Status = "wrap-up"
	Idle         Status = "idle"
)

// State is a node's view of all groups. Any goroutine may use it.
type State struct {
	Night NightKeys

	logins   officestate.Table[bool] // by user and queue
	settings *usersettings.Forwarding
	board    *activity.Board
	clock    clockwork.Clock
	calls    *lastCalls
}

// New returns the view, and begins to follow the board.
func New(state *officestate.State, board *activity.Board, clock clockwork.Clock) *State {
	return &State{
		logins: officestate.NewTable[bool](state, "queue-login", officestate.Durable), settings: usersettings.NewForwarding(state), board: board,
		clock: clock, calls: newLastCalls(board, clock), Night: NewNightKeys(state),
	}
}

func loginKey(g store.Group, user store.SIPUser) officestate.Key {
	return officestate.UserKey(g.CustomerID, user, string(g.ID))
}

// LoggedIn reports whether a member takes a group's calls. The members of a ring group always do.
func (s *State) LoggedIn(g store.Group, user store.SIPUser) bool {
	in, _ := s.logins.Get(loginKey(g, user))
	return in || g.Kind == store.GroupRing
}

// SetLoggedIn logs an agent in or out. A logout is written too, so that it wins over an earlier login at a site that is cut off.
func (s *State) SetLoggedIn(queue store.Group, user store.SIPUser, in bool) error {
	return s.logins.Put(loginKey(queue, user), in, time.Time{})
}

// KeepLogins deletes a group's logins, except those of some users.
func (s *State) KeepLogins(g store.Group, users []store.SIPUser) error {
	for _, login := range s.logins.List(g.CustomerID, "") {
		if login.ID != string(g.ID) || slices.ContainsFunc(users, func(u store.SIPUser) bool { return u.Key() == login.Owner }) {
			continue
		}
		if err := s.logins.Delete(login.Key); err != nil {
			return err
		}
	}
	return nil
}

// Status returns that of a member.
func (s *State) Status(g store.Group, user store.SIPUser) Status {
	party := partyOf(g, user)
	switch {
	case !s.LoggedIn(g, user):
		return LoggedOut
	case s.settings.DoNotDisturb(g.CustomerID, user):
		return DoNotDisturb
	case len(s.board.Of(party)) > 0:
		return Busy
	case g.WrapUp > 0 && s.clock.Since(s.calls.ended(party)) < g.WrapUp:
		return WrapUp
	}
	return Idle
}

// Describe implements outbound.Groups.
func (s *State) Describe(g store.Group, user store.SIPUser) string {
	return fmt.Sprintf("%s (%s)", user.Username, s.Status(g, user))
}

// Sort puts members, which are in the group's order, into the order of its strategy.
func (s *State) Sort(g store.Group, members []store.SIPUser) {
	if g.Strategy != store.RingLongestIdle {
		return
	}
	idleSince := map[string]time.Time{}
	for _, u := range members {
		idleSince[u.Username] = s.calls.ended(partyOf(g, u))
		if len(s.board.Of(partyOf(g, u))) > 0 {
			idleSince[u.Username] = s.clock.Now()
		}
	}
	slices.SortStableFunc(members, func(a, b store.SIPUser) int { return idleSince[a.Username].Compare(idleSince[b.Username]) })
}

// Period implements outbound.Groups.
func (s *State) Period(g store.Group) store.OpeningPeriod {
	return g.Hours.At(s.clock.Now(), s.Night.On(g.CustomerID, g.ID))
}

// Waiting returns the callers of a queue, the oldest first.
func (s *State) Waiting(queue store.Group) []activity.Dialog {
	return s.board.Of(activity.Party{Customer: queue.CustomerID, Name: activity.Queue(queue.ID)})
}

func partyOf(g store.Group, user store.SIPUser) activity.Party {
	return activity.Party{Customer: g.CustomerID, Name: user.Username}
}
