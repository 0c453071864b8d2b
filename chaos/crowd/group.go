package crowd

import (
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/crowd/signature"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// firstHandset is the lowest id of a group's member. It is beyond those of callers in rooms.
const firstHandset = 10_000_000

// Group carries the audio of calls that somebody else makes and controls, and that may come to hear one another. Their signatures stay
// theirs until the group is closed, so a recording of one is recognized after its call has ended.
type Group struct {
	crowd    *Crowd
	room     *room
	handsets []*Caller
}

// Recording returns the signature, in µ-law, that a recorded sound such as the music on hold must have. Every later group recognizes
// it by id, which must be negative.
func (c *Crowd) Recording(id int) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	pair, _ := c.signatures.Assign(id, signature.Everywhere) // the book is still nearly empty
	c.recordings[id] = pair
	return pair.Loop()
}

// Group returns an empty group, whose name must be unique. Its methods are for one goroutine.
func (c *Crowd) Group(name string) *Group {
	c.mu.Lock()
	defer c.mu.Unlock()
	g := &Group{crowd: c, room: &room{name: name, group: true}}
	for id, pair := range c.recordings {
		g.room.enter(g.newMember(id, pair))
	}
	return g
}

func (g *Group) newMember(id int, pair signature.Pair) *Caller {
	now := time.Now()
	who := &Caller{crowd: g.crowd, pair: pair, room: g.room, id: id, ended: make(chan struct{}), pressed: now}
	who.over = sync.OnceFunc(func() { close(who.ended) })
	who.since.Store(now.UnixNano())
	return who
}

// Add speaks and listens for an answered call with [caller.Dial.Apart], until it ends.
func (g *Group) Add(call *caller.Call) (*Caller, error) {
	c := g.crowd
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed.IsZero() {
		return nil, net.ErrClosed
	}
	c.forget(time.Now().Add(-signatureRetention))
	c.handsets++
	id := firstHandset + c.handsets
	pair, free := c.signatures.Assign(id, g.room.name)
	if !free {
		return nil, fmt.Errorf("call %s: there are more callers than signatures", call.ID())
	}
	who := g.newMember(id, pair)
	g.handsets = append(g.handsets, who)
	g.room.enter(who)
	return who, c.connect(who, call, caller.NewVoice(pair.Loop()))
}

// Close frees the group's signatures. Its calls must have ended.
func (g *Group) Close() {
	for _, who := range g.handsets {
		g.crowd.gone(who, time.Now())
	}
}

// Hearing reports whether the caller hears somebody now.
func (c *Caller) Hearing(id int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.looked.Sub(c.heard) < silentFrom && slices.ContainsFunc(c.hearing.open, func(o span) bool { return o.Who == id })
}

// Heard returns the voices that the caller has heard, with their times.
func (c *Caller) Heard() []history.Span {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hearing.all()
}
