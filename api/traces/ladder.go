package traces

import (
	"cmp"
	"slices"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/store"
)

// rung is a SIP message with its ends as a reader may see them.
type rung struct {
	ladder.Message
	node, peer v1.SIPParty
}

// rungsOf returns a leg's messages. A customer sees the addresses only of its own phones and callers.
func rungsOf(reader store.Scope, leg store.TracedLeg, name func(ladder.Peer) string) (rungs []rung, omitted int) {
	_, messages, omitted := ladder.Split(leg.Steps)
	kind := kindOf(leg)
	for _, m := range messages {
		peer := m.With
		switch {
		case peer.Kind == ladder.Node || leg.Direction != call.Outbound:
		case kind == v1.LegPhone:
			peer.Kind = ladder.Phone
		case kind == v1.LegCarrier:
			peer.Kind = ladder.Carrier
		}
		if peer.Kind == ladder.Node && reader.CustomerID != "" {
			peer.Address = ""
		} else if peer.Kind == ladder.Carrier && reader.CustomerID != "" || hidesPeer(reader, leg.Call) {
			peer = ladder.Peer{Kind: peer.Kind}
			if !m.Sent {
				m.Reason = ""
			}
		}
		rungs = append(rungs, rung{m.Message, v1.SIPParty{Name: m.Node, Kind: ladder.Node},
			v1.SIPParty{Name: cmp.Or(name(peer), peer.Kind), Kind: peer.Kind, Address: peer.Address}})
	}
	return rungs, omitted
}

// legLadder returns the ladder of one leg.
func legLadder(reader store.Scope, leg store.TracedLeg) v1.Ladder {
	rungs, omitted := rungsOf(reader, leg, func(p ladder.Peer) string { return p.Name })
	return draw(rungs, omitted)
}

// callLadder returns one ladder for all legs. It leaves out the messages of a hairpin, which a node sends to itself.
func callLadder(reader store.Scope, legs []store.TracedLeg, views []v1.CallLeg) v1.Ladder {
	var all []rung
	var omitted int
	for i, leg := range legs {
		view := views[i]
		rungs, more := rungsOf(reader, leg, func(p ladder.Peer) string {
			if p.Kind == ladder.Node {
				return p.Name
			}
			return cmp.Or(p.Carrier, view.Carrier, remoteOf(view.Call))
		})
		if view.Kind == v1.LegInternal {
			rungs = slices.DeleteFunc(rungs, func(r rung) bool { return r.peer.Kind != ladder.Node })
		}
		all, omitted = append(all, rungs...), omitted+more
	}
	return draw(all, omitted)
}

// draw puts callers at the left, nodes in the middle and callees at the right. Each phone of a user has its own column.
func draw(rungs []rung, omitted int) v1.Ladder {
	v := v1.Ladder{Omitted: omitted}
	columns := map[v1.SIPParty]int{}
	column := func(p v1.SIPParty) int {
		key := p
		if p.Kind != ladder.Phone {
			key.Address = ""
		}
		i, known := columns[key]
		if !known {
			i, columns[key], v.Parties = len(v.Parties), len(v.Parties), append(v.Parties, p)
		}
		v.Parties[i].Address = cmp.Or(v.Parties[i].Address, p.Address)
		return i
	}
	slices.SortStableFunc(rungs, func(a, b rung) int { return cmp.Compare(a.Micros, b.Micros) })
	for _, kind := range []string{ladder.Caller, ladder.Node} {
		for _, r := range rungs {
			for _, p := range []v1.SIPParty{r.node, r.peer} {
				if p.Kind == kind {
					column(p)
				}
			}
		}
	}
	for _, r := range rungs {
		from, to := column(r.node), column(r.peer)
		if !r.Sent {
			from, to = to, from
		}
		v.Messages = append(v.Messages, v1.SIPMessage{At: r.At(), From: from, To: to, Method: r.Method, Status: r.Status, Reason: r.Reason,
			CSeq: r.CSeq, Media: r.Media, Copies: r.Copies})
	}
	return v
}
