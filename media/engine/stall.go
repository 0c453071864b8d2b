package engine

import (
	"sync/atomic"
	"time"
)

// minStall is the shortest time without a tick that counts as a stall.
const minStall = time.Second

// Stall is a time, by Engine.Now, in which no worker has begun a tick although there was work.
type Stall struct{ Since, Until time.Duration }

// LastStall returns the latest stall, or the zero value. After a thaw other goroutines may run before the workers, so it includes
// a stall that no tick has ended yet.
func (e *Engine) LastStall() Stall { return e.stalls.latest(e.Now()) }

// stalls watches the ticks of all workers.
type stalls struct {
	ticked atomic.Int64 // 0 if no tick may be due
	ended  atomic.Pointer[Stall]
}

func (s *stalls) tick(now time.Duration) {
	if stall, lasts := s.current(now); lasts {
		s.ended.Store(new(stall))
	}
	s.ticked.Store(int64(now))
}

// rest is for a worker that stops ticking. The next tick of any other resumes the watch.
func (s *stalls) rest() { s.ticked.Store(0) }

func (s *stalls) current(now time.Duration) (_ Stall, lasts bool) {
	ticked := time.Duration(s.ticked.Load())
	return Stall{ticked, now}, ticked != 0 && now-ticked >= minStall
}

func (s *stalls) latest(now time.Duration) Stall {
	if stall, lasts := s.current(now); lasts {
		return stall
	}
	if stall := s.ended.Load(); stall != nil {
		return *stall
	}
	return Stall{}
}
