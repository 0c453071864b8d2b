package sipusers

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
)

const (
	historyPeriod = 30 * 24 * time.Hour
	historyCalls  = 100
	// historyLegs is how many call records are read for them: each ringing phone has one.
	historyLegs = 1000
	// forkSpread is the time within which the legs to the phones of one user start.
	forkSpread = 2 * time.Second
)

// userCalls has the handler of a SIP user's call history.
type userCalls struct {
	store   backend.Store
	replica backend.Copy
	realm   string
	now     func() time.Time
}

func registerUserCalls(s *rest.Server) {
	h := userCalls{store: s.Store, replica: s.Copy, realm: s.Realm, now: s.Now}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sip-users/{username}/calls", ID: "list-user-calls", Tag: "Calls",
		Summary: "List a SIP user's recent calls",
		Doc:     "These are the last 100 calls within 30 days that its phones have made or rung for. The newest is first.",
		Access:  auth.Reader, Errors: []int{http.StatusNotFound}}, h.list)
}

func (h userCalls) list(ctx context.Context, in *lookup.InUser) (*rest.Reply[v1.Page[v1.UserCall]], error) {
	u, customer, err := lookup.ReplicatedUser(ctx, h.store, h.realm, in.Username)
	if err != nil {
		return nil, err
	}
	filter := store.CallFilter{User: &u, Unasked: true, From: historyStart(u, h.now())}
	legs, _, err := h.store.SearchCalls(ctx, store.Scope{CustomerID: customer}, filter, store.Page{Limit: historyLegs, Newest: true})
	if err != nil {
		return nil, err
	}
	names := partyNames{h.replica, h.realm, store.Scope{CustomerID: customer}, map[[2]string]string{}}
	return rest.Unpaged(callsOf(u, legs), func(leg store.Call) v1.UserCall {
		v := userCallView(leg)
		v.PartyName = names.of(ctx, v)
		return v
	}), nil
}

// historyStart leaves out the calls of an earlier user with the same name, whose records have no key. A user's id, if it
// has one, tells when it was created.
func historyStart(u store.SIPUser, now time.Time) time.Time {
	start := now.Add(-historyPeriod)
	if id, err := uuid.Parse(string(u.ID)); err == nil && id.Version() == 7 {
		if created := time.Unix(id.Time().UnixTime()); created.After(start) {
			return created
		}
	}
	return start
}

// callsOf returns one leg for each call of a user: of those that rang several phones, the answered one. The newest leg is first.
func callsOf(u store.SIPUser, legs []store.Call) (calls []store.Call) {
	for _, leg := range mergeWoken(legs) {
		switch own := leg.User == u.Key(); {
		case leg.Direction == call.Inbound && (own || leg.From == u.LocalName()):
			calls = append(calls, leg)
		case leg.Direction == call.Outbound && (own || leg.To == u.LocalName()):
			sibling := slices.IndexFunc(calls, func(c store.Call) bool {
				return c.Direction == call.Outbound && c.From == leg.From && c.StartedAt.Sub(leg.StartedAt) < forkSpread
			})
			if sibling < 0 {
				calls = append(calls, leg)
			} else if !leg.AnsweredAt.IsZero() {
				calls[sibling] = leg
			}
		}
	}
	return calls[:min(len(calls), historyCalls)]
}

// mergeWoken puts the leg to an app that a push has woken in the place of the one that has found it asleep.
func mergeWoken(legs []store.Call) (merged []store.Call) {
	first := map[string]int{}
	for _, leg := range slices.Backward(legs) {
		if leg.Direction == call.Outbound && leg.SIPCallID != "" {
			if i, found := first[leg.SIPCallID]; found {
				leg.StartedAt = merged[i].StartedAt
				merged[i] = leg
				continue
			}
			first[leg.SIPCallID] = len(merged)
		}
		merged = append(merged, leg)
	}
	slices.Reverse(merged)
	return merged
}

func userCallView(leg store.Call) v1.UserCall {
	v := v1.UserCall{Direction: "outgoing", Party: leg.To, StartedAt: leg.StartedAt, Outcome: "answered"}
	if leg.Direction == call.Outbound { // its From is what the phone was shown
		v.Direction, v.Party = "incoming", leg.From
	}
	switch {
	case leg.EndedAt.IsZero():
		v.Outcome = "in-progress"
	case leg.AnsweredAt.IsZero():
		v.Outcome = "unanswered"
	default:
		v.DurationSeconds = int64(leg.EndedAt.Sub(leg.AnsweredAt).Round(time.Second) / time.Second)
	}
	return v
}
