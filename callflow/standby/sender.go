package standby

import (
	"context"
	"encoding/json"
	"net/netip"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/standby/siteloss"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/store"
)

const (
	// batchBytes of checkpoints and batchBindings keep a batch within the size limit of an RPC, even if it does not compress.
	batchBytes, batchBindings = 384 << 10, 150
	// batchEnded does the same for the ids of ended calls, and subscriptionBytes for subscriptions.
	batchEnded, subscriptionBytes = 1024, 96 << 10
)

// sender copies the site's calls, bindings and subscriptions while this node is its Raft leader.
type sender struct {
	*Config
	to       string   // a node of the standby site
	stream   *encoder // nil: the next batch begins one
	unacked  *packet
	versions map[string]sentVersion // by call
	outdated outdatedCopies
	index    uint64 // of the Raft log, as far as it is sent
	bindings uint64 // a cursor

	subscriptions feed.Cursor
}

type sentVersion struct {
	version uint64
	copied  bool // false for a checkpoint that is not for the standby site
}

// outdatedCopies are the calls that were fenced after their last copy, with the time at which the sender has seen that. The standby
// site keeps such a copy until the call is copied again, because this site may die just after the partition.
type outdatedCopies map[store.CallID]time.Time

// complete ends the copies that have not been replaced in time. While any is left, the replica must not count as fresh.
func (o outdatedCopies) complete(b *batch, now time.Time) {
	for id, since := range o {
		if now.Sub(since) >= siteloss.RecopyTime && len(b.Ended) < batchEnded {
			b.Ended = append(b.Ended, id)
			delete(o, id)
		}
	}
	b.Partial = b.Partial || len(o) > 0
}

func (s *sender) run(ctx context.Context) {
	for range pacing.Ticks(ctx, pacing.Aligned(s.Clock), siteloss.SendInterval) {
		more, err := s.send(ctx)
		for more && err == nil {
			more, err = s.send(ctx)
		}
		if err != nil {
			s.Logger.Debug("copying to the standby site failed", "node", s.to, "error", err)
		}
	}
}

// send sends the next batch, or repeats the last one.
func (s *sender) send(ctx context.Context) (more bool, err error) {
	if s.Group.Status().Leader != s.self().Node || !s.choose() {
		s.stream, s.unacked, s.versions = nil, nil, nil
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	if s.stream == nil {
		if err := s.Group.Sync(ctx); err != nil {
			return false, err
		}
		s.stream, s.unacked, s.versions, s.index, s.bindings = newEncoder(), nil, map[string]sentVersion{}, 0, 0
		s.subscriptions, s.outdated = feed.Cursor{}, outdatedCopies{}
	}
	repeated := s.unacked != nil
	if !repeated {
		if more, err = s.prepare(); err != nil {
			s.stream = nil
			return false, err
		}
	}
	accepted, err := rpc.Call[copyRequest, bool](ctx, s.Client, s.View.Identity(s.Site, s.to), methodCopy, copyRequest{*s.unacked, repeated})
	if err != nil {
		return false, err
	}
	s.unacked = nil
	if !accepted {
		s.stream = nil
	}
	return accepted && (more || repeated), nil
}

// choose keeps to one node while that lives, because another needs the whole copy. It prefers one that can probe trunks.
func (s *sender) choose() bool {
	nodes := s.View.LiveAt(s.Site)
	if len(nodes) == 0 || slices.ContainsFunc(nodes, func(m gossip.Member) bool { return m.Node == s.to }) {
		return s.to != ""
	}
	nodes = s.nodesAt(s.Site)
	i := slices.IndexFunc(nodes, func(m gossip.Member) bool { return m.Alive && m.Role != gossip.RoleProcessing })
	if len(nodes) > 0 {
		s.to, s.stream = nodes[max(i, 0)].Node, nil
	}
	return s.to != ""
}

func (s *sender) prepare() (more bool, err error) {
	b := batch{Site: s.profile(), Calls: map[store.CallID]json.RawMessage{}}
	changed, err := s.changes(&b)
	if err != nil {
		return false, err
	}
	for _, d := range changed {
		sent := sentVersion{d.Version, s.versions[d.Call].copied}
		if state, err := s.Sealer.Open(d.Call, d.State); err == nil { // else its node saves it anew
			if cp, err := call.ReadCheckpoint(state); err == nil && cp.Migration.Standby == s.Site {
				b.Calls[store.CallID(d.Call)], sent.copied = cp.JSON(), true
				delete(s.outdated, store.CallID(d.Call))
			} else if sent.copied {
				s.outdated[store.CallID(d.Call)], sent.copied = s.Clock.Now(), false
			}
		}
		s.versions[d.Call] = sent
	}
	b.Bindings, s.bindings = s.Bindings.Since(s.bindings, batchBindings)
	if s.View.LiveSupport(membership.StandbySubscriptions) {
		page := s.Notifier.Changes(s.subscriptions, subscriptionBytes)
		b.Subscriptions, s.subscriptions, more = page.Items, page.Next, page.More
	}
	more = more || b.Partial || len(b.Bindings) == batchBindings
	s.outdated.complete(&b, s.Clock.Now())
	p, err := s.stream.encode(b)
	s.unacked = &p
	return more, err
}

// changes adds the ended calls to a batch, and returns the changed ones that fit into it.
func (s *sender) changes(b *batch) (changed []registry.Dialog, err error) {
	err = s.Group.View(func(state *registry.State) {
		if state.Index() == s.index {
			return
		}
		size := 0
		for d := range state.EachDialog() {
			if s.versions[d.Call].version == d.Version || registry.IsLease(d.Call) {
				continue
			}
			size += len(d.State)
			if size > batchBytes {
				break
			}
			changed = append(changed, d)
		}
		for id, sent := range s.versions {
			if _, exists := state.Dialog(id); !exists && len(b.Ended) < batchEnded {
				delete(s.versions, id)
				if _, isOutdated := s.outdated[store.CallID(id)]; sent.copied || isOutdated {
					delete(s.outdated, store.CallID(id))
					b.Ended = append(b.Ended, store.CallID(id))
				}
			}
		}
		b.Partial = size > batchBytes || len(b.Ended) == batchEnded
		if !b.Partial {
			s.index = state.Index()
		}
	})
	return changed, err
}

func (s *sender) profile() profile {
	p := profile{Timeout: s.SiteTimeout, Witnesses: s.thirdSites(), Addresses: map[string][]serviceaddress.Address{}}
	own, _ := s.SIP(s.Node.Place)
	for _, public := range s.Node.Legs.Ports.Public {
		p.SIP = append(p.SIP, netip.AddrPortFrom(public, own.Port()))
	}
	for _, state := range s.Addresses.States() {
		if s.AddressesFollow && !state.Adopted() {
			p.Addresses[state.Home] = state.Addresses
		}
	}
	return p
}
