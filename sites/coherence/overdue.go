package coherence

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
)

const (
	// overdueTime is about as long as gossip takes to report a stalled node of another site.
	overdueTime = 5 * time.Second
	// overdueTimeout suffices for a node that is back, unless the database is distant.
	overdueTimeout = 300 * time.Millisecond
)

// overdue has the nodes that have just let a collection time out. One command makes several requests, and each would wait for them again.
type overdue struct {
	mu    sync.Mutex
	until map[certs.Identity]time.Time
}

func (o *overdue) timeout(node certs.Identity, now time.Time) time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	if now.Before(o.until[node]) {
		return overdueTimeout
	}
	return collectTimeout
}

// note takes the result of a collection. A short wait does not renew the mark, so a slow node gets its full time again.
func (o *overdue) note(node certs.Identity, asked, now time.Time, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if err == nil {
		delete(o.until, node)
	} else if now.Sub(asked) >= collectTimeout {
		o.until[node] = now.Add(overdueTime)
	}
}
