package member

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/conclave-voice/conclave/callflow/call"
)

// Shed offers up to limit callers in conferences to other nodes of the site. Calls that cannot move do not count, and those that are
// likely to move come first. It does not wait; done gets the number of offers when they have ended.
func (s *Service) Shed(limit int, done func(offered int)) {
	if !s.node.Tasks.TryAdd() {
		return
	}
	go func() {
		defer s.node.Tasks.Done()
		candidates := s.dueForShedding()
		first, second := queueOf(candidates), queueOf(candidates)
		var offered atomic.Int64
		var offers sync.WaitGroup
		for range limit { // in parallel, because a call's turn may be busy for seconds
			offers.Go(func() {
				if shedOne(first, call.Mobile) || shedOne(second, call.BehindNAT) {
					offered.Add(1)
				}
			})
		}
		offers.Wait()
		done(int(offered.Load()))
	}()
}

// dueForShedding returns the members that may be offered now. Those that never were come first.
func (s *Service) dueForShedding() []*Member {
	s.mu.Lock()
	defer s.mu.Unlock()
	var untried, tried []*Member
	now := s.node.Clock.Now()
	for _, entry := range s.stays {
		if m := entry.member; m.shedding.Attempts() == 0 {
			untried = append(untried, m)
		} else if m.shedding.Due(now) {
			tried = append(tried, m)
		}
	}
	return slices.Concat(untried, tried)
}

func queueOf(members []*Member) <-chan *Member {
	queue := make(chan *Member, len(members))
	defer close(queue)
	for _, m := range members {
		queue <- m
	}
	return queue
}

// shedOne offers the next call of a queue that has a mobility, and reports whether there was one.
func shedOne(queue <-chan *Member, mobility call.Mobility) bool {
	for m := range queue {
		c := m.call
		if !m.shedding.Due(c.Node.Clock.Now()) { // an offer may hold its turn
			continue
		}
		var offered atomic.Bool
		_ = c.InTurn(func() error { // fails if the call has ended
			if m.shedding.Due(c.Now()) && c.Mobility() == mobility {
				offered.Store(true)
				m.shedding.Start(c.Now(), m.shedding.Attempts()+1)
				c.Failover.Shed()
			}
			return nil
		})
		if offered.Load() {
			return true
		}
	}
	return false
}
