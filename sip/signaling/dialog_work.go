package signaling

import (
	"slices"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/stack"
)

// dialogWorker runs a dialog's events and timers in order. It has a goroutine only while there is work; otherwise at most a
// timer is set. A call is idle for nearly all of its time, and a goroutine's stack would be most of a dialog's memory.
// Dialog.mu guards the fields.
type dialogWorker struct {
	dialog  *Dialog
	queue   []event // at most maxQueue
	serving bool    // the endpoint waits for the dialog
	working bool    // the goroutine is running
	alarm   clockwork.Timer
	arrived chan struct{} // tells Dial of a queued event; nil in an inbound call
	onBye   func()        // see InterruptOnBye; may be nil
}

// InterruptOnBye is for a handler that waits. It has a BYE that is queued behind that handler call interrupt, which must not block.
func (d *Dialog) InterruptOnBye(interrupt func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.worker.onBye = interrupt
	d.worker.noticeBye()
}

// noticeBye is called with the lock held.
func (w *dialogWorker) noticeBye() {
	if w.onBye != nil && slices.ContainsFunc(w.queue, func(ev event) bool { return ev.tx != nil && ev.tx.method == "BYE" }) {
		w.onBye()
	}
}

// serve starts serving the dialog, whose end the endpoint then waits for. It returns false if the endpoint has stopped.
func (w *dialogWorker) serve() bool {
	d := w.dialog
	if !d.endpoint.tasks.callGroup.add() {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	w.serving = true
	w.start()
	return true
}

// enqueue queues an event. It never blocks.
func (w *dialogWorker) enqueue(ev event) error {
	d := w.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.finished {
		return errDialogOver
	}
	if len(w.queue) >= maxQueue {
		return errQueueFull
	}
	w.queue = append(w.queue, ev)
	w.noticeBye()
	w.start()
	w.announce()
	return nil
}

// announce signals Dial to check the queue.
func (w *dialogWorker) announce() {
	pacing.Wake(w.arrived)
}

// extract removes and returns the events that match, from a dialog that is not served yet.
func (w *dialogWorker) extract(match func(event) bool) (found []event) {
	d := w.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	var rest []event
	for _, ev := range w.queue {
		if match(ev) {
			found = append(found, ev)
		} else {
			rest = append(rest, ev)
		}
	}
	w.queue = rest
	return found
}

// wake runs the worker after the dialog's end is decided, or a deadline has changed or passed.
func (w *dialogWorker) wake() {
	d := w.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	w.start()
}

// start starts the goroutine, unless it is running. The lock is held.
func (w *dialogWorker) start() {
	if !w.serving || w.working {
		return
	}
	w.working = true
	if w.alarm != nil {
		w.alarm.Stop()
	}
	go w.work()
}

// work is the goroutine.
func (w *dialogWorker) work() {
	stack.Reserve()
	d := w.dialog
	defer d.endpoint.tasks.recovered("goroutine")
	over := true // also if something panics
	defer func() {
		if over {
			d.finish(End{By: ByLocal, Cause: CauseTransport}, true)
			w.close()
			d.endpoint.tasks.callGroup.done()
		}
	}()
	for {
		ev, duty := w.next()
		switch duty {
		case rest:
			over = false
			return
		case end:
			return
		case tick:
			w.tick()
		case take:
			d.uas.handle(ev)
		}
	}
}

// duty is the kind of work that a dialog needs.
type duty uint8

const (
	rest duty = iota // nothing, until wake: the goroutine ends
	take             // the event is to be handled
	tick             // something is due
	end              // the dialog is over
)

// next returns the next piece of work. If there is none, another goroutine may start at once.
func (w *dialogWorker) next() (event, duty) {
	d := w.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.finished {
		return event{}, end // working stays set, so no goroutine starts again
	}
	if len(w.queue) > 0 {
		ev := w.queue[0]
		w.queue = w.queue[1:]
		if len(w.queue) == 0 {
			w.queue = nil
		}
		return ev, take
	}
	clock := d.endpoint.config.Clock
	due := w.due()
	if !due.IsZero() {
		left := due.Sub(clock.Now())
		if left <= 0 {
			return event{}, tick
		}
		if w.alarm == nil {
			w.alarm = clock.AfterFunc(left, w.wake)
		} else {
			w.alarm.Reset(left)
		}
	}
	w.working = false
	return event{}, rest
}

// due returns when tick next has work, or zero for never. The dialog's worker goroutine holds the lock.
func (w *dialogWorker) due() (first time.Time) {
	d := w.dialog
	times := []time.Time{d.timer.refreshAt(), d.timer.expiresAt()}
	if u := d.uas.unacked; u != nil {
		times = append(times, u.next, u.deadline)
	}
	if d.early != nil && d.early.unpracked != nil {
		times = append(times, d.early.unpracked.next, d.early.unpracked.deadline)
	}
	for _, t := range times {
		if !t.IsZero() && (first.IsZero() || t.Before(first)) {
			first = t
		}
	}
	return first
}

// tick handles the expired timers.
func (w *dialogWorker) tick() {
	d := w.dialog
	now := d.endpoint.config.Clock.Now()
	if d.uas.unacked != nil {
		d.uas.resend(now)
	}
	if d.early != nil && d.early.unpracked != nil {
		d.uas.retransmitReliable(now)
	}
	d.mu.Lock()
	expires, refresh := d.timer.expiresAt(), d.timer.refreshAt()
	due := !refresh.IsZero() && !now.Before(refresh)
	if due {
		d.timer.asked = true
	}
	expired := !expires.IsZero() && !now.Before(expires)
	if expired && d.persistent.Load() {
		d.timer, expired, due = sessionTimer{}, false, false
	}
	d.mu.Unlock()
	if expired {
		d.finish(End{By: ByLocal, Cause: CauseSessionExpired}, true,
			Reason{Protocol: "SIP", Cause: 408, Text: "Session timer expired"}.header()...)
		return
	}
	if due {
		// Not here: the peer's requests must not wait for the answer.
		d.endpoint.tasks.spawn(d.uac.refresh)
	}
}

// close responds to the remaining requests and notifies the handler.
func (w *dialogWorker) close() {
	d := w.dialog
	d.mu.Lock()
	left := append(d.uas.deferred, w.queue...)
	w.queue = nil
	established, end := d.established && !d.tentative, d.end.Get()
	d.mu.Unlock()
	select {
	case <-d.settled: // the ACK has arrived
	default:
		defer close(d.settled)
	}
	for _, ev := range left {
		if ev.tx != nil {
			ev.tx.reject(481, "")
		}
	}
	if established {
		defer d.endpoint.tasks.recovered("dialog handler")
		d.handler.Ended(end)
	}
}
