package notifier

import (
	"fmt"
	"time"
)

const (
	// PollInterval is the time between two reads of a polled resource.
	PollInterval = time.Second
	// maxPolled bounds the new subscriptions to polled packages at one node, because each costs RPCs.
	maxPolled = 1000
)

// errGone is the result of a turn whose resource has ceased to exist.
var errGone = fmt.Errorf("the resource is gone: %w", errNotSent)

// schedulePolls gives each idle subscription to a polled package a turn.
func (s *Service) schedulePolls() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for sub := range s.table.polled {
		if sub.cancel == nil {
			s.schedule(sub)
		}
	}
}

// poll returns the document of a turn, or an error if no NOTIFY is to be sent.
func (t *turn) poll() ([]byte, error) {
	document, gone := t.sub.poller(t.ctx, t.record.First, t.forced)
	switch {
	case t.ctx.Err() != nil: // an aborted query says nothing about the resource
		return nil, t.ctx.Err()
	case gone && t.ending == "":
		return nil, errGone
	case document == nil && !t.forced:
		return nil, errNotSent
	}
	return document, nil
}
