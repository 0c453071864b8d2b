package rollcall

import (
	"context"
	"fmt"
	"hash/fnv"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
)

const methodMembers = "site.members"

type request struct {
	Sender gossip.Description `json:"Sender"`
	Digest uint64             `json:"Digest"` // of the list that the sender has
}

type response struct {
	Members []gossip.Description `json:"Members,omitempty"` // none if the digest is the request's
	Digest  uint64               `json:"Digest"`
}

func (c *Caller) serve(_ context.Context, peer certs.Identity, q request) (r response, _ error) {
	view := c.config.View
	sender, err := q.Sender.Member()
	if err != nil {
		return r, fmt.Errorf("reading the sender of a roll call: %w", err)
	}
	known, _ := view.Find(peer.Site, peer.Node)
	if view.Identity(sender.Site, sender.Node) == peer && peer.Site != view.Self().Site && sender.Incarnation > known.Incarnation {
		select {
		case c.strangers <- sender:
		default:
		}
	}
	hash := fnv.New64a()
	for _, m := range view.LiveAt(view.Self().Site) {
		d := m.Describe()
		r.Members = append(r.Members, d)
		hash.Write(d)
	}
	r.Digest = hash.Sum64()
	if r.Digest == q.Digest {
		r.Members = nil
	}
	return r, nil
}

// ask queries a node, which speaks only for its own site.
func (c *Caller) ask(ctx context.Context, node gossip.Member, last answer) (answer, error) {
	view := c.config.View
	self, _ := view.Find(view.Self().Site, view.Self().Node)
	q := request{Sender: self.Describe(), Digest: last.digest}
	r, err := rpc.Ask[request, response](ctx, c.config.Client, view.Identity(node.Site, node.Node), methodMembers, q)
	if err != nil {
		return answer{}, err
	}
	if r.Digest == last.digest {
		return last, nil
	}
	a := answer{digest: r.Digest}
	for _, d := range r.Members {
		m, err := d.Member()
		if err == nil && m.Site == node.Site {
			a.members = append(a.members, m)
		}
	}
	return a, nil
}
