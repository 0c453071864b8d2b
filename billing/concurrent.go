package billing

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// The database counts an account's concurrent calls. For an outage, each node also counts its own, and the nodes of a site add their
// counts up (site.go).

// admitOffline counts a new call, and returns store.ErrCallsAtOnce if it exceeds the account's limit at this site. The call is counted
// before the other nodes are asked, so that two nodes cannot both take the last place.
func (s *Stay) admitOffline(ctx context.Context) error {
	here := s.service.calls.put(s, s.Participant.JoinedAt, s.service.clock.Now())
	if limit := s.Account.Calls.AtOnce; here > limit || here+s.siteUsage(ctx).Calls > limit {
		return store.ErrCallsAtOnce
	}
	return nil
}

// count records that this node has the stay, if it is a call that counts toward the limit.
func (s *Stay) count() {
	p := s.Participant
	if p.CalledOut && (p.Rate.Service == store.ServiceOutgoing || !p.Leg.IsZero() && p.Leg.Rate.Service == store.ServiceOutgoing) {
		s.service.calls.put(s, s.meter.start, s.service.clock.Now())
	}
}

// activeCalls are the outbound calls of this node, by account. It is safe for concurrent use.
type activeCalls struct {
	mu       sync.Mutex
	accounts map[store.AccountID]map[store.ParticipantID]activeCall
	swept    time.Time
}

type activeCall struct {
	owner   *Stay     // only compared: the answered branch of a fork takes over the entry
	expires time.Time // zero once it is answered
}

// answerSlack is how long an unanswered call still counts after its latest answer time. Such entries expire because a fork's stay is
// not ended at this node if a phone at another node answers.
const answerSlack = 15 * time.Second

// put adds or updates a call, and returns the account's count. start is the time of its answer, or the latest one if it still rings.
func (a *activeCalls) put(s *Stay, start, now time.Time) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sweep(now)
	call, p := activeCall{owner: s}, &s.Participant
	if start.After(now) {
		call.expires = start.Add(answerSlack)
	}
	if a.accounts == nil {
		a.accounts = map[store.AccountID]map[store.ParticipantID]activeCall{}
	}
	if a.accounts[p.AccountID] == nil {
		a.accounts[p.AccountID] = map[store.ParticipantID]activeCall{}
	}
	a.accounts[p.AccountID][p.ID] = call
	return len(a.accounts[p.AccountID])
}

func (a *activeCalls) remove(s *Stay) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if calls := a.accounts[s.Participant.AccountID]; calls[s.Participant.ID].owner == s {
		delete(calls, s.Participant.ID)
	}
}

func (a *activeCalls) of(account store.AccountID, now time.Time) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sweep(now)
	return len(a.accounts[account])
}

// sweep drops expired calls and idle accounts, at most once a second. The lock is held.
func (a *activeCalls) sweep(now time.Time) {
	if now.Sub(a.swept) < time.Second {
		return
	}
	a.swept = now
	for account, calls := range a.accounts {
		maps.DeleteFunc(calls, func(_ store.ParticipantID, c activeCall) bool { return !c.expires.IsZero() && now.After(c.expires) })
		if len(calls) == 0 {
			delete(a.accounts, account)
		}
	}
}
