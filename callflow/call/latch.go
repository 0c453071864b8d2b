package call

import "sync"

// Latch is a signal that any goroutine can set once. The zero value is ready.
type Latch struct {
	mu   sync.Mutex
	set  bool
	done chan struct{} // made on demand: most latches are never waited for
}

// Set sets the signal.
func (l *Latch) Set() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.set && l.done != nil {
		close(l.done)
	}
	l.set = true
}

// IsSet reports whether Set has been called.
func (l *Latch) IsSet() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.set
}

// Done returns a channel that Set closes.
func (l *Latch) Done() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.done == nil {
		l.done = make(chan struct{})
		if l.set {
			close(l.done)
		}
	}
	return l.done
}
