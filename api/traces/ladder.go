package traces

import (
	"cmp"
	"slices"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sip/ladder"
)

// ladderView converts a call's SIP messages. Without whole it hides the addresses of nodes and carriers, and shows the caller's only if
// origin is set.
func ladderView(messages []ladder.Seen, whole, origin bool) v1.Ladder {
	var v v1.Ladder
	party := func(kind, name, address string) int {
		if !whole && (kind != ladder.Caller || !origin) {
			address = ""
			if kind == ladder.Carrier {
				name = ""
			}
		}
		name = cmp.Or(name, kind)
		i := slices.IndexFunc(v.Parties, func(p v1.SIPParty) bool { return p.Kind == kind && p.Name == name })
		if i < 0 {
			i, v.Parties = len(v.Parties), append(v.Parties, v1.SIPParty{Name: name, Kind: kind})
		}
		v.Parties[i].Address = cmp.Or(v.Parties[i].Address, address)
		return i
	}
	if slices.ContainsFunc(messages, func(m ladder.Seen) bool { return m.With.Kind == ladder.Caller }) {
		party(ladder.Caller, "", "") // at the left, whoever was first
	}
	slices.SortStableFunc(messages, func(a, b ladder.Seen) int { return cmp.Compare(a.Micros, b.Micros) })
	for _, m := range messages {
		from, to := party(ladder.Node, m.Node, ""), party(m.With.Kind, m.With.Name, m.With.Address)
		if !m.Sent {
			from, to = to, from
		}
		v.Messages = append(v.Messages, v1.SIPMessage{At: m.At(), From: from, To: to, Method: m.Method, Status: m.Status, Reason: m.Reason,
			CSeq: m.CSeq, Media: m.Media, Copies: m.Copies})
	}
	return v
}
