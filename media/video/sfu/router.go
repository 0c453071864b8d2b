package sfu

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
)

// tickInterval is that of NACKs, feedback and padding. Forwarding does not wait for it.
const tickInterval = 20 * time.Millisecond

// Config configures a Router.
type Config struct {
	// Send sends a datagram to the router of another node, encrypted, and does not block. It is nil outside a cluster.
	Send func(node string, datagram []byte)
	// MaxBitrate is the bit/s sent above which video is shed; 0 means no limit.
	MaxBitrate int
	Clock      clockwork.Clock
	Logger     hclog.Logger
}

// Router forwards the video of a node. Create one with NewRouter, and call Run.
type Router struct {
	config Config
	began  time.Time
	opened chan struct{} // wakes Run, which has no timer without rooms
	load   load

	mu      sync.RWMutex
	rooms   []*Room               // replaced, never changed
	roomsOf map[memberKey][]*Room // likewise; there are two while a conference moves or is split
	routes  map[string]*route     // by node
}

// NewRouter returns a router without rooms.
func NewRouter(c Config) *Router {
	return &Router{
		config: c, opened: make(chan struct{}, 1), roomsOf: map[memberKey][]*Room{}, routes: map[string]*route{},
		began: c.Clock.Now().Add(-time.Hour), // so that a zero time is long ago
		load:  load{customers: map[string]*customerLoad{}},
	}
}

func (r *Router) now() time.Duration { return r.config.Clock.Since(r.began) }

// Run does the periodic work until ctx is done.
func (r *Router) Run(ctx context.Context) error {
	ticker := r.config.Clock.NewTicker(tickInterval)
	defer ticker.Stop()
	for idle := false; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-r.opened:
			if idle {
				idle = false
				ticker.Reset(tickInterval)
			}
		case <-ticker.Chan():
			if idle = r.tick() == 0; idle {
				ticker.Stop()
			}
		}
	}
}

// tick returns the number of rooms.
func (r *Router) tick() int {
	rooms := r.allRooms()
	for _, room := range rooms {
		if contain.Do("video", r.config.Logger, func() error { room.tick(); return nil }) != nil {
			r.remove(room) // its state may be inconsistent
		}
	}
	return len(rooms)
}

func (r *Router) allRooms() []*Room {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.rooms
}

func (r *Router) add(room *Room) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rooms = append(slices.Clip(r.rooms), room)
	pacing.Wake(r.opened)
}

func (r *Router) remove(room *Room) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rooms = without(r.rooms, room)
}

// index records whether a room has a member, so that it gets the datagrams about that member.
func (r *Router) index(key memberKey, room *Room, has bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	rooms := without(r.roomsOf[key], room)
	if has {
		rooms = append(rooms, room)
	}
	r.roomsOf[key] = rooms
	if len(rooms) == 0 {
		delete(r.roomsOf, key)
	}
}

// without returns a copy of list without item, so that a loop over list may continue.
func without[T comparable](list []T, item T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(other T) bool { return other == item })
}

// timer limits how often something is done. The zero value is due.
type timer struct{ next time.Duration }

func (t *timer) due(now, interval time.Duration) bool {
	if now < t.next {
		return false
	}
	t.next = now + interval
	return true
}
