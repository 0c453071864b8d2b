package wan

import (
	"container/heap"
	"time"
)

// delivery is a packet in flight.
type delivery struct {
	at     time.Time
	number uint64 // in the order of arrival at the router, for equal times
	packet []byte
	from   *path
	class  int
}

// deliveries is a heap: the next to arrive is the first.
type deliveries []delivery

func (q deliveries) Len() int      { return len(q) }
func (q deliveries) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q deliveries) Less(i, j int) bool {
	if !q[i].at.Equal(q[j].at) {
		return q[i].at.Before(q[j].at)
	}
	return q[i].number < q[j].number
}
func (q *deliveries) Push(x any) { *q = append(*q, x.(delivery)) }
func (q *deliveries) Pop() any {
	last := len(*q) - 1
	d := (*q)[last]
	(*q)[last] = delivery{} // so that the spare capacity does not retain the packet
	*q = (*q)[:last]
	return d
}

// due removes the next delivery if it is due, and otherwise returns the time to wait, which is idle if there is none.
func (q *deliveries) due(now time.Time) (d delivery, wait time.Duration, ok bool) {
	const idle = time.Hour
	if len(*q) == 0 {
		return d, idle, false
	}
	if wait = (*q)[0].at.Sub(now); wait > 0 {
		return d, wait, false
	}
	return heap.Pop(q).(delivery), 0, true
}
