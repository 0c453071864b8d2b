package sites

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Registry is the part of the site's Raft group that a Cluster needs.
type Registry interface {
	Assign(ctx context.Context, a registry.Assign) (registry.Assignment, error)
	Release(ctx context.Context, room string, epoch uint64) error
	View(look func(*registry.State)) error
}

// Peers makes RPCs to the nodes of other sites.
type Peers interface {
	// WhereIs looks up the focus of a room at a node of another site, by calling its Cluster.WhereIs. Only the room's ID and
	// HomeSite are sent.
	WhereIs(ctx context.Context, node store.Place, room store.Room, over uint64, mixers ...store.Place) (Assignment, error)
	// Ping checks that a node responds.
	Ping(ctx context.Context, node store.Place) error
}

// Epochs returns the highest epoch of a room in the database.
type Epochs interface {
	RoomEpoch(ctx context.Context, room store.RoomID) (uint64, error)
}

// Config configures a Cluster. All fields must be set.
type Config struct {
	Self        store.Place
	Incarnation uint64
	Registry    Registry
	Peers       Peers
	Epochs      Epochs
	// Nodes returns the known nodes of all sites, live or dead.
	Nodes func() []Node
	// Reachable reports whether callers who are already in a conference may be moved to another site. Welcomes reports whether new
	// callers may go there, which is true sooner after the site has come back.
	Reachable, Welcomes func(site string) bool
	// Established reports whether a site runs. A new caller may try any; a merge that fails parts the callers of a local conference.
	Established func(site string) bool
	// Returning reports whether a site that was down answers again, and is not trusted yet.
	Returning func(site string) bool
	// StandIn returns the standby site that has taken over a lost site, or "". It may be nil.
	StandIn func(site string) string
	// HasQuorum reports whether this node knows a leader of its site's Raft group.
	HasQuorum func() bool
	// Mixers returns the nodes that are known to have callers of a room's conference. If the focus is lost, one of them is the best
	// successor.
	Mixers func(store.RoomID) []store.Place
	// Learn queries the other sites for site drains, and waits until the registry has the result.
	Learn  func(context.Context)
	Clock  clockwork.Clock
	Logger hclog.Logger
}

const (
	// pingTime is how long the nodes of the home site have for a sign of life, before
	// the site counts as not to be reached; askNodes is how many are asked.
	pingTime = time.Second
	askNodes = 2
	// queryTimeout is how long a site that lives has for its answer: it may be electing.
	queryTimeout = 3500 * time.Millisecond
	// remember is how long that is believed, without asking again, while the verdict
	// on the site does not say so yet.
	remember = 3 * time.Second
	// recheck replaces remember for callers who wait for the main conference.
	recheck = 300 * time.Millisecond
	// maxReleases is how many ended conferences may wait to be released. When there
	// are more, one is dropped: its room's next caller finds out that it is over.
	maxReleases = 1024
	releaseTime = 5 * time.Second
)

// Cluster locates the focus of a room for a node of a cluster. Create one with NewCluster, and call Run. It is safe for concurrent
// use.
type Cluster struct {
	config   Config
	releases chan released

	mu     sync.Mutex
	epoch  uint64                     // of conferences without a registry
	silent map[string]time.Time       // sites that did not answer, and when
	moved  map[store.RoomID]time.Time // rooms that Around has moved: when
}

type released struct {
	room  store.RoomID
	epoch uint64
}

// NewCluster returns a Cluster.
func NewCluster(c Config) *Cluster {
	return &Cluster{config: c, releases: make(chan released, maxReleases), epoch: c.Incarnation, silent: map[string]time.Time{}, moved: map[store.RoomID]time.Time{}}
}

// Locate finds or creates the room's assignment for a new caller. There always is one, so that callers can always talk: while the
// home site is unreachable the conference is local, and while this site has no quorum this node hosts it. over is an assignment
// that has ended, or zero; a new one of the same kind replaces it.
func (c *Cluster) Locate(ctx context.Context, room store.Room, over Assignment) (Assignment, error) {
	return c.find(ctx, room, over, lookup{usable: c.unlessSilent(c.config.Welcomes), waitWhileUsable: true})
}

// Anchor is Locate for the first party of a two-party call. It prefers this node, so that the call needs no third one.
func (c *Cluster) Anchor(ctx context.Context, room store.Room, over Assignment) (Assignment, error) {
	l := lookup{usable: c.unlessSilent(c.config.Welcomes), waitWhileUsable: true, prefer: []store.Place{c.config.Self}}
	return c.find(ctx, room, over, l)
}

// Follow is Locate for a caller who is in, or has just lost, the conference of the assignment from. The callers of a local
// conference stay together in this site, even when the home site is back. They go to the home site only if no node of this site can
// host the conference.
func (c *Cluster) Follow(ctx context.Context, room store.Room, from, over Assignment) (Assignment, error) {
	if from.Kind == store.KindLocal && !from.Alone && c.Home(room.HomeSite) != c.config.Self.Site {
		if a, err := c.assignLocal(ctx, room, over.of(store.KindLocal)); err == nil {
			return a, nil
		}
	}
	return c.find(ctx, room, over, lookup{usable: c.unlessSilent(c.config.Reachable)})
}

// Main is Follow for a caller who must not be moved to a local conference. It fails while the main one cannot be reached, and
// does not wait for the hold-down of its site.
func (c *Cluster) Main(ctx context.Context, room store.Room, over Assignment) (Assignment, error) {
	return c.main(ctx, room, over, lookup{usable: func(site string) bool { return !c.isSilent(site, recheck) }})
}

// MayReturn reports whether an interruption of a room's main conference may still be a short one: the probes have not given its
// home site up, or it takes callers again during its hold-down, and this site has no local conference yet.
func (c *Cluster) MayReturn(room store.Room) bool {
	home := c.Home(room.HomeSite)
	here, _ := c.Current(room.ID)
	return home != c.config.Self.Site && (c.config.Reachable(home) || c.config.Welcomes(home)) && here.Kind != store.KindLocal
}

// Healed reports whether a partition is over for a room, so that the callers of its local conference may join the main one. alone is
// as in the conference's Assignment.
func (c *Cluster) Healed(room store.Room, alone bool) bool {
	home := c.Home(room.HomeSite)
	if home == c.config.Self.Site {
		return alone && c.config.HasQuorum()
	}
	return c.config.Established(home) && c.unlessSilent(c.config.Welcomes)(home)
}

// Healing reports whether a room's home site answers again after a partition. On a link that flaps, Healed follows much later.
func (c *Cluster) Healing(room store.Room) bool { return c.config.Returning(c.Home(room.HomeSite)) }

// find is Locate, with another site asked only if it is usable.
func (c *Cluster) find(ctx context.Context, room store.Room, over Assignment, l lookup) (Assignment, error) {
	a, err := c.main(ctx, room, over, l)
	switch home := c.Home(room.HomeSite); {
	case err == nil:
		return a, nil
	case home != c.config.Self.Site:
		c.config.Logger.Warn("failover to a local conference: the room's home site is unreachable", "room", room.ID, "home", home, "error", err)
		return c.local(ctx, room, over)
	case lost(err):
		c.config.Logger.Warn("hosting a local conference on this node: the site has no quorum", "room", room.ID, "error", err)
		return c.alone(over), nil
	}
	return a, err
}

// main asks the room's home site for its main conference.
func (c *Cluster) main(ctx context.Context, room store.Room, over Assignment, l lookup) (Assignment, error) {
	home := c.Home(room.HomeSite)
	if home == c.config.Self.Site {
		return c.here(ctx, room.ID, store.KindMain, over.of(store.KindMain), l.prefer...)
	}
	a, err := c.askHome(ctx, home, room, over.of(store.KindMain), l)
	if errors.Is(err, ErrNotHome) && home != room.HomeSite { // its drain is over
		return c.askHome(ctx, room.HomeSite, room, over.of(store.KindMain), l)
	}
	return a, err
}

// local is the room's local conference.
func (c *Cluster) local(ctx context.Context, room store.Room, over Assignment) (Assignment, error) {
	a, err := c.assignLocal(ctx, room, over.of(store.KindLocal))
	if !lost(err) {
		return a, err
	}
	c.config.Logger.Warn("hosting a local conference on this node: this site has no quorum either", "room", room.ID, "error", err)
	return c.alone(over), nil
}

// here asks the site's registry. mixers are nodes with callers, besides those that Config.Mixers knows of.
func (c *Cluster) here(ctx context.Context, room store.RoomID, kind store.ConferenceKind, over uint64, mixers ...store.Place) (Assignment, error) {
	if fault.Planted(fault.StaleOwner) {
		if a, known := c.Current(room); known && a.Kind == kind && a.Epoch > over {
			return a, nil
		}
	}
	ask := registry.Assign{Room: string(room), Kind: kinds[kind], Replace: over, Floor: over}
	if over > 0 && kind == store.KindMain {
		// Perhaps all of the site's disks were lost, and the database knows better.
		if seen, err := c.config.Epochs.RoomEpoch(ctx, room); err == nil {
			ask.Floor = max(over, seen)
		}
	}
	list := candidates(c.config.Nodes(), c.config.Self, room)
	prefer(list, slices.Concat(mixers, c.config.Mixers(room)))
	return c.assign(ctx, ask, list)
}

// assign asks the site's registry for the first of the candidates that it takes.
func (c *Cluster) assign(ctx context.Context, ask registry.Assign, candidates []Node) (Assignment, error) {
	err := error(registry.Unknown)
	for _, candidate := range candidates {
		ask.Candidate = registry.Instance{Node: candidate.Node, Incarnation: candidate.Incarnation}
		var got registry.Assignment
		if got, err = c.config.Registry.Assign(ctx, ask); err == nil && got.Kind != ask.Kind {
			// Of the time when this site could not reach the room's home, or stood in for it.
			ask.Replace = got.Epoch
			got, err = c.config.Registry.Assign(ctx, ask)
		}
		if err == nil {
			return c.read(got), nil
		}
		if !errors.Is(err, registry.Unknown) && !errors.Is(err, registry.Draining) {
			break
		}
	}
	return Assignment{}, fmt.Errorf("asking the site's registry for room %s: %w", ask.Room, err)
}

// kinds are the registry's for the store's.
var kinds = map[store.ConferenceKind]registry.Kind{store.KindMain: registry.KindMain, store.KindLocal: registry.KindLocal}

// lost reports whether the registry was unreachable or had no node available, as opposed to refusing.
func lost(err error) bool {
	var refusal registry.Refusal
	return err != nil && (!errors.As(err, &refusal) || refusal == registry.Expired || refusal == registry.Unknown || refusal == registry.Draining)
}

// unlessSilent narrows a verdict of the probes by the result of the last lookup.
func (c *Cluster) unlessSilent(usable func(site string) bool) func(site string) bool {
	return func(site string) bool { return usable(site) && !c.isSilent(site, remember) }
}

// isSilent reports whether a lookup at a site has failed within a time.
func (c *Cluster) isSilent(site string, within time.Duration) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.config.Clock.Now().Before(c.silent[site].Add(within))
}

func (c *Cluster) setSilent(site string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.silent[site] = c.config.Clock.Now()
}

// alone is an assignment to this node that nobody else knows of. Its epoch is above all
// that this node has given so, in this run and before.
func (c *Cluster) alone(over Assignment) Assignment {
	c.mu.Lock()
	defer c.mu.Unlock()
	if over.Alone && over.Epoch >= c.epoch {
		c.epoch = over.Epoch + 1
	}
	return Assignment{Focus: c.config.Self, Kind: store.KindLocal, Epoch: c.epoch, Alone: true}
}

// Current returns the room's assignment in this site, from this node's possibly stale view.
func (c *Cluster) Current(room store.RoomID) (Assignment, bool) {
	var a registry.Assignment
	var assigned bool
	err := c.config.Registry.View(func(s *registry.State) { a, assigned = s.Assignment(string(room)) })
	if err != nil || !assigned {
		return Assignment{}, false
	}
	return c.read(a), true
}

// read is the registry's assignment as ours.
func (c *Cluster) read(a registry.Assignment) Assignment {
	kind := store.KindMain
	if a.Kind == registry.KindLocal {
		kind = store.KindLocal
	}
	return Assignment{Focus: store.Place{Site: c.config.Self.Site, Node: a.Focus.Node}, Kind: kind, Epoch: a.Epoch, Run: a.Focus.Incarnation}
}

// Release ends the assignment of a room whose conference has closed. It does not block.
func (c *Cluster) Release(room store.RoomID, epoch uint64) {
	select {
	case c.releases <- released{room, epoch}:
	default:
	}
}

// Run commits the queued releases until ctx is done. A failed release is dropped: the room's next caller finds out that the
// conference is over.
func (c *Cluster) Run(ctx context.Context) error {
	for {
		select {
		case r := <-c.releases:
			within, cancel := context.WithTimeout(ctx, releaseTime)
			if err := c.config.Registry.Release(within, string(r.room), r.epoch); err != nil {
				c.config.Logger.Debug("failed to release a room assignment", "room", r.room, "error", err)
			}
			cancel()
		case <-ctx.Done():
			return nil
		}
	}
}
