package concurrency

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
)

// Saved is a counted call's share of its checkpoint. Its JSON is the format between nodes.
type Saved struct {
	Counted []string `json:"Counted,omitempty"` // the keys of its limits
}

// counted is the call.Part that keeps a call in a Counter.
type counted struct {
	call.NopPart
	counter *Counter
	call    *call.Call
	keys    []string
}

// Restore counts a call that fails over to this node.
func (n *Counter) Restore(c *call.Call, cp *call.Checkpoint) error {
	var saved Saved
	err := cp.Decode(&saved)
	if err == nil && len(saved.Counted) > 0 {
		n.keep(c, saved.Counted)
	}
	return err
}

// keep counts an admitted call.
func (n *Counter) keep(c *call.Call, keys []string) {
	p, found := call.Find[*counted](c)
	if !found {
		p = &counted{counter: n, call: c}
		c.Attach(p)
	}
	p.keys = append(p.keys, keys...)
	n.list(c.Row.ID, keys, func() time.Time { return time.Time{} })
}

func (p *counted) Save() any { return Saved{p.keys} }

func (p *counted) Handle(e call.Event) bool {
	switch e.(type) {
	case call.Resumed: // an earlier copy of the call at this node may have closed since Restore
		p.counter.list(p.call.Row.ID, p.keys, func() time.Time { return time.Time{} })
	case call.Closing:
		p.counter.remove(p.call.Row.ID, p.keys)
	}
	return false
}
