package conferenceevent

import (
	"context"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/notifier/conferenceinfo"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Service has the subscriptions of a node.
type Service struct {
	node  *call.Node
	focus *focus.Service

	mu    sync.Mutex
	rooms map[string]*roomSubscription // by Subscription.ID
}

// New returns a service without subscriptions. Call Poll once a second.
func New(node *call.Node, f *focus.Service) *Service {
	return &Service{node: node, focus: f, rooms: map[string]*roomSubscription{}}
}

// conference returns the conference that a query finds, or nil if there is none or its node does not answer.
func (s *Service) conference(ctx context.Context, node store.Place, q conference.Question) *conferenceinfo.Conference {
	found := s.focus.Running(ctx, node, q)
	if len(found) != 1 {
		return nil
	}
	history, err := conference.History(found[0].Events)
	if err != nil {
		s.node.Logger.Error("decoding a conference's roster failed", "node", node.Node, "error", err)
		return nil
	}
	return &conferenceinfo.Conference{ID: found[0].Row.ID, Room: found[0].Row.RoomName, Roster: roster.Replay(history), Viewer: q.Participant}
}

// subscriber is the state of one subscription.
type subscriber struct {
	*signaling.Subscription
	documents conferenceinfo.Teller
	pending   bool // the last NOTIFY had no document
	renewed   bool // the next NOTIFY must have the full state
	over      bool
}

func newSubscriber(s *signaling.Subscription) subscriber {
	return subscriber{Subscription: s, documents: conferenceinfo.Teller{Entity: s.Entity}, renewed: true}
}

// notifier returns a function that sends the changes in a conference, or ends the subscription if it has expired. The function
// may run on another goroutine while the phone renews the subscription.
func (s *subscriber) notifier(now time.Time) func(context.Context, *conferenceinfo.Conference) {
	current, renewed := s.Subscription, s.renewed
	s.renewed = false
	return func(ctx context.Context, conf *conferenceinfo.Conference) {
		if renewed {
			s.documents.Anew()
		}
		var document []byte
		if conf != nil {
			document = s.documents.Tell(*conf)
		}
		switch {
		case !now.Before(current.Until):
			s.over = true
			current.End(ctx, "timeout", document)
		case document != nil:
			s.pending = false
			s.over = current.Tell(ctx, document) != nil
		case renewed && !s.pending: // the caller is still joining
			s.pending = true
			s.over = current.Tell(ctx, nil) != nil
		}
		if s.over {
			current.Drop()
		}
	}
}
