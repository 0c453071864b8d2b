package quota

import (
	"context"
	"slices"
	"sync"
	"time"
)

// Limits are the bounds of [Turns].
type Limits struct {
	Running     int // jobs at a time
	RunningEach int // of one owner; below Running, one owner never delays another
	WaitingEach int // jobs of one owner that wait for a turn
	// Processor bounds the processor time of one owner's jobs: beyond it, the next one waits.
	// Unless it is nil, a job must end its turn in the goroutine that has waited for it.
	Processor ProcessorShare
}

// Turns lets a few jobs run at a time. A free turn goes to the owner that has waited longest
// since its last one, however many jobs the others have queued. It is safe for concurrent use.
type Turns[Owner comparable] struct {
	limits Limits

	mu       sync.Mutex
	running  int
	owners   map[Owner]*queue[Owner]
	rotation []*queue[Owner] // those with waiting jobs, next first
}

// queue has the jobs of one owner.
type queue[Owner comparable] struct {
	owner   Owner
	running int
	waiting []*job
	account processorAccount
	timer   *time.Timer // for the end of the owner's pause, or of its debt
}

type job struct {
	turn    chan struct{} // closed when it has come
	granted bool
}

// NewTurns returns turns with these limits.
func NewTurns[Owner comparable](l Limits) *Turns[Owner] {
	return &Turns[Owner]{limits: l, owners: map[Owner]*queue[Owner]{}}
}

// Wait blocks until it is the owner's turn, which lasts until done is called. Calling done again has no effect.
// It returns [ErrShare] at once if too many jobs of the owner wait already, and ctx's error if ctx ends first.
func (t *Turns[Owner]) Wait(ctx context.Context, owner Owner) (done func(), err error) {
	q, j, err := t.enqueue(owner)
	if err != nil {
		return nil, err
	}
	select {
	case <-j.turn:
	case <-ctx.Done():
		t.leave(q, j, 0)
		return nil, context.Cause(ctx)
	}
	cost := t.limits.Processor.measure()
	return sync.OnceFunc(func() { t.leave(q, j, cost()) }), nil
}

func (t *Turns[Owner]) enqueue(owner Owner) (*queue[Owner], *job, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	q := t.owners[owner]
	if q == nil {
		q = &queue[Owner]{owner: owner}
	}
	if len(q.waiting) >= t.limits.WaitingEach && (t.running == t.limits.Running || !t.mayRun(q)) {
		return nil, nil, ErrShare
	}
	t.owners[owner] = q
	if len(q.waiting) == 0 {
		t.rotation = append(t.rotation, q)
	}
	j := &job{turn: make(chan struct{})}
	q.waiting = append(q.waiting, j)
	t.review(q)
	return q, j, nil
}

// leave ends a job, whether it runs or still waits.
func (t *Turns[Owner]) leave(q *queue[Owner], j *job, cost time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if j.granted {
		q.running--
		t.running--
	} else if q.waiting = remove(q.waiting, j); len(q.waiting) == 0 {
		t.rotation = remove(t.rotation, q)
	}
	q.account.charge(cost, time.Now())
	t.review(q)
}

func remove[T comparable](list []T, element T) []T {
	at := slices.Index(list, element)
	return slices.Delete(list, at, at+1)
}

// review grants the free turns after a change of q.
func (t *Turns[Owner]) review(q *queue[Owner]) {
	t.watch(q) // before the grants, so that a pause cannot end unnoticed in between
	for t.running < t.limits.Running {
		at := slices.IndexFunc(t.rotation, t.mayRun)
		if at < 0 {
			return
		}
		next := t.rotation[at]
		j := next.waiting[0]
		j.granted, next.waiting, next.account.began = true, next.waiting[1:], time.Now()
		close(j.turn)
		next.running++
		t.running++
		t.rotation = slices.Delete(t.rotation, at, at+1)
		if len(next.waiting) > 0 {
			t.rotation = append(t.rotation, next)
			t.watch(next)
		}
	}
}

func (t *Turns[Owner]) mayRun(q *queue[Owner]) bool {
	return q.running < t.limits.RunningEach && t.pause(q) == 0
}

func (t *Turns[Owner]) pause(q *queue[Owner]) time.Duration {
	if t.limits.Processor.now() == 0 {
		return 0
	}
	return q.account.pause(q.running, time.Now())
}

// watch has q reviewed when its pause ends. An owner without jobs is forgotten when it has no debt.
func (t *Turns[Owner]) watch(q *queue[Owner]) {
	if q.timer != nil {
		q.timer.Stop()
	}
	var after time.Duration
	if len(q.waiting) > 0 {
		after = t.pause(q)
	} else if q.running == 0 {
		if after = q.account.debt(time.Now()); after == 0 {
			delete(t.owners, q.owner)
		}
	}
	if after > 0 {
		q.timer = time.AfterFunc(after, func() {
			t.mu.Lock()
			defer t.mu.Unlock()
			if t.owners[q.owner] == q {
				t.review(q)
			}
		})
	}
}
