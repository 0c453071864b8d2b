package sfu

import (
	"cmp"
	"slices"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
)

// offer lists a room's forwardable tracks by recent speech, each also as a candidate for selection.
type offer struct {
	tracks     []*track
	candidates []selection.Candidate
}

// plan decides which tracks exist, assigns them to receivers, and notifies the endpoints and the other nodes.
func (r *Room) plan() {
	limit := selection.Limit(r.limit.Load())
	r.reviewTracks(limit)
	offers := map[int64]offer{0: r.offerIn(0, limit)}
	for _, m := range r.members {
		if m.Peer == nil {
			continue
		}
		if _, known := offers[m.Group]; !known {
			offers[m.Group] = r.offerIn(m.Group, limit)
		}
		m.Peer.down.plan(offers[m.Group])
	}
	r.recording.plan(offers[0])
	for _, t := range r.tracks {
		if t.local() {
			t.announce()
		} else {
			t.subscribe()
		}
	}
	for _, m := range r.members {
		if m.Peer != nil {
			m.Peer.setStatus(r.statusOf(m, limit))
		}
	}
}

// offerIn returns the offer to the viewers of a breakout room, or with 0 of the main room.
func (r *Room) offerIn(group int64, limit selection.Limit) (o offer) {
	for _, m := range r.members {
		for _, t := range m.tracks {
			if t != nil && m.shownIn(group) {
				o.tracks, o.candidates = append(o.tracks, t), append(o.candidates, t.candidate(limit))
			}
		}
	}
	return o
}

// reviewTracks adds and removes tracks. Nodes that have admitted too many at the same time agree on the ones to remove.
func (r *Room) reviewTracks(limit selection.Limit) {
	slices.SortFunc(r.tracks, func(a, b *track) int {
		return cmp.Or(cmp.Compare(a.since, b.since), cmp.Compare(a.member.ID, b.member.ID), cmp.Compare(a.kind, b.kind))
	})
	for i, t := range r.tracks {
		if t.local() && i >= r.config.MaxSources || !t.local() && r.now-t.announcedAt > announcementLife {
			t.remove()
		}
	}
	for _, m := range r.members {
		if m.Peer == nil {
			continue
		}
		for kind := range video.Kinds {
			var layers []video.Layer
			if m.maySend(kind) && m.Peer.enabled() && limit < selection.NoVideo && (m.tracks[kind] != nil || len(r.tracks) < r.config.MaxSources) {
				layers = m.Peer.up.layers(kind, r.now)
			}
			if t := r.setTrack(m, kind, layers); t != nil {
				t.measure()
			}
		}
	}
}

func (r *Room) statusOf(m *member, limit selection.Limit) Status {
	p := m.Peer
	s := Status{Tiles: p.down.tiles}
	sends, refused := false, false
	for kind, t := range m.tracks {
		publishes := m.maySend(video.Kind(kind)) && p.up.publishes(video.Kind(kind), r.now)
		sends = sends || publishes
		if t != nil {
			s.Send[kind] = t.demand()
		} else if publishes && p.started {
			refused = true
		}
	}
	p.stats.Demand = sends || p.down.wants
	for _, other := range r.members {
		if other != m && other.spoke && other.shownIn(m.Group) && m.Sees {
			s.Speaker = other.ID
		}
		if s.Speaker != "" || !other.spoke {
			break
		}
	}
	switch {
	case !p.stats.Demand:
	case p.suspended != "":
		s.Notice = p.suspended
	case limit == selection.NoVideo:
		s.Notice = Overload
	case refused:
		s.Notice = RoomLimit
	default:
		s.Notice = p.down.notice
	}
	return s
}
