package sfu

import (
	"crypto/sha256"
	"fmt"
	"maps"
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
	// NoScreen limits a visible member to its camera.
	NoScreen bool
	// Group identifies its breakout room, and is 0 in the main room. Members see only their own room, and those who broadcast.
	Group      int64
	Broadcasts bool
}

// maySend reports whether the member may have a track of this kind.
func (m Member) maySend(kind video.Kind) bool {
	return m.Visible && (kind != video.Screen || !m.NoScreen)
}

// shownIn reports whether the viewers of a room may see the member.
func (m Member) shownIn(group int64) bool { return m.Visible && (m.Group == group || m.Broadcasts) }

// memberKey names a member between nodes. It depends on the member's room, so video passes only if both nodes agree on that.
type memberKey [12]byte

func keyOf(m Member) memberKey {
	name := m.ID
	if m.Group != 0 || m.Broadcasts {
		name = fmt.Sprintf("%s in %d %t", m.ID, m.Group, m.Broadcasts)
	}
	sum := sha256.Sum256([]byte(name))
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

	speakerTimer timer // only the router's goroutine uses it

	mu        sync.Mutex
	now       time.Duration // when the lock was taken
	members   []*member     // by recent speech, and then by joining
	byKey     map[memberKey]*member
	audience  []string                      // the other nodes that may get video
	speakers  map[int64]*selection.Speakers // by Member.Group
	tracks    []*track
	recording *recording
	planTimer timer
	plannedAt time.Duration
	scratch   []byte // for the datagram that is being written
}

// NewRoom opens a room without members. Close it.
func (r *Router) NewRoom(c RoomConfig) *Room {
	room := &Room{router: r, config: c, byKey: map[memberKey]*member{}, speakers: map[int64]*selection.Speakers{},
		scratch: make([]byte, 0, maxDatagram)}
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
		if m != nil && m.Group == next.Group && m.Broadcasts == next.Broadcasts {
			delete(gone, next.ID)
		} else { // in another room it is a new member, so that none of its streams continues
			m = &member{key: keyOf(next)}
			r.members, r.byKey[m.key] = append(r.members, m), m
			r.router.index(m.key, r, true)
		}
		r.update(m, next)
		if m.Sees {
			r.admit(m.Node)
		}
	}
	r.members = slices.DeleteFunc(r.members, func(m *member) bool { return gone[m.ID] == m })
	for _, m := range gone {
		r.update(m, Member{ID: m.ID})
		delete(r.byKey, m.key)
		r.router.index(m.key, r, false)
	}
	for _, t := range r.tracks {
		t.dropSubscribers()
	}
	maps.DeleteFunc(r.speakers, func(group int64, _ *selection.Speakers) bool {
		return !slices.ContainsFunc(members, func(m Member) bool { return m.Group == group })
	})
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
	} else if t := m.tracks[video.Screen]; t != nil && next.NoScreen {
		t.remove()
	}
	if p := next.Peer; p != nil {
		if p.member != m {
			p.leave()
		}
		p.member = m
		if !next.Sees {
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
	var voices []selection.Voice
	due := r.speakerTimer.due(r.router.now(), speakerInterval)
	if due {
		voices = r.config.Voices()
	}
	r.lock()
	defer r.mu.Unlock()
	if due {
		r.observe(voices)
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

// observe finds the dominant speaker of each breakout room, and of the main room.
func (r *Room) observe(voices []selection.Voice) {
	byGroup := map[int64][]selection.Voice{}
	for _, v := range voices {
		if i := r.indexOf(v.Participant); i >= 0 {
			group := r.members[i].Group
			byGroup[group] = append(byGroup[group], v)
			if r.speakers[group] == nil {
				r.speakers[group] = new(selection.Speakers)
			}
		}
	}
	for group, speakers := range r.speakers {
		if speaker := speakers.Observe(byGroup[group], r.now); speaker != "" {
			r.promote(speaker)
		}
	}
}

func (r *Room) indexOf(id string) int {
	return slices.IndexFunc(r.members, func(m *member) bool { return m.ID == id })
}

// promote makes a member the latest speaker.
func (r *Room) promote(id string) {
	if i := r.indexOf(id); i >= 0 {
		m := r.members[i]
		copy(r.members[1:], r.members[:i])
		r.members[0], m.spoke = m, true
		r.replan()
	}
}
