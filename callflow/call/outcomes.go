package call

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/store"
)

const (
	// incidentPause is how long after the last failover from a node the next one begins a new incident.
	incidentPause = 2 * time.Minute
	// incidentTime is how long an incident is reported.
	incidentTime = 24 * time.Hour
)

type outcome uint8

const (
	withdrawn outcome = iota // another node decides, and counts it
	moved
	kept
	lost
)

// Counts has the outcomes of failovers and handovers. Each call is counted at one node.
type Counts struct {
	Moved uint64 // calls of other nodes that continue here
	Kept  uint64 // calls that stay here, because another node has not reached their endpoints
	Lost  uint64 // calls that have ended, because no node that could continue them has reached their endpoints
}

func (c *Counts) add(o outcome) {
	switch o {
	case moved:
		c.Moved++
	case kept:
		c.Kept++
	case lost:
		c.Lost++
	}
}

// Totals are counts since the node started.
type Totals struct {
	Counts
	Unreached uint64 // the lost calls that were another node's
	Given     uint64 // calls that this node has handed over
	Taken     uint64 // calls that another node has taken from this one
}

// note counts the outcome of a takeover or an offer.
func (t *Totals) note(o outcome) {
	if t.add(o); o == lost {
		t.Unreached++
	}
}

// Incident has the counts for the latest failure, stall or stop of a node. Of other handovers it has only the lost calls.
type Incident struct {
	Counts
	Node          string
	Pending       int // calls whose endpoints this node is still trying to reach
	Revived       int // calls of this node that go on, although another node has counted them as lost
	Since, Latest time.Time

	revived map[store.CallID]bool
	foreign *runID // nil for a node of this site
	// stopped is the run whose stop has handed stopMoved of the calls over.
	stopped   runID
	stopMoved uint64
}

// forgetStop takes out the calls that a stop has moved, because the incident is now about a later run of the node.
func (i *Incident) forgetStop() { i.Moved, i.stopMoved = i.Moved-i.stopMoved, 0 }

// runID names one run of a node.
type runID struct {
	node        store.Place
	incarnation int64
}

// Outcomes counts what has become of calls. Any goroutine may use it.
type Outcomes struct {
	clock clockwork.Clock

	mu        sync.Mutex
	totals    Totals
	incidents map[string]*Incident // by node
}

// Totals returns the counts since the node started.
func (o *Outcomes) Totals() Totals {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.totals
}

// Incidents returns the recent ones, by node name.
func (o *Outcomes) Incidents() (list []Incident) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, node := range slices.Sorted(maps.Keys(o.incidents)) {
		if i := o.incidents[node]; o.clock.Since(i.Latest) < incidentTime {
			list = append(list, *i)
		} else {
			delete(o.incidents, node)
		}
	}
	return list
}

// begin notes an attempt to take a call over from a node. Call done once.
func (o *Outcomes) begin(of runID, why ownership.Reason) (done func(outcome)) {
	node := of.node.Node
	if goesOn(why) {
		return func(result outcome) { o.count(node, why, result) }
	}
	o.update(node, func(i *Incident) {
		if i.Pending++; of.incarnation > i.stopped.incarnation {
			i.forgetStop()
		}
	})
	return func(result outcome) {
		o.update(node, func(i *Incident) {
			i.Pending--
			i.add(result)
			o.totals.note(result)
			if why == ownership.ForStop && result == moved {
				i.stopped, i.stopMoved = of, i.stopMoved+1
			}
		})
	}
}

// count notes the outcome for a call of a node.
func (o *Outcomes) count(node string, why ownership.Reason, result outcome) {
	if !goesOn(why) || result == lost {
		o.update(node, func(i *Incident) { i.add(result) })
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.totals.note(result)
}

// Revived notes a call that a node of that name keeps after another one has given it up. It may be called repeatedly.
func (o *Outcomes) Revived(node string, id store.CallID) {
	o.update(node, func(i *Incident) {
		if i.revived == nil {
			i.revived = map[store.CallID]bool{}
		}
		i.revived[id] = true
		i.Revived = len(i.revived)
	})
}

// expectForeign notes the run of another site's node whose calls are about to be taken over.
func (o *Outcomes) expectForeign(node store.Place, incarnation int64) {
	o.update(node.Node, func(i *Incident) { i.foreign = &runID{node, incarnation} })
}

// Review corrects the incidents of other sites' nodes that have only stalled, or were cut off. A standby site does not end a call that
// it cannot reach, so such a node still has it. It also keeps a stop apart from a failure of the node's next run.
func (o *Outcomes) Review(run func(store.Place, int64) NodeRun) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, i := range o.incidents {
		if f := i.foreign; f != nil && run(f.node, f.incarnation).Heard.After(i.Latest) {
			i.Kept, i.Lost = i.Kept+i.Lost, 0
		}
		if i.stopMoved > 0 && run(i.stopped.node, i.stopped.incarnation).FailedAgain {
			i.forgetStop()
		}
	}
}

// LostInStop counts the calls that another node has ended as it stopped.
func (o *Outcomes) LostInStop(node string, calls uint32) {
	o.update(node, func(i *Incident) { i.Lost, o.totals.Lost = i.Lost+uint64(calls), o.totals.Lost+uint64(calls) })
}

// departed notes a call that continues at another node.
func (o *Outcomes) departed(given bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if given {
		o.totals.Given++
	} else {
		o.totals.Taken++
	}
}

func (o *Outcomes) update(node string, change func(*Incident)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	now, i := o.clock.Now(), o.incidents[node]
	if i == nil || i.Pending == 0 && now.Sub(i.Latest) > incidentPause {
		if o.incidents == nil {
			o.incidents = map[string]*Incident{}
		}
		i = &Incident{Node: node, Since: now}
		o.incidents[node] = i
	}
	i.Latest = now
	change(i)
}
