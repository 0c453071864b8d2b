package signaling

import "sync"

// CloseWatcher learns that the connection of a registration has ended. It must be comparable, and must not block.
type CloseWatcher interface{ Closed(Flow) }

// WatchConnection has w called when the request's connection ends, or at once if it has ended. Equal watchers count as one.
// It does nothing for UDP.
func (r *Register) WatchConnection(w CloseWatcher) {
	if t, is := r.tx.flow.(*tcpConn); is && !t.watchers.add(w) {
		w.Closed(nameOf(t))
	}
}

// closeWatchers are those of one connection.
type closeWatchers struct {
	mu       sync.Mutex
	all      map[CloseWatcher]struct{}
	notified bool
}

// add returns false if it is too late.
func (c *closeWatchers) add(w CloseWatcher) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.notified {
		return false
	}
	if c.all == nil {
		c.all = map[CloseWatcher]struct{}{}
	}
	c.all[w] = struct{}{}
	return true
}

func (c *closeWatchers) notify(f flow) {
	c.mu.Lock()
	all := c.all
	c.all, c.notified = nil, true
	c.mu.Unlock()
	for w := range all {
		w.Closed(nameOf(f))
	}
}
