package callflow

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Where no carrier takes a call from here, a node of another site makes it: carriers may be in reach from there,
// or have room. The call keeps its trace and its stay.

// Reroute is a call that another node is to make.
type Reroute struct {
	Call          store.Call
	Steps         int64 // of its trace
	Room          store.Room
	Role          store.Role
	By            string
	Inviter       []int16 // the recorded name of who asks, at 8 kHz
	InviterNumber string
	Stay          billing.StayState
	Tried         []string         // sites that could not make it
	Asked         bool             // somebody waits to be told of it
	Joins         bool             `json:",omitempty"` // and also that it has led into the conference: by an empty cause
	Back          *roster.Standing `json:",omitempty"`
	Steering      *Steering        `json:",omitempty"`
}

// ErrUnsure: the answer of another node did not come, which may make the call all the same.
var ErrUnsure = errors.New("it is not known whether the node makes the call")

const (
	// rerouteTime bounds the question whether a node makes a call.
	rerouteTime = 3 * time.Second
	// fateTime is how long somebody waits to be told what has come of a rerouted call: it has rung, or has
	// been answered, by then.
	fateTime = 5 * time.Minute
)

// rerouted are the calls of this node that others make, and who is to be told of them.
type rerouted struct {
	mu    sync.Mutex
	calls map[store.CallID]awaited
}

type awaited struct {
	told  func(store.ReleaseCause)
	until time.Time
}

// wait has somebody told of a call. It forgets those of which nothing was heard.
func (r *rerouted) wait(id store.CallID, told func(store.ReleaseCause), now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.calls == nil {
		r.calls = map[store.CallID]awaited{}
	}
	for id, a := range r.calls {
		if now.After(a.until) {
			delete(r.calls, id)
		}
	}
	r.calls[id] = awaited{told, now.Add(fateTime)}
}

func (r *rerouted) awaits(id store.CallID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.calls[id].told != nil
}

func (r *rerouted) take(id store.CallID) func(store.ReleaseCause) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a := r.calls[id]
	delete(r.calls, id)
	return a.told
}

// reroute has a node of another site make the call, and says whether one does.
func (c *call) reroute() bool {
	foci, in := c.engine.config.Foci, c.invitation
	if foci == nil {
		return false
	}
	in.tried = append(in.tried, c.engine.config.Place.Site)
	for _, node := range foci.Elsewhere() {
		if c.stay == nil || slices.Contains(in.tried, node.Site) {
			continue
		}
		in.tried = append(in.tried, node.Site)
		if c.rerouteTo(node, "no carrier takes the call from here") {
			return true
		}
	}
	return false
}

func (c *call) rerouteTo(node store.Place, why string) bool {
	e, in, now := c.engine, c.invitation, c.now()
	c.step("reroute", ok, fmt.Sprintf("to node %s at site %s: %s", node.Node, node.Site, why))
	c.flush()
	r := Reroute{Call: c.row, Steps: c.seq, Room: *c.room, Role: c.role, By: in.By, InviterNumber: in.InviterNumber, Stay: c.stay.State(now), Tried: in.tried, Asked: in.Told != nil, Joins: true, Back: in.Back, Steering: in.Steering}
	if in.Inviter != nil {
		r.Inviter = in.Inviter.PCM(prompt.Narrowband)
	}
	if r.Asked {
		told, joined := in.Told, in.Joined
		e.rerouted.wait(c.row.ID, func(cause store.ReleaseCause) {
			if cause != "" {
				told(cause)
			} else if joined != nil {
				joined()
			}
		}, now)
	}
	ctx, cancel := context.WithTimeout(context.Background(), rerouteTime)
	defer cancel()
	err := e.config.Foci.Reroute(ctx, node, r)
	if err == nil {
		c.stay, c.gone = nil, true
		return true
	}
	e.rerouted.take(c.row.ID)
	c.step("reroute", failed, err.Error())
	if errors.Is(err, ErrUnsure) { // nobody else may call, and a record of this node would be wrong
		c.stay.Disown()
		c.stay = nil
	}
	return false
}

// Reroute makes a call that the node from could not make.
func (e *Engine) Reroute(ctx context.Context, from store.Place, r Reroute) error {
	if why := e.refuses(); why != "" {
		return fmt.Errorf("%w: %s", ErrNodeBusy, why)
	}
	c := makeCall(e, r.Call)
	c.row.Node, c.seq, c.room, c.role, c.talk = e.config.Place, r.Steps, &r.Room, r.Role, talkWith(r.Room)
	c.invitation = &Invitation{Room: r.Room, Role: r.Role, By: r.By, InviterNumber: r.InviterNumber, Back: r.Back, Steering: r.Steering, tried: r.Tried}
	c.steerBy(r.Steering)
	c.live.Store(c.view()) // the other node has told that it has started
	if name := recordedName(r.Inviter, prompt.Narrowband); name != nil {
		c.invitation.Inviter = name
	}
	if r.Asked {
		c.invitation.Told = func(cause store.ReleaseCause) { e.tellOrigin(from, r.Call.ID, cause) }
	}
	if r.Asked && r.Joins {
		c.invitation.Joined = func() { e.inform(func(context.Context) { e.tellOrigin(from, r.Call.ID, "") }) }
	}
	c.follow(e.config.Tracer.Call(c.row))
	if !e.begin(c) {
		return fmt.Errorf("%w: it has as many as it may", ErrNodeBusy)
	}
	// It has not been answered, and will be in a ring's time at the latest.
	r.Stay.Participant.Focus, r.Stay.Participant.JoinedAt, r.Stay.Lasted = e.config.Place, c.now().Add(ringTime), -ringTime
	var err error
	if c.stay, err = e.config.Billing.Resume(ctx, r.Stay, c.now(), e.config.Place, e.config.Incarnation); err != nil {
		c.log().Warn("the store could not be told yet which node settles the stay", "error", err)
	}
	wanted, unring := context.WithCancel(context.Background())
	c.invitation.Over = wanted.Done()
	c.dialUntil(unring)
	return nil
}

func (e *Engine) tellOrigin(node store.Place, id store.CallID, cause store.ReleaseCause) {
	ctx, cancel := context.WithTimeout(context.Background(), rerouteTime)
	defer cancel()
	if err := e.config.Foci.Fate(ctx, node, id, cause); err != nil {
		e.config.Logger.Info("who asked for a call could not be told what has come of it", "call", id, "error", err)
	}
}

// Fate takes what has come of a call that another node has made for this one.
func (e *Engine) Fate(id store.CallID, cause store.ReleaseCause) {
	if told := e.rerouted.take(id); told != nil {
		told(cause)
	}
}
