package radius

import (
	"slices"
	"time"

	"layeh.com/radius/rfc2866"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	atOnce     = 64               // records under way
	pauseFirst = time.Second      // after a failure; each further one doubles it
	pauseMost  = 30 * time.Second // while no server answers
	laneMost   = 10 * time.Minute // while the servers take others
	maxStrikes = 10               // ignored so often, and for so long, a record is unwanted
	wantedFor  = 24 * time.Hour
)

// item is a record that waits on the disk, by its number there.
type item struct {
	seq    uint64
	record record
}

// lane has the records of one stay, in their order.
type lane struct {
	items    []item
	busy     bool   // the first is under way
	seen     uint64 // queue.taken when the first was sent last
	strikes  int    // how often the first was ignored while others were taken
	notUntil time.Time
}

// queue decides which record is sent next. It does no I/O: its owner reports transmissions and their results.
type queue struct {
	lanes    map[store.ParticipantID]*lane
	order    []*lane // those that are not busy
	held     int
	underWay int
	taken    uint64 // by servers, ever
	failures int    // since one was taken
	notUntil time.Time
}

func newQueue() *queue { return &queue{lanes: map[store.ParticipantID]*lane{}} }

// add puts a record behind those of its stay. An update that waits there says less than the
// new record: it is taken out, and its number returned.
func (q *queue) add(i item) (superseded uint64) {
	l := q.lanes[i.record.Session.Stay.ID]
	if l == nil {
		l = &lane{}
		q.lanes[i.record.Session.Stay.ID] = l
		q.order = append(q.order, l)
	}
	if n := len(l.items); n > 0 && l.items[n-1].record.Status == rfc2866.AcctStatusType_Value_InterimUpdate &&
		(n > 1 || !l.busy) {
		superseded = l.items[n-1].seq
		l.items[n-1] = i
		return superseded
	}
	l.items = append(l.items, i)
	q.held++
	return 0
}

// next is the lane whose first record is to be sent now; else when there may be one, zero if
// only an event can tell.
func (q *queue) next(now time.Time) (l *lane, wake time.Time) {
	if now.Before(q.notUntil) {
		return nil, q.notUntil
	}
	if q.underWay >= atOnce || q.failures > 0 && q.underWay > 0 {
		return nil, time.Time{}
	}
	for i, l := range q.order {
		if !now.Before(l.notUntil) {
			q.order = slices.Delete(q.order, i, i+1)
			q.underWay++
			l.busy, l.seen = true, q.taken
			return l, time.Time{}
		}
		if wake.IsZero() || l.notUntil.Before(wake) {
			wake = l.notUntil
		}
	}
	return nil, wake
}

// over: a server has taken a lane's first record.
func (q *queue) over(l *lane) {
	q.underWay--
	q.taken++
	q.failures, q.notUntil = 0, time.Time{}
	q.order = append(q.order, l)
	q.drop(l)
}

// drop takes out the first record of a lane that is not under way.
func (q *queue) drop(l *lane) {
	q.held--
	id := l.items[0].record.Session.Stay.ID
	l.items, l.busy, l.strikes, l.notUntil = l.items[1:], false, 0, time.Time{}
	if len(l.items) == 0 {
		delete(q.lanes, id)
		q.order = slices.DeleteFunc(q.order, func(other *lane) bool { return other == l })
	}
}

// failed: no server has taken a lane's first record. It is tried again behind the others, so
// that one that servers ignore does not hold up the rest. unwanted says that they have
// ignored it for so long that it should be given up.
func (q *queue) failed(l *lane, now time.Time) (unwanted bool) {
	q.underWay--
	l.busy = false
	q.order = append(q.order, l)
	if q.taken == l.seen { // nothing says that it is the record
		if !now.Before(q.notUntil) { // those that were under way together fail together
			q.failures++
			q.notUntil = now.Add(pacing.Backoff(pauseFirst, pauseMost, q.failures))
		}
		return false
	}
	l.strikes++
	l.notUntil = now.Add(pacing.Backoff(pauseFirst, laneMost, l.strikes))
	return l.strikes >= maxStrikes && now.Sub(l.items[0].record.At) >= wantedFor
}

// hurry ends the pause of all: a server is back.
func (q *queue) hurry() { q.notUntil = time.Time{} }
