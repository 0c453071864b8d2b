package outbound

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// One node may wait for a call that another one rings. Each of the two watches the other, so that a caller does not wait for a call
// that is lost, and a phone does not ring for a caller who is.

// watch is a condition that is checked while a call may ring.
type watch struct {
	over, due func() bool
	then      func()
	until     time.Time
}

type watches struct {
	mu   sync.Mutex
	list []watch
}

// when calls then once if due becomes true before over does. The call may have ended by then.
func (d *Dialer) when(over, due func() bool, then func()) {
	d.watches.mu.Lock()
	defer d.watches.mu.Unlock()
	d.watches.list = append(d.watches.list, watch{over, due, then, d.node.Clock.Now().Add(max(d.node.RingTime, RingTimeout) + JoinTimeout)})
}

// whenLost is when for another node's failure, restart or stop.
func (d *Dialer) whenLost(node store.Place, over func() bool, then func()) {
	if node != d.node.Place && d.config.Watch != nil {
		d.when(over, d.config.Watch(node), then)
	}
}

// Poll checks the calls that involve other nodes. Call it about once a second.
func (d *Dialer) Poll() {
	now := d.node.Clock.Now()
	d.watches.mu.Lock()
	defer d.watches.mu.Unlock()
	d.watches.list = slices.DeleteFunc(d.watches.list, func(w watch) bool {
		if w.over() {
			return true
		}
		due := w.due()
		if due {
			d.node.Tasks.Go("call out", w.then)
		}
		return due || now.After(w.until)
	})
}

// maxRepeats is how often a final report is sent again. With their timeouts, the attempts outlast a short partition.
const maxRepeats = 10

// lostReport is a final report that may not have arrived. Without it, the fork keeps its stay open until its ring time is over.
type lostReport struct {
	Rung
	to      store.Place
	repeats int
}

// repeat sends it again at the next poll.
func (r lostReport) repeat(d *Dialer) {
	d.when(func() bool { return r.repeats == maxRepeats }, func() bool { return true }, func() {
		ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
		defer cancel()
		if _, err := d.config.Ringers.Rung(ctx, r.to, r.Rung); err != nil {
			lostReport{r.Rung, r.to, r.repeats + 1}.repeat(d)
		}
	})
}
