package earlymedia

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

const (
	// offerInterval is the pause between two rounds of offers.
	offerInterval = 2 * time.Second
	// rpcTimeout bounds one offer, and the search for the focus.
	rpcTimeout = 2 * time.Second
)

// Locator finds the focus of a room.
type Locator interface {
	Locate(ctx context.Context, room store.Room, over sites.Assignment) (sites.Assignment, error)
}

// Peers makes the RPC that conference.Host.ExpectEarlyMedia serves.
type Peers interface {
	OfferEarlyMedia(ctx context.Context, node store.Place, room store.RoomID, call store.CallID) (conference.Audience, error)
}

// Service plays the early media of a node's outbound calls. Peers and Links are nil outside a cluster.
type Service struct {
	Host    *conference.Host
	Locator Locator
	Peers   Peers
	Links   *link.Hub
}

// Play lets the party who waits in a room hear the early media of a call, until stop is called. It does nothing in a room without a
// ringback tone. Call it before the leg dials, and stop on the same goroutine.
func (s Service) Play(c *call.Call, room conference.Spec) (stop func()) {
	if !conference.PolicyOf(room).Ringback || !room.Music {
		return func() {}
	}
	st := &stream{service: s, node: c.Node, room: room.Room, call: c.Row.ID, lines: map[store.Place]*link.Link{}}
	ctx, cancel := context.WithCancel(context.Background())
	var offering sync.WaitGroup
	st.prepare = sync.OnceFunc(func() {
		st.local = new(queue)
		if s.Links != nil {
			st.speaker = s.Links.Speaker(conference.EarlyMediaStream(st.call))
		}
		offering.Go(func() { _ = c.Contain(func() { st.offerUntilDone(ctx) }) })
	})
	c.Leg.Early().Listen(st)
	return func() {
		c.Leg.Early().Listen(nil)
		cancel()
		offering.Wait()
	}
}

// stream is the early media of one call.
type stream struct {
	service Service
	node    *call.Node
	room    store.Room
	call    store.CallID
	prepare func()

	// Set by Prepare.
	local   *queue
	speaker *link.Speaker // nil outside a cluster

	// Owned by the goroutine that offers.
	nodes []store.Place
	lines map[store.Place]*link.Link // to those that listen
}

var _ leg.EarlyListener = (*stream)(nil)

// Prepare starts the offers, so that the way is open when the first sound comes.
func (st *stream) Prepare() { st.prepare() }

// Hear passes a frame on to all listeners.
func (st *stream) Hear(frame []int16, now time.Duration, missed int) {
	if frame != nil {
		st.local.write(frame, now)
	}
	if st.speaker == nil {
		return
	}
	st.speaker.Miss(missed)
	if frame == nil {
		st.speaker.Pause()
	} else {
		st.speaker.Say(frame, 50*len(frame), link.FrameInfo{})
	}
}

func (st *stream) offerUntilDone(ctx context.Context) {
	first := true
	for range pacing.Every(ctx, st.node.Clock, offerInterval) {
		here := st.service.Host.PlayEarlyMedia(st.room.ID, st.call, st.local)
		if st.speaker != nil {
			st.learn(here.Others...)
			if first && len(st.nodes) == 0 && !here.Listens {
				st.locate(ctx)
			}
			st.offerToOthers(ctx)
		}
		first = false
	}
}

// locate is for a node that has no part in the conference. It costs a write to the Raft log of the room's site.
func (st *stream) locate(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	where, err := st.service.Locator.Locate(ctx, st.room, sites.Assignment{})
	if err != nil {
		st.node.Logger.Debug("locating the focus for early media failed", "call", st.call, "error", err)
		return
	}
	st.learn(where.Focus)
}

// learn adds other nodes to those that get offers.
func (st *stream) learn(nodes ...store.Place) {
	for _, node := range nodes {
		if node != st.node.Place && !slices.Contains(st.nodes, node) {
			st.nodes = append(st.nodes, node)
		}
	}
}

func (st *stream) offerToOthers(ctx context.Context) {
	for i := 0; i < len(st.nodes) && ctx.Err() == nil; i++ { // the list grows meanwhile
		if err := st.offer(ctx, st.nodes[i]); err != nil {
			st.node.Logger.Debug("offering early media failed", "call", st.call, "node", st.nodes[i].Node, "error", err)
		}
	}
}

// offer starts or stops sending to a node, as it replies.
func (st *stream) offer(ctx context.Context, node store.Place) error {
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	audience, err := st.service.Peers.OfferEarlyMedia(ctx, node, st.room.ID, st.call)
	if err != nil {
		return err
	}
	st.learn(audience.Others...)
	delete(st.lines, node)
	if audience.Listens {
		line, err := st.service.Links.Link(node.Site + "/" + node.Node)
		if err != nil {
			return err
		}
		st.lines[node] = line
	}
	st.speaker.To(slices.Collect(maps.Values(st.lines)))
	return nil
}
