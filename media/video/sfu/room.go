package sfu

import (
	"crypto/sha256"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
)

const (
	speakerInterval = 100 * time.Millisecond
	// planInterval is the longest time between two plans. Most changes cause one in the next tick.
	planInterval = 250 * time.Millisecond
	// planPause for each member is the shortest, so that one busy page in a large room cannot occupy the router.
	planPause = time.Millisecond
)

// RoomConfig configures a Room.
type RoomConfig struct {
	Customer   string
	MaxSources int // cameras and screens at once, at all nodes
	// Voices returns the participants who speak now. No lock of this package is held during the call.
	Voices func() []selection.Voice
}

// Member is a participant, as the roster has it.
type Member struct {
	ID      string
	Node    string // the node of its call; empty for this one
	Peer    *Peer  // nil if it has no video, or is at another node
	Visible bool   // others may see it
	Sees    bool   // it may see others
}

// memberKey names a member between nodes.
type memberKey [12]byte

func keyOf(id string) memberKey {
	sum := sha256.Sum256([]byte(id))
	return memberKey(sum[:])
}

type member struct {
	Member
	key    memberKey
	tracks [video.Kinds]*track
	spoke  bool
}

// Room is a node's part of one conference's video. Its methods are safe for concurrent use.
type Room struct {
	router   *Router
	config   RoomConfig
	bytesOut atomic.Uint64
	limit    atomic.Uint32 // a selection.Limit

	// Only the router's goroutine uses these.
	speakers     selection.Speakers
	speakerTimer timer

	mu        sync.Mutex
	now       time.Duration // when the lock was taken
	members   []*member     // by recent speech, and then by joining
	byKey     map[memberKey]*member
	audience  []string // the other nodes that may get video
	tracks    []*track
	recording *recording
	planTimer timer
	plannedAt time.Duration
	scratch   []byte // for the datagram that is being written
}

// NewRoom opens a room without members. Close it.
func (r *Router) NewRoom(c RoomConfig) *Room {
	room := &Room{router: r, config: c, byKey: map[memberKey]*member{}, scratch: make([]byte, 0, maxDatagram)}
	r.add(room)
	return room
}

// maxDatagram has room for the largest payload with its headers and authentication tag.
const maxDatagram = video.MaxPayload + 64

func (r *Room) lock() {
	r.mu.Lock()
	r.now = r.router.now()
}

// replan brings the next plan forward.
func (r *Room) replan() {
	r.planTimer.next = min(r.planTimer.next, r.plannedAt+time.Duration(len(r.members))*planPause)
}

// SetMembers replaces the members. When it returns, no packet flows any more that they do not allow. A peer leaves any other room
// that it is in. recorder is the other node that records the conference, or empty.
func (r *Room) SetMembers(members []Member, recorder string) {
	for _, m := range members {
		if m.Peer != nil {
			m.Peer.moveTo(r)
		}
	}
	r.lock()
	defer r.mu.Unlock()
	defer r.replan()
	gone := make(map[string]*member, len(r.members))
	for _, m := range r.members {
		gone[m.ID] = m
	}
	r.audience = r.audience[:0]
	r.admit(recorder)
	for _, next := range members {
		m := gone[next.ID]
		if delete(gone, next.ID); m == nil {
			m = &member{key: keyOf(next.ID)}
			r.members, r.byKey[m.key] = append(r.members, m), m
			r.router.index(m.key, r, true)
		}
		if r.update(m, next); m.Sees {
			r.admit(m.Node)
		}
	}
	r.members = slices.DeleteFunc(r.members, func(m *member) bool { return gone[m.ID] != nil })
	for _, m := range gone {
		r.update(m, Member{ID: m.ID})
		delete(r.byKey, m.key)
		r.router.index(m.key, r, false)
	}
	for _, t := range r.tracks {
		t.dropSubscribers()
	}
}

// admit adds a node to the audience.
func (r *Room) admit(node string) {
	if node != "" && r.router.config.Send != nil && !slices.Contains(r.audience, node) {
		r.audience = append(r.audience, node)
	}
}

func (r *Room) update(m *member, next Member) {
	if p := next.Peer; p != nil && (p.room.Load() != r || p.closed) {
		next.Peer = nil
	}
	if m.Peer != nil && m.Peer != next.Peer {
		m.Peer.leave()
	}
	if !next.Visible || next.Node != m.Node {
		m.removeTracks()
	}
	if p := next.Peer; p != nil {
		if p.member != m {
			p.leave()
		}
		if p.member = m; !next.Sees {
			p.down.stop()
		}
	}
	m.Member = next
}

func (m *member) removeTracks() {
	for _, t := range m.tracks {
		if t != nil {
			t.remove()
		}
	}
}

// Close ends the room. Its peers stay usable.
func (r *Room) Close() {
	r.SetMembers(nil, "")
	r.router.remove(r)
	r.router.load.BytesOut.Add(r.bytesOut.Swap(0))
}

func (r *Room) tick() {
	var speaker string
	if now := r.router.now(); r.speakerTimer.due(now, speakerInterval) {
		speaker = r.speakers.Observe(r.config.Voices(), now)
	}
	r.lock()
	defer r.mu.Unlock()
	if speaker != "" {
		r.promote(speaker)
	}
	if r.planTimer.due(r.now, planInterval) {
		r.plannedAt = r.now
		r.plan()
	}
	for _, t := range r.tracks {
		for _, l := range t.layers {
			l.tick()
		}
	}
	for _, m := range r.members {
		if m.Peer != nil {
			m.Peer.tick(r)
		}
	}
}

// promote makes a member the latest speaker.
func (r *Room) promote(id string) {
	if m := r.byKey[keyOf(id)]; m != nil {
		copy(r.members[1:], r.members[:slices.Index(r.members, m)])
		r.members[0], m.spoke = m, true
		r.replan()
	}
}
