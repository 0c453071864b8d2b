package crowd

import (
	"context"
	"slices"
	"sync"
	"time"
)

// wheel does something for each line once in a turn, a part of the lines at a time, so
// that the work is spread evenly.
type wheel struct {
	every time.Duration // between two parts
	do    func(*callAudio) (goesOn bool)
	done  func() // after each part

	mu    sync.Mutex
	over  bool // nothing turns any more
	parts [][]*callAudio
	next  int // the part that the next line comes into
}

func newWheel(turn time.Duration, parts int, do func(*callAudio) bool, done func()) *wheel {
	return &wheel{every: turn / time.Duration(parts), do: do, done: done, parts: make([][]*callAudio, parts)}
}

// add has the wheel serve a line, and let its socket go in the end.
func (w *wheel) add(l *callAudio) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.over {
		l.audio.release()
		return
	}
	w.parts[w.next] = append(w.parts[w.next], l)
	w.next = (w.next + 1) % len(w.parts)
}

// stallThreshold is how late a wheel may be and still do all that it has missed.
const stallThreshold = time.Second

// run turns until ctx is done.
func (w *wheel) run(ctx context.Context) error {
	timer := time.NewTimer(0)
	defer timer.Stop()
	defer w.stop()
	for due, part := time.Now(), 0; ; part = (part + 1) % len(w.parts) {
		select {
		case <-timer.C:
		case <-ctx.Done():
			return nil
		}
		w.turn(part)
		due = due.Add(w.every)
		if now := time.Now(); now.Sub(due) > stallThreshold {
			due = now // the machine stood still: that is over
		}
		timer.Reset(time.Until(due))
	}
}

// turn does a part. Lines may be added meanwhile.
func (w *wheel) turn(part int) {
	w.mu.Lock()
	lines := w.parts[part]
	w.mu.Unlock()
	var over []*callAudio
	for _, l := range lines {
		if !w.do(l) {
			over = append(over, l)
		}
	}
	w.done()
	if len(over) == 0 {
		return
	}
	for _, l := range over {
		l.audio.release()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.parts[part] = slices.DeleteFunc(w.parts[part], func(l *callAudio) bool { return slices.Contains(over, l) })
}

func (w *wheel) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.over = true
	for _, lines := range w.parts {
		for _, l := range lines {
			l.audio.release()
		}
	}
}
