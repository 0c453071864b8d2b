package quota

import (
	"context"
	"slices"
	"sync"
)

// Limits are the bounds of [Turns].
type Limits struct {
	Running     int // jobs at a time
	RunningEach int // of one owner; below Running, one owner never delays another
	WaitingEach int // jobs of one owner that wait for a turn
}

// Turns lets a few jobs run at a time. A free turn goes to the owner that has waited longest
// since its last one, however many jobs the others have queued. It is safe for concurrent use.
type Turns[Owner comparable] struct {
	limits Limits

	mu       sync.Mutex
	running  int
	owners   map[Owner]*queue
	rotation []*queue // those with waiting jobs, next first
}

// queue has the jobs of one owner.
type queue struct {
	running int
	waiting []chan struct{} // each is closed when its turn has come
}

// NewTurns returns turns with these limits.
func NewTurns[Owner comparable](l Limits) *Turns[Owner] {
	return &Turns[Owner]{limits: l, owners: map[Owner]*queue{}}
}

// Wait blocks until it is the owner's turn, which lasts until done is called. Calling done again has no effect.
// It returns [ErrShare] at once if too many jobs of the owner wait already, and ctx's error if ctx ends first.
func (t *Turns[Owner]) Wait(ctx context.Context, owner Owner) (done func(), err error) {
	turn, err := t.enqueue(owner)
	if err != nil {
		return nil, err
	}
	select {
	case <-turn:
		return sync.OnceFunc(func() { t.leave(owner, turn) }), nil
	case <-ctx.Done():
		t.leave(owner, turn)
		return nil, context.Cause(ctx)
	}
}

func (t *Turns[Owner]) enqueue(owner Owner) (chan struct{}, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	q := t.owners[owner]
	if q == nil {
		q = &queue{}
	}
	mustWait := t.running == t.limits.Running || q.running == t.limits.RunningEach
	if mustWait && len(q.waiting) >= t.limits.WaitingEach {
		return nil, ErrShare
	}
	t.owners[owner] = q
	if len(q.waiting) == 0 {
		t.rotation = append(t.rotation, q)
	}
	turn := make(chan struct{})
	q.waiting = append(q.waiting, turn)
	t.grant()
	return turn, nil
}

// leave ends a job, whether it runs or still waits.
func (t *Turns[Owner]) leave(owner Owner, turn chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	q := t.owners[owner]
	if at := slices.Index(q.waiting, turn); at >= 0 {
		q.waiting = slices.Delete(q.waiting, at, at+1)
	} else {
		q.running--
		t.running--
	}
	if len(q.waiting) == 0 {
		t.rotation = slices.DeleteFunc(t.rotation, func(other *queue) bool { return other == q })
		if q.running == 0 {
			delete(t.owners, owner)
		}
	}
	t.grant()
}

// grant gives the free turns away.
func (t *Turns[Owner]) grant() {
	for t.running < t.limits.Running {
		at := slices.IndexFunc(t.rotation, func(q *queue) bool { return q.running < t.limits.RunningEach })
		if at < 0 {
			return
		}
		q := t.rotation[at]
		close(q.waiting[0])
		q.waiting = q.waiting[1:]
		q.running++
		t.running++
		t.rotation = slices.Delete(t.rotation, at, at+1)
		if len(q.waiting) > 0 {
			t.rotation = append(t.rotation, q)
		}
	}
}
