package member

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// locate finds the room's conference. over is an assignment that has ended, or zero.
func (r *router) locate(over sites.Assignment) (sites.Assignment, error) {
	m := r.member
	ctx, cancel := context.WithTimeout(context.Background(), locateTimeout)
	defer cancel()
	locator := m.service.config.Locator
	if where := r.quorumless.Get(); where.Alone {
		r.quorumless.Set(sites.Assignment{})
		return where, nil
	}
	// The local focus has seen the repair, and this node may be a moment behind. Or the call has come from a site in its hold-down.
	if m.call.Now().Sub(r.mergeBegan) < mergeTime || r.seeksMain && !m.HasJoined() {
		if where, err := locator.Main(ctx, m.room.Room, over); err == nil {
			return where, nil
		}
	}
	if !m.HasJoined() && m.Policy().TwoParty && m.role == store.RoleModerator {
		return locator.Anchor(ctx, m.room.Room, over)
	}
	if !m.HasJoined() || r.homeward {
		where, err := locator.Locate(ctx, m.room.Room, over)
		if where.Alone && m.isCallee() { // the site may have lost its quorum while the call rang
			if placed, known := locator.Current(m.room.ID); known && placed != over && m.service.isAlive(placed.Focus) {
				return placed, nil
			}
		}
		return where, err
	}
	where, err := sites.Assignment{}, error(nil)
	switch {
	case r.hasPeer():
		where, err = r.locateBridge(ctx, over)
	case r.awaitsMain():
		where, err = locator.Main(ctx, m.room.Room, over)
	default:
		where, err = locator.Follow(ctx, m.room.Room, r.where, over)
	}
	leavesMain := r.where.Kind == store.KindMain && r.displaced.IsZero()
	// The callers of a standby site's local conference scatter when that site is lost too. Only a merge brings them together again.
	scatters := r.where.Kind == store.KindLocal && !r.displaced.IsZero() && where.Focus.Site != r.where.Focus.Site
	if where.Kind == store.KindLocal && (leavesMain || scatters) {
		r.displaced = m.call.Now().Add(-r.journey.Took(m.call.Now()))
	}
	return where, err
}

func (r *router) locateMain(over sites.Assignment) (sites.Assignment, error) {
	ctx, cancel := context.WithTimeout(context.Background(), locateTimeout)
	defer cancel()
	return r.member.service.config.Locator.Main(ctx, r.member.room.Room, over)
}

func (s *Service) isAlive(node store.Place) bool {
	return node == s.node.Place || s.config.Foci.Alive(node)
}

// findQuorumless returns the bridge that a node of a site has opened while that had no quorum, or the zero value. The Raft group does
// not know of it.
func (s *Service) findQuorumless(room store.RoomID, site string) (where sites.Assignment) {
	ctx, cancel := context.WithTimeout(context.Background(), searchInterval)
	defer cancel()
	nodes := slices.DeleteFunc(s.config.Focus.Nodes(), func(node store.Place) bool { return node.Site != site })
	where, _ = fanout.First(ctx, nodes, func(ctx context.Context, node store.Place) (sites.Assignment, bool) {
		for _, c := range s.config.Focus.Running(ctx, node, conference.Query{Room: room}) {
			if c.Row.Kind == store.KindLocal {
				return sites.Assignment{Focus: node, Kind: store.KindLocal, Epoch: c.Row.Epoch, Alone: true}, true
			}
		}
		return sites.Assignment{}, false
	})
	return where
}

// lingerTime bounds how long a caller waits for the main conference while the probes still reach its site.
const lingerTime = 2 * time.Second

// awaitsMain reports whether the caller sits an interruption out. It still hears the callers on its side, so a local conference
// would gain nothing yet, and would separate it from the others when the link is back.
func (r *router) awaitsMain() bool {
	m := r.member
	return m.audio.lingering != nil && r.where.Kind == store.KindMain && r.journey.Took(m.call.Now()) < lingerTime &&
		!r.focusStopped && m.service.config.Locator.MayReturn(m.room.Room)
}

// mergeTime is how long after the start of a merge a caller takes the home site for reachable.
const mergeTime = time.Second

// goHome begins a merge. If the first one fails, a new partition has begun, and may be short too.
func (r *router) goHome() {
	if !r.homeward && !r.displaced.IsZero() {
		r.displaced = r.member.call.Now()
	}
	r.homeward, r.mergeBegan = true, r.member.call.Now()
}

// hasPeer reports whether the caller is one of two parties who have talked in a main conference.
func (r *router) hasPeer() bool { return r.where.Kind == store.KindMain && r.member.outage.hadPeer() }

// locateBridge waits for the main conference, because a local one would separate the parties. It takes a local one only if the other
// party is on this side of the partition, and so will take the same.
func (r *router) locateBridge(ctx context.Context, over sites.Assignment) (sites.Assignment, error) {
	m := r.member
	locator, here := m.service.config.Locator, m.call.Node.Place
	if m.audio.mixed != nil {
		if peer, _, _ := m.audio.mixed.Peer(); peer.Site == here.Site {
			where, err := locator.Follow(ctx, m.room.Room, r.where, over)
			if err == nil && where.Alone && peer != here {
				return sites.Assignment{}, errNoQuorum
			}
			return where, err
		}
	}
	if !m.homeIsLost() {
		where, err := locator.Main(ctx, m.room.Room, over)
		if err == nil || m.call.Failover.MigratedFrom() != m.room.HomeSite || m.room.HomeSite == "" {
			return where, err
		}
	}
	m.rehome(here.Site)
	return locator.Main(ctx, m.room.Room, sites.Assignment{})
}

// bypass finds another conference when the focus is alive but unreachable: the room's local conference if the focus is at
// another site, or else another node of this site for all participants.
func (r *router) bypass(where sites.Assignment) (sites.Assignment, error) {
	m := r.member
	if (r.hasPeer() || m.isCallee()) && where.Focus.Site != m.call.Node.Place.Site {
		return sites.Assignment{}, sites.ErrNoOtherNode
	}
	m.call.Log().Error("this node cannot reach another node that is alive: "+
		"check firewalls for TCP to its SIP and RPC ports, and for UDP from and to its RTP ports", "node", where.Focus.Node, "at", where.Focus.Site)
	ctx, cancel := context.WithTimeout(context.Background(), locateTimeout)
	defer cancel()
	around, err := m.service.config.Locator.Around(ctx, m.room.Room, where, r.journey.Over())
	if err == nil {
		m.service.suspects.add(where.Focus, m.call.Now())
	}
	if mixed := m.audio.mixed; around.Kind == store.KindLocal && r.where.Kind == store.KindMain && mixed != nil && mixed.Apart() > linkTimeout {
		r.displaced, r.unheard = m.call.Now().Add(-mixed.Apart()), where.Focus
	}
	return around, err
}
