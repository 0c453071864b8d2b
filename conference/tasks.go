package conference

import "sync"

// tasks are goroutines that their owner waits for.
type tasks struct {
	mu     sync.Mutex
	closed bool
	runs   sync.WaitGroup
}

// begin starts a task. It returns false if that is too late.
func (t *tasks) begin(f func()) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.closed {
		t.runs.Go(f)
	}
	return !t.closed
}

// end waits for all tasks, and prevents new ones.
func (t *tasks) end() {
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()
	t.runs.Wait()
}
