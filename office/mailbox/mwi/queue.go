package mwi

import (
	"sync"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/office/mailbox"
)

// job is the pending work for a mailbox.
type job struct {
	readCode bool // for its subscribers
	notify   bool // the phones that do not subscribe
}

// queue has at most one job for each mailbox, and lets one worker at a time do it. So a phone gets the counts in their order.
type queue struct {
	wake chan struct{}

	mu      sync.Mutex
	jobs    map[mailbox.Box]job
	running map[mailbox.Box]bool
}

func newQueue() *queue {
	return &queue{wake: make(chan struct{}, 1), jobs: map[mailbox.Box]job{}, running: map[mailbox.Box]bool{}}
}

func (q *queue) add(box mailbox.Box, j job) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.jobs[box] = job{j.readCode || q.jobs[box].readCode, j.notify || q.jobs[box].notify}
	pacing.Wake(q.wake)
}

// take returns a job. Call done, and then take again.
func (q *queue) take() (_ mailbox.Box, _ job, found bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for box, j := range q.jobs {
		if !q.running[box] {
			delete(q.jobs, box)
			q.running[box] = true
			pacing.Wake(q.wake) // there may be more for another worker
			return box, j, true
		}
	}
	return mailbox.Box{}, job{}, false
}

func (q *queue) done(box mailbox.Box) {
	q.mu.Lock()
	defer q.mu.Unlock()
	delete(q.running, box)
}
