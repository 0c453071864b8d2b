package earlymedia

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
)

const (
	// queuedFrames bounds the delay of a queue. When it is full, the oldest frame is dropped.
	queuedFrames = 4
	// lingerTime is how long a queue yields silence after its last frame, as a media link does. The ringback tone must not return
	// between the callee's answer and its joining.
	lingerTime = time.Second
)

// queue is the mixer.Feed from a call of the same node. Its two ends may be ticked by different workers.
type queue struct {
	mu      sync.Mutex
	frames  [queuedFrames][]int16
	first   int
	waiting int
	size    int           // of the latest frame
	until   time.Duration // when it runs dry
}

var _ mixer.Feed = (*queue)(nil)

func (q *queue) write(frame []int16, now time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if now >= q.until {
		q.waiting = 0
	} else if q.waiting == queuedFrames {
		q.pop()
	}
	slot := &q.frames[(q.first+q.waiting)%queuedFrames]
	*slot = append((*slot)[:0], frame...)
	q.waiting++
	q.size, q.until = len(frame), now+lingerTime
}

func (q *queue) Read(pcm []int16, now time.Duration) int {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case now >= q.until:
		return 0
	case q.waiting == 0:
		clear(pcm[:q.size])
		return q.size
	}
	return copy(pcm, q.pop())
}

func (q *queue) pop() []int16 {
	frame := q.frames[q.first]
	q.first, q.waiting = (q.first+1)%queuedFrames, q.waiting-1
	return frame
}
