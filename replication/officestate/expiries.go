package officestate

import (
	"container/heap"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// expiries is a priority queue with at most one time for each key. The zero value is empty.
type expiries struct {
	heap  expiryHeap
	byKey map[store.OfficeKey]*expiry
}

type expiry struct {
	key   store.OfficeKey
	at    time.Time
	index int
}

// set replaces a key's time. The zero time removes the key.
func (q *expiries) set(k store.OfficeKey, at time.Time) {
	if e := q.byKey[k]; e != nil {
		heap.Remove(&q.heap, e.index)
		delete(q.byKey, k)
	}
	if at.IsZero() {
		return
	}
	if q.byKey == nil {
		q.byKey = map[store.OfficeKey]*expiry{}
	}
	q.byKey[k] = &expiry{key: k, at: at}
	heap.Push(&q.heap, q.byKey[k])
}

// due removes and returns the keys whose time has come.
func (q *expiries) due(now time.Time) (keys []store.OfficeKey) {
	for len(q.heap) > 0 && !now.Before(q.heap[0].at) {
		k := q.heap[0].key
		q.set(k, time.Time{})
		keys = append(keys, k)
	}
	return keys
}

type expiryHeap []*expiry

func (h expiryHeap) Len() int           { return len(h) }
func (h expiryHeap) Less(i, j int) bool { return h[i].at.Before(h[j].at) }

func (h expiryHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}

func (h *expiryHeap) Push(e any) {
	e.(*expiry).index = len(*h)
	*h = append(*h, e.(*expiry))
}

func (h *expiryHeap) Pop() any {
	last := len(*h) - 1
	e := (*h)[last]
	(*h)[last], *h = nil, (*h)[:last]
	return e
}
