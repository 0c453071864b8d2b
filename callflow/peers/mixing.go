package peers

import (
	"context"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

// Mixing receives roster updates from a focus, and offers of early media; a conference.Host.
type Mixing interface {
	ApplyUpdate(from store.Place, n conference.Update) error
	ExpectEarlyMedia(from store.Place, room store.RoomID, call store.CallID) (conference.Audience, error)
}

// ServeMixing registers the methods for roster updates and media links.
func ServeMixing(s *rpc.Server, h Mixing, voices *link.Hub) {
	rpc.Handle(s, methodRoster, func(_ context.Context, peer certs.Identity, r rosterUpdate) (empty, error) {
		n := r.Update
		if n.Whole {
			var err error
			if n.Events, err = expand[[]store.ConferenceEvent](r.All); err != nil {
				return empty{}, err
			}
		}
		n.Names = map[store.ParticipantID][]int16{}
		for id, name := range r.Names {
			n.Names[id] = unpack(name)
		}
		return empty{}, h.ApplyUpdate(topology.PlaceOf(peer), n)
	})
	rpc.Handle(s, methodEarlyMedia, func(_ context.Context, peer certs.Identity, r earlyMediaRequest) (conference.Audience, error) {
		return h.ExpectEarlyMedia(topology.PlaceOf(peer), r.Room, r.Call)
	})
	rpc.Handle(s, methodGreet, func(_ context.Context, peer certs.Identity, theirs link.Terms) (link.Terms, error) {
		return voices.AnswerGreeting(peer.Site+"/"+peer.Node, theirs)
	})
	rpc.Handle(s, methodPassOn, func(_ context.Context, peer certs.Identity, of string) (empty, error) {
		return empty{}, voices.Relay(peer.Site+"/"+peer.Node, of)
	})
}

// PassOn has a node relay to this one the audio of a third, written SITE/NODE.
func (c *Client) PassOn(ctx context.Context, node store.Place, of string) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodPassOn, of)
}

// Notify sends a roster update to a node that mixes callers of the conference.
func (c *Client) Notify(ctx context.Context, node store.Place, n conference.Update) error {
	r := rosterUpdate{Update: n, Names: map[store.ParticipantID][]byte{}}
	for id, name := range n.Names {
		r.Names[id] = pack(name)
	}
	if n.Whole {
		var err error
		if r.All, err = compress(n.Events); err != nil {
			return err
		}
		r.Events = nil
	}
	return rpc.Send(ctx, c.rpc, c.identity(node), methodRoster, r)
}

// OfferEarlyMedia asks a node to expect the early media of a call that this node makes for a room.
func (c *Client) OfferEarlyMedia(ctx context.Context, node store.Place, room store.RoomID, call store.CallID) (conference.Audience, error) {
	return rpc.Call[earlyMediaRequest, conference.Audience](ctx, c.rpc, c.identity(node), methodEarlyMedia, earlyMediaRequest{room, call})
}

// Greet exchanges the parameters of a media link with a node.
func (c *Client) Greet(ctx context.Context, node store.Place, ours link.Terms) (link.Terms, error) {
	return rpc.Call[link.Terms, link.Terms](ctx, c.rpc, c.identity(node), methodGreet, ours)
}

// Command forwards to the focus a command of a caller whom this node mixes.
func (c *Client) Command(ctx context.Context, node store.Place, p store.ParticipantID, k conference.Command) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodSeatCommand, seatCommand{p, k})
}
