package replica

import (
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// maxNewer bounds newerAnswers. Usually they are those of one second.
const maxNewer = 20_000

// newerAnswers are the store's answers since the replica's last refresh began. In an outage they replace the replica's, which would
// make a new user, password, token or queue look removed, and so end its subscriptions, sessions, streams and waiting calls.
type newerAnswers struct {
	mu      sync.Mutex
	copied  time.Time // the replica has the changes up to then
	answers map[query]newerAnswer
}

type newerAnswer struct {
	answer
	asked time.Time
}

// keep ignores the zero query. "Not found" only replaces another answer, so that guessed names take no room.
func (n *newerAnswers) keep(q query, a answer, asked time.Time) {
	if q == (query{}) || a.err != nil && !errors.Is(a.err, store.ErrNotFound) {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	last, known := n.answers[q]
	if !asked.After(n.copied) || asked.Before(last.asked) {
		return
	}
	if known || a.err == nil && len(n.answers) < maxNewer {
		n.answers[q] = newerAnswer{a, asked}
	}
}

func (n *newerAnswers) find(q query) (answer, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	a, found := n.answers[q]
	return a.answer, found
}

// forget drops the answers that a replica as of copied has.
func (n *newerAnswers) forget(copied time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.copied = copied
	maps.DeleteFunc(n.answers, func(_ query, a newerAnswer) bool { return !a.asked.After(copied) })
}
