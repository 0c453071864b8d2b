package roster

import (
	"slices"
	"sort"
	"time"
)

// Order has a member's places among the others. They are times rather than counters, because after a failover the members rejoin one
// by one. Each is 0 if an older node has dropped it.
type Order struct {
	HandRaisedAt int64 `json:"handRaisedAt,omitempty"` // in ms since 1970
	ArrivedAt    int64 `json:"arrivedAt,omitempty"`    // in µs since 1970; 0 in a bridge, whose parties have no order
}

// FirstJoinedAt is JoinedAt, or that of the conference in which the member was before a move or a failover.
func (m *Member) FirstJoinedAt() time.Time {
	if at := m.Order.ArrivedAt; at != 0 && at < m.JoinedAt.UnixMicro() {
		return time.UnixMicro(at).UTC()
	}
	return m.JoinedAt
}

// insertByArrival gives a rejoining member its earlier place, and any other the last. The clock of an earlier focus may have been ahead.
func insertByArrival(members []*Member, m *Member) []*Member {
	at := m.Order.ArrivedAt
	if at == 0 {
		at = m.JoinedAt.UnixMicro()
		if len(members) > 0 {
			at = max(at, members[len(members)-1].Order.ArrivedAt+1)
		}
	}
	m.Order.ArrivedAt = at
	return slices.Insert(members, sort.Search(len(members), func(i int) bool { return members[i].Order.ArrivedAt > at }), m)
}
