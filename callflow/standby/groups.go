package standby

import (
	"cmp"
	"iter"
	"maps"
	"net/netip"
	"slices"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// adoptRequest is a node's share of a lost site. Its JSON is the format between nodes.
type adoptRequest struct {
	Site      string                              `json:"Site"`
	Addresses map[string][]serviceaddress.Address `json:"Addresses,omitempty"` // by their node at that site
	Groups    []group                             `json:"Groups,omitempty"`
}

// group is the calls that bridges and hairpins connect.
type group struct {
	Endpoints []adoptee `json:"Endpoints,omitempty"`
	// Hairpins have no endpoint that could refuse a wrong takeover. So they move only after one of the Endpoints has, if there are any.
	Hairpins []adoptee `json:"Hairpins,omitempty"`
}

type adoptee struct {
	Call  store.CallID `json:"Call"`
	Term  uint64       `json:"Term"` // of its migration
	State []byte       `json:"State"`
	// Address is its service address, if that follows.
	Address netip.Addr `json:"Address,omitzero"`
}

// maxDeciders is how many of a room's callers are in the group of its hairpins. A group must fit into one request.
const maxDeciders = 8

// linksOf returns the hairpin and the room by which each call belongs to a group.
func linksOf(calls []*call.Checkpoint) map[*call.Checkpoint][]string {
	links, rooms, vacancies := map[*call.Checkpoint][]string{}, map[*call.Checkpoint]string{}, map[string]int{}
	for _, cp := range calls {
		var pin hairpin.Saved
		if cp.Decode(&pin) == nil && pin.Hairpin != "" {
			links[cp] = append(links[cp], string(min(pin.Hairpin, cp.Call.ID)))
		}
		switch room := member.RoomOf(cp.JSON()); {
		case room.ID == "":
		case isHairpin(cp) || conference.PolicyOf(room).TwoParty:
			links[cp], vacancies[string(room.ID)] = append(links[cp], string(room.ID)), maxDeciders
		default:
			rooms[cp] = string(room.ID)
		}
	}
	for _, behindNAT := range []bool{false, true} { // the reachable ones first
		for cp, room := range rooms {
			if cp.Dialog.BehindNAT == behindNAT && vacancies[room] > 0 {
				vacancies[room]--
				links[cp] = append(links[cp], room)
			}
		}
	}
	return links
}

// connected partitions calls into those of each group.
func connected(calls []*call.Checkpoint) (all [][]*call.Checkpoint) {
	links, linked := linksOf(calls), map[string][]*call.Checkpoint{}
	for _, cp := range calls {
		for _, link := range links[cp] {
			linked[link] = append(linked[link], cp)
		}
	}
	seen := map[*call.Checkpoint]bool{}
	for _, first := range calls {
		var members []*call.Checkpoint
		for queue := []*call.Checkpoint{first}; len(queue) > 0; queue = queue[1:] {
			if cp := queue[0]; !seen[cp] {
				seen[cp], members = true, append(members, cp)
				for _, link := range links[cp] {
					queue = append(queue, linked[link]...)
					delete(linked, link)
				}
			}
		}
		if len(members) > 0 {
			all = append(all, members)
		}
	}
	return all
}

func isHairpin(cp *call.Checkpoint) bool { return cp.Dialog.Network == signaling.Internal }

// divide returns the share of each node. A group goes to the node that gets its service address.
func divide(
	calls []*call.Checkpoint, addresses map[string][]serviceaddress.Address, nodes []string, m call.Migration, logger hclog.Logger,
) map[string]*adoptRequest {
	shares, holders := map[string]*adoptRequest{}, map[netip.Addr]string{}
	for _, node := range nodes {
		shares[node] = &adoptRequest{Addresses: map[string][]serviceaddress.Address{}}
	}
	for i, home := range slices.Sorted(maps.Keys(addresses)) {
		node := nodes[i%len(nodes)]
		shares[node].Addresses[home] = addresses[home]
		for _, a := range addresses[home] {
			holders[a.Addr] = node
		}
	}
	for i, members := range connected(calls) {
		node, g := nodes[i%len(nodes)], group{}
		for _, cp := range members {
			a := adoptee{Call: cp.Call.ID, Term: cp.Migration.Term + 1}
			m.WithAddress = holders[cp.ServiceAddress] != ""
			if m.WithAddress {
				node, a.Address = holders[cp.ServiceAddress], cp.ServiceAddress
			}
			var err error
			switch a.State, err = cp.Migrated(m); {
			case err != nil:
				logger.Error("a lost site's call cannot be taken over", "call", a.Call, "error", err)
			case isHairpin(cp):
				g.Hairpins = append(g.Hairpins, a)
			default:
				g.Endpoints = append(g.Endpoints, a)
			}
		}
		shares[node].Groups = append(shares[node].Groups, g)
	}
	return shares
}

// requests splits a share, which may be nil. There is at least one.
func (share *adoptRequest) requests(site string) iter.Seq[adoptRequest] {
	share = cmp.Or(share, &adoptRequest{})
	return func(yield func(adoptRequest) bool) {
		next, size := adoptRequest{Site: site, Addresses: share.Addresses}, 0
		for _, g := range share.Groups {
			if size > adoptBytes {
				if !yield(next) {
					return
				}
				next, size = adoptRequest{Site: site}, 0
			}
			next.Groups = append(next.Groups, g)
			for _, a := range slices.Concat(g.Endpoints, g.Hairpins) {
				size += len(a.State)
			}
		}
		yield(next)
	}
}
