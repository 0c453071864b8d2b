package raftlink

import (
	"context"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/rpc"
)

const methodForward = "raft.forward"

type message struct {
	Data []byte `json:"Data"`
}

// Link provides Live, Announce and Forwarder of a raftgroup.Config.
type Link struct {
	View   *membership.View
	Gossip *gossip.Gossip
	Client *rpc.Client
	Logger hclog.Logger
}

// Live lists the live nodes of this site that have announced a Raft server.
func (l Link) Live() []raftgroup.Member {
	live := l.View.LiveAt(l.View.Self().Site)
	list := make([]raftgroup.Member, 0, len(live))
	for _, m := range live {
		if member, err := decodeMember(m); err == nil {
			list = append(list, member)
		}
	}
	return list
}

// Announce publishes this node's Raft server to its site.
func (l Link) Announce(m raftgroup.Member) {
	if err := l.Gossip.SetRaft(encodeMember(m)); err != nil {
		l.Logger.Error("cannot announce the Raft server by gossip", "error", err)
	}
}

// Forward sends a request to the leader.
func (l Link) Forward(ctx context.Context, node string, request []byte) ([]byte, error) {
	got, err := rpc.Call[message, message](ctx, l.Client, l.View.Identity(l.View.Self().Site, node), methodForward, message{request})
	return got.Data, err
}

// Serve accepts forwarded requests from the nodes of the bundle's site.
func Serve(s *rpc.Server, bundle *certs.Bundle, group *raftgroup.Group) {
	rpc.Handle(s, methodForward, func(ctx context.Context, peer certs.Identity, m message) (message, error) {
		if err := bundle.SameSite()(peer); err != nil {
			return message{}, err
		}
		data, err := group.Serve(ctx, m.Data)
		return message{data}, err
	})
}
