package outbound

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
)

// One node may wait for a call that another one rings. Each of the two watches the other, so that a caller does not wait for a call
// that is lost, and a phone does not ring for a caller who is.

// maxWatch outlasts the longest ring time, which is that of an emergency call.
const maxWatch = store.EmergencyTimeout + JoinTimeout

// watch is a condition that is checked while a call may ring.
type watch struct {
	over, due func() bool
	action    func()
	until     time.Time
}

type watches struct {
	mu   sync.Mutex
	list []watch
}

// addWatch polls two conditions. As soon as due holds, it runs action once; the call may have ended by then. If over holds first, the
// watch ends without the action.
func (d *Dialer) addWatch(over, due func() bool, action func()) {
	d.watches.mu.Lock()
	defer d.watches.mu.Unlock()
	d.watches.list = append(d.watches.list, watch{over, due, action, d.node.Clock.Now().Add(maxWatch)})
}

// tolerance is how long a silent node is waited for.
type tolerance struct {
	grace      time.Duration
	partitions bool // the grace begins only after a short partition from its site
}

var (
	forStall     = tolerance{grace: call.StallGrace}
	forPartition = tolerance{grace: call.StallGrace, partitions: true}
	// untilRedial ends before the next focus of a bridge calls the target of its transfer again.
	untilRedial = tolerance{grace: time.Second, partitions: true}
)

// tolerances returns how long the phone rings on for a silent fork.
func (r Ringing) tolerances() []tolerance {
	switch {
	case r.Answered:
		return []tolerance{{}}
	case r.Transfer:
		return []tolerance{forStall, untilRedial}
	}
	return []tolerance{forStall}
}

// whenLost is when for another node's restart or stop, or a silence that outlasts p.
func (d *Dialer) whenLost(node store.Place, p tolerance, over func() bool, action func()) {
	if node == d.node.Place || d.config.Watch == nil {
		return
	}
	state, heard := d.config.Watch(node), d.node.Clock.Now()
	excused := heard
	d.addWatch(over, func() bool {
		silent, gone := state()
		now := d.node.Clock.Now()
		if !silent && !d.config.Silent.Has(node.Site) {
			heard = now
		}
		if !silent || p.partitions && d.config.Silent.Excuses(node.Site, now.Sub(heard)) {
			excused = now
		}
		return gone || silent && now.Sub(excused) > p.grace
	}, action)
}

// whenCutOff tells a caller who waits for a node once that node's site is silent.
func (d *Dialer) whenCutOff(node store.Place, w Waiting, over func() bool) {
	if w.cutOff != nil && node.Site != d.node.Place.Site {
		d.addWatch(over, func() bool { return d.config.Silent.Has(node.Site) }, w.cutOff)
	}
}

// Poll checks the calls that involve other nodes. Call it about once a second.
func (d *Dialer) Poll() {
	now := d.node.Clock.Now()
	d.ringing.expire(now)
	d.watches.mu.Lock()
	defer d.watches.mu.Unlock()
	d.watches.list = slices.DeleteFunc(d.watches.list, func(w watch) bool {
		if w.over() {
			return true
		}
		due := w.due()
		if due {
			d.node.Tasks.Go("call out", w.action)
		}
		return due || now.After(w.until)
	})
}

// maxRepeats is how often an RPC is sent again. With their timeouts, the attempts outlast a short partition.
const maxRepeats = 20

// repeat sends an RPC that has failed again at the next poll, up to a number of times.
func (d *Dialer) repeat(times int, send func(context.Context) error) {
	d.addWatch(func() bool { return times == 0 }, func() bool { return true }, func() {
		ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
		defer cancel()
		if send(ctx) != nil {
			d.repeat(times-1, send)
		}
	})
}
