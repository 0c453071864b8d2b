package groups

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/replication/activity"
)

// memory is how long the end of a user's last call is remembered at least.
const memory = 24 * time.Hour

// lastCalls notes when each user has ended the last call that it has answered. A user's own calls do not count, or an agent could stay
// at the end of the order by dialling. Each node derives this from its board, so a node that has just started knows no earlier call.
type lastCalls struct {
	board *activity.Board
	clock clockwork.Clock

	mu      sync.Mutex
	talking map[activity.Party]bool
	ends    map[activity.Party]time.Time
	pruned  time.Time
}

func newLastCalls(board *activity.Board, clock clockwork.Clock) *lastCalls {
	l := &lastCalls{board: board, clock: clock, talking: map[activity.Party]bool{}, ends: map[activity.Party]time.Time{}}
	board.Watch(l.changed)
	return l
}

func (l *lastCalls) changed(user activity.Party) {
	if !user.IsUser() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.clock.Now()
	if slices.ContainsFunc(l.board.Of(user), func(d activity.Dialog) bool { return d.Called && d.Answered }) {
		l.talking[user] = true
	} else if l.talking[user] {
		delete(l.talking, user)
		l.ends[user] = now
	}
	if now.Sub(l.pruned) > memory {
		maps.DeleteFunc(l.ends, func(_ activity.Party, end time.Time) bool { return now.Sub(end) > memory })
		l.pruned = now
	}
}

// ended returns the zero time if no call is known, and the present during one. The board shows the end of a call before it tells its
// watchers, and the wrap-up time must not have a gap there.
func (l *lastCalls) ended(user activity.Party) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.talking[user] {
		return l.clock.Now()
	}
	return l.ends[user]
}
