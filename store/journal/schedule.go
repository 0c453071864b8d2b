package journal

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	pauseFirst = 50 * time.Millisecond
	pauseMost  = time.Second // while the store does not answer
	laneMost   = 5 * time.Second
	// maxStrikes is how often the store may fail with a record while it takes others.
	maxStrikes = 100
	// earlyMost makes that some 45 minutes for a record that another node's has to precede.
	earlyMost = 30 * time.Second
	// maxBatch bounds a batch, to the records of about 400 calls. A batch takes two round trips whatever its size, so this bounds the
	// throughput to a distant database.
	maxBatch = 4096
	// splitMost is the size of a failed batch up to which its records are tried one by one. A larger one is halved.
	splitMost = 8
	// A transaction costs as much as a dozen records. So after each one records gather for a while, until there are gatherMost.
	gatherMost = 512
	// lingerMost is how long the row of a live call waits for the next one. One milestone leads to another, as an answer does to a join,
	// and each would write the row again. A callee at another node than the focus learns some 200 ms later that it is connected.
	lingerMost = 300 * time.Millisecond
)

// schedule decides when records are delivered: in order within a key, keys concurrently, and one at a time while the store is unavailable.
// A backlog is batched where possible, with one batch in flight. It is pure.
type schedule struct {
	atOnce     int
	gatherTime time.Duration
	lanes      map[string]*lane
	ready      []*lane // with a record to deliver now, first come, first served
	paused     []*lane
	underWay   int       // attempts
	batch      bool      // a batch is in flight
	room       int       // maximum batch size; shrinks after a timeout
	held       int       // records in all lanes
	urgent     bool      // there is a waiter, so skip the batching delay
	gathering  time.Time // end of the batching delay

	failures  int       // consecutive, of any record
	notUntil  time.Time // end of the backoff
	successes uint64
}

// lane holds the records of a key.
type lane struct {
	records  []record
	notUntil time.Time
	lingers  bool   // it is paused for lingerMost, and not after a failure
	taken    int    // leading records in flight
	alone    int    // leading records to deliver singly, after a refused batch
	strikes  int    // how often the first record failed while others succeeded
	waits    int    // how often the first record was postponed
	slow     int    // timeouts among these
	seen     uint64 // total successes at its last attempt
}

// joining is how many of the first records may go into a batch.
func (l *lane) joining() (n int) {
	if l.alone > 0 || l.strikes > 0 {
		return 0
	}
	for n < len(l.records) && l.records[n].joins() {
		n++
	}
	return n
}

func newSchedule(atOnce int, gatherTime time.Duration) *schedule {
	return &schedule{atOnce: atOnce, gatherTime: gatherTime, room: maxBatch, lanes: map[string]*lane{}}
}

// add puts a record behind those of its key.
func (s *schedule) add(r record) {
	l := s.lanes[r.Key]
	if l == nil {
		l = &lane{}
		s.lanes[r.Key] = l
		if c, is := r.body.(*callPut); is && c.Call.EndedAt.IsZero() && s.gatherTime > 0 {
			l.lingers, l.notUntil = true, r.At.Add(lingerMost)
			s.paused = append(s.paused, l)
		} else {
			s.ready = append(s.ready, l)
		}
	}
	l.records = append(l.records, r)
	s.held++
}

// next returns the record or batch to deliver now, or else the time to check again (zero: after an event). The records' lanes are busy
// until over, failed, early or refused is called.
func (s *schedule) next(now time.Time) (work []record, wake time.Time) {
	if now.Before(s.notUntil) {
		return nil, s.notUntil
	}
	wake = s.resume(now)
	most := s.atOnce
	if s.failures > 0 {
		most = 1 // until one succeeds
	}
	if s.underWay >= most {
		return nil, wake
	}
	gathers := s.gathers(now)
	if s.failures == 0 && !s.batch && !gathers {
		work = s.gather()
	}
	if work == nil {
		work = s.single(s.batch || gathers)
	}
	if work == nil {
		if gathers && (wake.IsZero() || s.gathering.Before(wake)) {
			wake = s.gathering
		}
		return nil, wake
	}
	s.underWay++
	if work[0].joins() {
		s.gathering = now.Add(s.gatherTime)
	}
	s.batch = s.batch || len(work) > 1
	return work, time.Time{}
}

// gathers reports whether records that can be batched wait for more.
func (s *schedule) gathers(now time.Time) bool {
	return s.failures == 0 && !s.urgent && s.held < gatherMost && s.room == maxBatch && now.Before(s.gathering)
}

// gatherRoom returns how many more of them would change nothing, if next is called again at wake.
func (s *schedule) gatherRoom(now, wake time.Time) int {
	if !s.gathers(now) || wake.After(s.gathering) {
		return 0
	}
	return gatherMost - s.held
}

// resume takes up the lanes whose pause is over, and returns when the next one's is.
func (s *schedule) resume(now time.Time) (wake time.Time) {
	still := s.paused[:0]
	for _, l := range s.paused {
		// A record has the time of day, which may have been set back since.
		if !now.Before(l.notUntil) || l.lingers && (s.urgent || l.notUntil.Sub(now) > lingerMost) {
			l.lingers, s.ready = false, append(s.ready, l)
			continue
		}
		if wake.IsZero() || l.notUntil.Before(wake) {
			wake = l.notUntil
		}
		still = append(still, l)
	}
	clear(s.paused[len(still):]) // or delivered records would stay in memory
	s.paused = still
	return wake
}

// gather makes a batch of the first records of all lanes that are ready; nil if no two may
// be delivered together.
func (s *schedule) gather() (work []record) {
	total := 0
	for _, l := range s.ready {
		total += l.joining()
	}
	if min(total, s.room) < 2 {
		return nil
	}
	rest := s.ready[:0]
	for _, l := range s.ready {
		n := min(l.joining(), s.room-len(work))
		if n == 0 {
			rest = append(rest, l)
			continue
		}
		work = append(work, l.records[:n]...)
		l.taken = n
	}
	clear(s.ready[len(rest):])
	s.ready = rest
	return work
}

// single takes the first record of a lane. While a batch is in flight it skips batchable records, which could contend for the same
// account.
func (s *schedule) single(besideBatch bool) []record {
	for i, l := range s.ready {
		if besideBatch && l.joining() > 0 {
			continue
		}
		s.ready = slices.Delete(s.ready, i, i+1)
		l.taken = 1
		if l.strikes == 0 {
			l.seen = s.successes
		}
		return l.records[:1]
	}
	return nil
}

// ended records the end of an attempt. Its result is reported next.
func (s *schedule) ended(records int) {
	s.underWay--
	s.batch = s.batch && records == 1
}

// over finishes the first record of a key. answered is whether the store was involved.
func (s *schedule) over(key string, answered bool) {
	l := s.lanes[key]
	s.held--
	if answered {
		s.failures, s.notUntil = 0, time.Time{}
		s.successes++
	}
	l.records = l.records[1:]
	l.taken--
	l.alone = max(l.alone-1, 0)
	l.strikes, l.slow, l.waits = 0, 0, 0
	switch {
	case l.taken > 0: // the others of a batch follow
	case len(l.records) == 0:
		delete(s.lanes, key)
	default:
		s.ready = append(s.ready, l)
	}
}

// isTaken reports whether the first record of a key is under way.
func (s *schedule) isTaken(key string) bool { return s.lanes[key].taken > 0 }

// refused handles a batch of which the store has refused a record.
func (s *schedule) refused(batch []record) {
	s.split(batch)
	s.failures, s.notUntil = 0, time.Time{}
}

// unanswered handles a batch without a response. It may have been too large for the timeout.
func (s *schedule) unanswered(batch []record, now time.Time) {
	s.split(batch)
	s.fail(now)
}

// setAside pauses the lanes of an attempt that have a blocked record. The others are tried again at once.
func (s *schedule) setAside(work []record, blocked func(record) bool, now time.Time) {
	for _, r := range work {
		switch l := s.lanes[r.Key]; {
		case l.taken == 0:
		case slices.ContainsFunc(l.records[:l.taken], blocked):
			l.taken, l.waits, l.notUntil = 0, max(l.waits, 1), now.Add(pauseMost)
			s.paused = append(s.paused, l)
		default:
			l.taken, s.ready = 0, append(s.ready, l)
		}
	}
}

// fits raises the maximum batch size after a success.
func (s *schedule) fits() { s.room = min(2*s.room, maxBatch) }

// expects reports whether a record up to a sequence number is held that is not being retried.
func (s *schedule) expects(upTo uint64) bool {
	for _, l := range s.lanes {
		if l.records[0].seq <= upTo && l.strikes == 0 && l.waits == 0 {
			return true
		}
	}
	return false
}

// split has the records of a batch that failed tried first, in batches of half the size, and at last one by one. That
// finds the record that is the cause, if there is one, in few round trips.
func (s *schedule) split(batch []record) {
	var again []*lane
	for _, r := range batch {
		if l := s.lanes[r.Key]; l.taken > 0 {
			if len(batch) <= splitMost {
				l.alone = l.taken
			}
			l.taken, again = 0, append(again, l)
		}
	}
	s.ready = append(again, s.ready...)
	s.room = max(len(batch)/2, splitMost)
}

// fail starts a backoff.
func (s *schedule) fail(now time.Time) {
	s.failures++
	s.notUntil = now.Add(pacing.Backoff(pauseFirst, pauseMost, s.failures))
}

// stubborn counts a failure against the first record of a key if others succeeded meanwhile, and reports whether it has too many. Timeouts
// do not count, because an account may be locked for long.
func (s *schedule) stubborn(key string, answered bool) bool {
	l := s.lanes[key]
	if s.successes > l.seen {
		l.strikes++
		l.seen = s.successes
		if !answered {
			l.slow++
		}
	}
	return l.strikes-l.slow >= maxStrikes
}

// failed schedules the retry of a key's first record, with a longer delay if the record is at fault.
func (s *schedule) failed(key string, now time.Time) {
	l := s.lanes[key]
	l.taken = 0
	s.fail(now)
	if l.strikes == 0 {
		s.ready = append(s.ready, l)
		return
	}
	l.notUntil = now.Add(pacing.Backoff(pauseFirst, laneMost, l.strikes))
	s.paused = append(s.paused, l)
}

// early postpones the first record of a key, which refers to a row that another node may still deliver, while others proceed. It returns
// false after too many attempts.
func (s *schedule) early(key string, now time.Time) bool {
	l := s.lanes[key]
	l.strikes++
	return s.pause(l, l.strikes, now)
}

// postpone is early for a record that does not spoil a batch, and so stays in them.
func (s *schedule) postpone(key string, now time.Time) bool {
	l := s.lanes[key]
	l.waits++
	return s.pause(l, l.waits, now)
}

func (s *schedule) pause(l *lane, attempts int, now time.Time) bool {
	if attempts >= maxStrikes {
		return false
	}
	l.taken = 0
	s.failures, s.notUntil = 0, time.Time{}
	l.notUntil = now.Add(pacing.Backoff(pauseFirst, earlyMost, attempts))
	s.paused = append(s.paused, l)
	return true
}

// hurry ends all pauses.
func (s *schedule) hurry() {
	s.notUntil, s.gathering, s.gatherTime = time.Time{}, time.Time{}, 0
	for _, l := range s.paused {
		l.notUntil = time.Time{}
	}
}

// oldest returns the creation time of the oldest held record, or zero.
func (s *schedule) oldest() (at time.Time) {
	for _, l := range s.lanes {
		if first := l.records[0].At; at.IsZero() || first.Before(at) {
			at = first
		}
	}
	return at
}
