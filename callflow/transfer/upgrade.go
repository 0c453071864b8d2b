package transfer

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// A focus of the previous release knows no conference.Attempt. While such a node runs, the transferor leaves before the target is
// called, and the bridge's account pays.

var notYet = &Refusal{503, "this transfer is possible when all nodes are upgraded"}

// Attended names the transferor's other call, and the bridge to which the other party of that call moves. Its field names are the
// format between nodes.
type Attended struct {
	Call signaling.Replaced `json:"Call"`
	Room store.Room         `json:"Room"`
}

// leaveAtOnce makes a transfer that every node understands.
func (t *transferor) leaveAtOnce(ctx context.Context, a conference.Attempt) *Refusal {
	s, room, to := t.service, t.member.Room(), t.sub.to
	var request conference.Transfer
	if to.Replaces == nil {
		a.To = to.URI
		switch target, err := s.dialer.Check(ctx, outbound.TransferInvitation(*room, a)); {
		case err != nil:
			return &Refusal{outbound.StatusOf(err), err.Error()}
		case target.Kind == dialplan.Carrier && (a.Called || a.Account == room.AccountID):
			request.Number = target.Name
		case target.Kind == dialplan.SIPUser:
			request.Contact = s.directory.AddressOf(target.Name)
		case target.Kind == dialplan.SIPHost:
			request.Contact = target.URI
		default:
			return notYet
		}
	} else if !s.attendAnywhere(Attended{*to.Replaces, *room}) {
		return noSuchCall
	}
	err := t.member.Transfer(request)
	if err == nil {
		t.pending = &Pending{ID: a.ID, Conference: t.member.Conference(), EventID: to.EventID()} // its release reports the success
	}
	return refusalOf(err)
}

// attendAnywhere runs Attend at the node that has the call. It asks the others in parallel, because their round trips would add up.
func (s *Service) attendAnywhere(a Attended) bool {
	ctx, cancel := context.WithTimeout(context.Background(), focus.RPCTimeout)
	defer cancel()
	if done := s.Attend(ctx, a); done || s.peers == nil {
		return done
	}
	var asking sync.WaitGroup
	var found atomic.Bool
	for _, node := range s.peers.Others() {
		asking.Go(func() {
			if done, err := s.peers.Attend(ctx, node, a); err == nil && done {
				found.Store(true)
				cancel()
			}
		})
	}
	asking.Wait()
	return found.Load()
}

// Attend sends the other party of a call of this node to a bridge of the same account. It returns false if there is no such call, or
// it may not transfer.
func (s *Service) Attend(ctx context.Context, a Attended) bool {
	c := s.findCall(a.Call)
	if c == nil {
		return false
	}
	done := make(chan bool, 1)
	c.Do(func() {
		m := member.Of(c)
		_, may := s.authorize(ctx, c, a.Room.CustomerID)
		done <- may && m.Joined() && m.State().Connected && m.Room().AccountID == a.Room.AccountID &&
			m.Transfer(conference.Transfer{Next: &a.Room}) == nil
	})
	select {
	case transferred := <-done:
		return transferred
	case <-ctx.Done():
		return false
	}
}
