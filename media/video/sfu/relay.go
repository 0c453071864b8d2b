package sfu

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/stream"
)

// Announcements and subscriptions are repeated with each plan, so these outlast several lost datagrams.
const announcementLife, subscriptionLife = 2 * time.Second, 1200 * time.Millisecond

// subscriber is another node that gets a layer.
type subscriber struct {
	route *route
	until time.Duration
}

// Receive takes a datagram that the router of another node has sent.
func (r *Router) Receive(node string, datagram []byte) {
	m, ok := readMessage(datagram)
	if !ok {
		return
	}
	from := r.route(node)
	from.received(m, len(datagram), r.now())
	r.mu.RLock()
	rooms := r.roomsOf[m.key]
	r.mu.RUnlock()
	for _, room := range rooms {
		_ = contain.Do("video", r.config.Logger, func() error { room.receive(from, m); return nil })
	}
}

// receive checks a message against this node's own roster: a track comes only from its member's node, and goes only to the audience.
func (r *Room) receive(from *route, m message) {
	r.lock()
	defer r.mu.Unlock()
	switch about := r.byKey[m.key]; {
	case about == nil || !about.maySend(m.kind):
	case about.Node == from.node:
		r.fromSource(about, m)
	case about.Node == "" && about.tracks[m.kind] != nil && slices.Contains(r.audience, from.node):
		about.tracks[m.kind].fromSubscriber(from, m)
	}
}

func (r *Room) fromSource(about *member, m message) {
	switch t := about.tracks[m.kind]; {
	case m.typ == typeAnnounce:
		since, layers, live := readAnnouncement(m.body)
		if t != nil && t.since != since { // its end was missed
			t.remove()
		}
		if t = r.setTrack(about, m.kind, layers); t != nil {
			t.since, t.announcedAt = since, r.now
			for i, l := range t.layers {
				l.live = live.Has(i)
			}
		}
	case m.typ == typePacket && t != nil && m.layer < len(t.layers):
		r.router.load.LinkPacketsIn.Add(1)
		l := t.layers[m.layer]
		if ssrc, p, ok := readPacket(m.body, l.Codec); ok && len(l.outputs) > 0 {
			l.receive(ssrc, p)
		}
	}
}

func (t *track) fromSubscriber(from *route, m message) {
	if m.layer >= len(t.layers) {
		return
	}
	switch l := t.layers[m.layer]; {
	case m.typ == typeSubscribe && len(m.body) >= 2:
		for i, l := range t.layers {
			if LayerSet(m.body[0]).Has(i) {
				l.demandedAt = t.room.now
			}
			if LayerSet(m.body[1]).Has(i) {
				l.addSubscriber(from)
			}
		}
	case m.typ == typeKeyFrame:
		l.addSubscriber(from)
		l.needsKeyFrame = true
	case m.typ == typeNACK && l.buffer != nil:
		for b := m.body; len(b) >= 2; b = b[2:] {
			if p := l.buffer.Get(stream.Extend(l.buffer.Highest(), order.Uint16(b))); p != nil {
				t.room.router.load.Retransmitted.Add(1)
				l.relay(from, p)
			}
		}
	}
}

func (l *layer) addSubscriber(to *route) {
	others := slices.DeleteFunc(l.subscribers, func(s subscriber) bool { return s.route == to })
	l.subscribers = append(others, subscriber{to, l.track.room.now + subscriptionLife})
}

// dropSubscribers ends the subscriptions that have expired, or whose nodes have left the audience.
func (t *track) dropSubscribers() {
	for _, l := range t.layers {
		l.subscribers = slices.DeleteFunc(l.subscribers, func(s subscriber) bool {
			return t.room.now > s.until || !slices.Contains(t.room.audience, s.route.node)
		})
	}
}

// announce notifies the audience of a local track.
func (t *track) announce() {
	t.dropSubscribers()
	for _, node := range t.room.audience {
		t.room.router.route(node).send(appendAnnouncement(t.begin(typeAnnounce, 0), t))
	}
}

// subscribe asks for the layers of a remote track that the plan needs.
func (t *track) subscribe() {
	var encode, send LayerSet
	for i, l := range t.layers {
		if l.demandedAt == t.room.now {
			encode |= 1 << i
		}
		if len(l.outputs) > 0 {
			send |= 1 << i
		} else {
			l.buffer = nil // the packets until the next subscription are no loss
		}
	}
	if encode|send != 0 {
		t.room.router.route(t.member.Node).send(append(t.begin(typeSubscribe, 0), byte(encode), byte(send)))
	}
}

func (l *layer) relay(to *route, p *video.Packet) {
	r, b := l.track.room, appendPacket(l.track.begin(typePacket, l.index), l.ssrc, p)
	r.router.load.LinkPacketsOut.Add(1)
	r.bytesOut.Add(uint64(len(b)))
	to.send(b)
}
