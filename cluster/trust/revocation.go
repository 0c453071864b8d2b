package trust

import (
	"context"
	"crypto/tls"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
)

const methodLists = "certs.lists"

const (
	syncTimeout      = time.Second
	broadcastTimeout = 5 * time.Second
)

// listsMessage has a node's revocation lists in PEM.
type listsMessage struct {
	Lists []byte `json:"Lists"`
}

// revocations distributes revocation lists and enforces them.
type revocations struct {
	bundle     *certs.Bundle
	view       *membership.View
	client     *rpc.Client
	disconnect func(refused func(tls.ConnectionState) bool)
	changed    func()
	logger     hclog.Logger

	mu       sync.Mutex
	enforced string            // the lists in PEM
	verified map[string]uint64 // by Member.ID: the incarnation whose certificate was valid under these lists
}

func (r *revocations) serve(s *rpc.Server) {
	rpc.Handle(s, methodLists, func(ctx context.Context, from certs.Identity, m listsMessage) (listsMessage, error) {
		r.merge(ctx, r.parse(from, m))
		return listsMessage{r.bundle.Lists().PEM()}, nil
	})
}

// parse skips lists of a CA that this node does not trust yet, or any more.
func (r *revocations) parse(from certs.Identity, m listsMessage) certs.Lists {
	lists, err := r.bundle.ReadLists(m.Lists)
	if err != nil {
		r.logger.Debug("revocation list of another node rejected", "node", from, "error", err)
	}
	return lists
}

// exchange swaps lists with a node. If it returns nil, that node has all of this one's.
func (r *revocations) exchange(ctx context.Context, client *rpc.Client, node certs.Identity) error {
	own := r.bundle.Lists()
	got, err := rpc.Call[listsMessage, listsMessage](ctx, client, node, methodLists, listsMessage{own.PEM()})
	if err != nil {
		return err
	}
	theirs := r.parse(node, got)
	r.merge(ctx, theirs)
	if _, lacks := theirs.Join(own); lacks {
		return errors.New("it does not trust the CA that signed the list: give it that CA's ca.crt")
	}
	return nil
}

// merge adds lists to the bundle, and enforces them if they are new.
func (r *revocations) merge(ctx context.Context, lists certs.Lists) {
	isNew, err := r.bundle.Learn(lists)
	if err != nil {
		r.logger.Error("cannot save the revocation list; it applies only until the next restart", "error", err)
	}
	if isNew {
		r.enforce(ctx)
	}
}

// sync exchanges lists with a random live node, which reaches the nodes that missed a broadcast.
func (r *revocations) sync(ctx context.Context) {
	r.enforce(ctx)
	peers := r.view.Peers()
	if len(peers) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	node := peers[rand.IntN(len(peers))]
	if err := r.exchange(ctx, r.client, node); err != nil {
		r.logger.Debug("revocation list exchange failed", "node", node, "error", err)
	}
}

// broadcast sends the lists to all live nodes. It returns how many have them, including this one.
func (r *revocations) broadcast(ctx context.Context) (have int, failures []Failure) {
	ctx, cancel := context.WithTimeout(ctx, broadcastTimeout)
	defer cancel()
	nodes := r.view.Peers()
	errs := fanout.AllLimited(membership.FanOut, nodes, func(node certs.Identity) error { return r.exchange(ctx, r.client, node) })
	have = 1
	missed := false // a revoked node did not answer the ping of enforce
	for i, err := range errs {
		switch {
		case err == nil:
			have++
		case errors.Is(err, certs.ErrRevoked):
			missed = true
		default:
			failures = append(failures, Failure{nodes[i], err.Error()})
		}
	}
	if missed {
		r.enforce(ctx)
	}
	return have, failures
}

// enforce applies the lists to open Raft connections and to the members of gossip, whose certificates it checks by a ping.
// RPC checks each request itself. A member that does not answer is pinged again the next time. A dead member that the lists name
// counts as revoked until it presents a newer certificate.
func (r *revocations) enforce(ctx context.Context) {
	lists := string(r.bundle.Lists().PEM())
	changed := r.setEnforced(lists)
	if changed {
		r.disconnect(func(s tls.ConnectionState) bool { return r.bundle.Revoked(s.PeerCertificates) != nil })
		r.logger.Info("the revocation list has changed", "revoked", len(r.bundle.Lists().Revocations()))
	}
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	var unverified []gossip.Member
	for _, m := range r.view.Reported() {
		id := r.view.Identity(m.Site, m.Node)
		if id == r.view.Self() || m.Left || !r.unverified(m) {
			continue
		}
		if !m.Alive {
			if r.isListed(id) {
				r.markRevoked(m)
			}
			continue
		}
		unverified = append(unverified, m)
	}
	fanout.EachLimited(membership.FanOut, unverified, func(m gossip.Member) {
		if err := r.client.Ping(ctx, r.view.Identity(m.Site, m.Node)); err == nil {
			r.markValid(m, lists)
		} else if errors.Is(err, certs.ErrRevoked) && r.markRevoked(m) {
			r.logger.Warn("node disconnected: its certificate is revoked", "node", m.Node, "site", m.Site)
		}
	})
	if changed {
		r.changed()
	}
}

// isListed reports whether the lists revoke any certificate of a node.
func (r *revocations) isListed(node certs.Identity) bool {
	return slices.ContainsFunc(r.bundle.Lists().Revocations(), func(revoked certs.Revocation) bool {
		return revoked.Node.Site == node.Site && revoked.Node.Node == node.Node
	})
}

func (r *revocations) setEnforced(lists string) (changed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if changed = lists != r.enforced; changed {
		r.enforced = lists
		clear(r.verified)
	}
	return changed
}

// unverified reports whether there are lists that a member's certificate has not passed yet.
func (r *revocations) unverified(m gossip.Member) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	incarnation, found := r.verified[m.ID()]
	return r.enforced != "" && (!found || incarnation != m.Incarnation)
}

// markValid has no effect if the lists have changed since the check.
func (r *revocations) markValid(m gossip.Member, checkedBy string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if checkedBy == r.enforced {
		r.verified[m.ID()] = m.Incarnation
		r.view.SetRevoked(m, false)
	}
}

func (r *revocations) markRevoked(m gossip.Member) (isNew bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	isNew = !r.view.Revoked(m)
	delete(r.verified, m.ID())
	r.view.SetRevoked(m, true)
	return isNew
}
