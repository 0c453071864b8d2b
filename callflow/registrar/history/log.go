package history

import (
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

const (
	// keepTime is counted from an entry's last repetition.
	keepTime = 48 * time.Hour
	// perUser limits a user's refusals, and again its other entries. Anybody can cause refusals, so they displace only one another.
	perUser = 10
	// maxUnknown limits the entries of all unknown users together.
	maxUnknown = 200
	// A log with more than crowded entries lets its lists grow only to perUserCrowded. With maxLists, that bounds its memory.
	crowded        = 100_000
	perUserCrowded = 2
	maxLists       = 250_000
)

// Log has the entries of one node. It is safe for concurrent use.
type Log struct {
	node  store.Place
	clock clockwork.Clock
	since time.Time // when the node first started, or started after a crash

	mu     sync.Mutex
	lists  map[listKey][]Entry // the latest last
	size   int
	totals Totals
}

type listKey struct {
	Owner
	refusals bool
}

// Totals counts the REGISTER requests that were not accepted.
type Totals struct {
	Challenged uint64
	Refused    map[Reason]uint64 // has every reason
}

// NewLog returns an empty log.
func NewLog(node store.Place, clock clockwork.Clock) *Log {
	l := &Log{node: node, clock: clock, since: clock.Now().UTC(),
		lists: map[listKey][]Entry{}, totals: Totals{Refused: map[Reason]uint64{}}}
	for reason := range reasonTexts {
		l.totals.Refused[reason] = 0
	}
	return l
}

// Add logs an event that happens now. It sets the entry's First, Last, Count and Node.
func (l *Log) Add(owner Owner, e Entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.add(owner, e)
}

// Disconnect logs the end of a connection, for each of an owner's registrations that still use it.
func (l *Log) Disconnect(owner Owner, transport string, source netip.AddrPort) {
	l.mu.Lock()
	defer l.mu.Unlock()
	list := slices.Clone(l.lists[listKey{Owner: owner}])
	for i, e := range list {
		latest := !slices.ContainsFunc(list[i+1:], func(next Entry) bool { return next.Binding == e.Binding })
		if latest && e.Event == Registered && e.Transport == transport && e.Source == source && l.clock.Now().Before(e.Until) {
			e.Event = Disconnected
			l.add(owner, e)
		}
	}
}

// add is Add with the lock held.
func (l *Log) add(owner Owner, e Entry) {
	now := l.clock.Now().UTC()
	e.First, e.Last, e.Count, e.Node = now, now, 1, l.node
	key := listKey{owner, e.Event == Refused}
	if key.refusals {
		l.totals.Refused[e.Reason]++
	}
	list := l.lists[key]
	if list == nil && len(l.lists) >= maxLists {
		l.dropAnyList()
	}
	if i := repeated(list, &e); i >= 0 {
		e.First, e.Count = list[i].First, list[i].Count+1
		list = slices.Delete(list, i, i+1)
	} else if len(list) >= l.limit(owner) {
		i = expendable(list, &e)
		list = slices.Delete(list, i, i+1)
	} else {
		l.size++
	}
	l.lists[key] = append(list, e)
}

func (l *Log) limit(owner Owner) int {
	switch {
	case owner == Owner{}:
		return maxUnknown
	case l.size > crowded:
		return perUserCrowded
	}
	return perUser
}

func (l *Log) dropAnyList() {
	for key, list := range l.lists {
		l.size -= len(list)
		delete(l.lists, key)
		return
	}
}

// repeated returns the index of the entry that e repeats, or -1. Only the latest entry of a binding can be repeated.
func repeated(list []Entry, e *Entry) int {
	for i := len(list) - 1; i >= 0; i-- {
		if e.repeats(&list[i]) {
			return i
		}
		if e.Event != Refused && e.Binding == list[i].Binding {
			break
		}
	}
	return -1
}

// expendable returns the index of the entry that makes room for e. That is the oldest, but an address that has half of the list
// displaces its own.
func expendable(list []Entry, e *Entry) int {
	oldest, count := 0, 0
	for i := len(list) - 1; i >= 0; i-- {
		if list[i].Source.Addr() == e.Source.Addr() {
			oldest, count = i, count+1
		}
	}
	if 2*count < len(list) {
		return 0
	}
	return oldest
}

// CountChallenge counts an ordinary challenge, which gets no entry.
func (l *Log) CountChallenge() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.totals.Challenged++
}

// Totals returns the counts since the node's start.
func (l *Log) Totals() Totals {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Totals{l.totals.Challenged, maps.Clone(l.totals.Refused)}
}

// Of returns an owner's entries.
func (l *Log) Of(owner Owner) []Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Concat(l.lists[listKey{owner, false}], l.lists[listKey{owner, true}]), l.isOld)
}

func (l *Log) isOld(e Entry) bool { return l.clock.Since(e.Last) > keepTime }

// Prune deletes the entries that are too old to be shown.
func (l *Log) Prune() {
	l.deleteIf(func(_ Owner, e Entry) bool { return l.isOld(e) })
}

// Erase is the log's personal.Holder. It counts nothing.
func (l *Log) Erase(set personal.Set, dryRun bool) (personal.Counts, error) {
	if !dryRun {
		l.deleteIf(func(o Owner, e Entry) bool { return len(set.Concerning(o.Customer, e.First, o.Key, e.User)) > 0 })
	}
	return nil, nil
}

// deleteIf takes the lock for one list at a time, because each REGISTER needs it.
func (l *Log) deleteIf(matches func(Owner, Entry) bool) {
	for _, key := range l.keys() {
		l.deleteFrom(key, matches)
	}
}

func (l *Log) keys() []listKey {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.AppendSeq(make([]listKey, 0, len(l.lists)), maps.Keys(l.lists))
}

func (l *Log) deleteFrom(key listKey, matches func(Owner, Entry) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	kept := slices.DeleteFunc(l.lists[key], func(e Entry) bool { return matches(key.Owner, e) })
	l.size -= len(l.lists[key]) - len(kept)
	l.lists[key] = kept
	if len(kept) == 0 {
		delete(l.lists, key)
	}
}
