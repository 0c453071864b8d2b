package member

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// servedUntil shortens the outage of a call that was handed over, because its old node has served it meanwhile.
func (r *router) servedUntil(e call.Served) {
	if o := &r.member.outage; o.since.Equal(e.Since) {
		o.since = e.Until
	}
}

// endsWithBridge is for a call that does not find its bridge after a handover. If the other party has hung up meanwhile, the release
// has gone to the old node. The call then ends as of that release, and the result is true.
func (r *router) endsWithBridge() bool {
	m, began := r.member, r.handoverBegan
	r.handoverBegan = time.Time{}
	if began.IsZero() || !r.hasPeer() {
		return false
	}
	hangup, err := m.service.askHangup(r.where.Focus, conference.HangupQuery{Room: m.room.ID, Epoch: r.where.Epoch})
	if err != nil { // the bridge may have ended at any time since
		m.outage.begin(began)
	}
	if hangup.Found {
		m.seatEnded(hangup.Release(m.call.Now()))
	}
	return hangup.Found
}

func (s *Service) askHangup(node store.Place, q conference.HangupQuery) (conference.Hangup, error) {
	switch {
	case node == s.node.Place:
		return s.config.Host.Hangup(q), nil
	case !s.isAlive(node) || !s.config.HangupsSupported():
		return conference.Hangup{}, errUnreachable
	}
	ctx, cancel := context.WithTimeout(context.Background(), pingTimeout)
	defer cancel()
	return s.config.Foci.Hangup(ctx, node, q)
}
