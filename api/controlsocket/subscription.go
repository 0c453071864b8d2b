package controlsocket

import (
	"context"
	"net/http"
)

// Subscription is the events.Ear of a socket. Its first write also answers the command subscribe, so that the response precedes
// stream.ready.
type Subscription struct {
	session   *session
	requestID string
	answered  bool
	cancel    context.CancelFunc
	done      chan struct{}
	failure   error
}

type subscriptionKey struct{}

// SubscriptionOf returns the subscription that a request for events has to serve; nil if the request is not from a socket.
func SubscriptionOf(ctx context.Context) *Subscription {
	sub, _ := ctx.Value(subscriptionKey{}).(*Subscription)
	return sub
}

// WriteText sends messages of the event stream.
func (sub *Subscription) WriteText(messages ...[]byte) error {
	if !sub.answered {
		sub.answered = true
		sub.session.respond(Response{RequestID: sub.requestID, Status: http.StatusNoContent})
	}
	return sub.session.conn.WriteText(messages...)
}

// Abandon closes the socket.
func (sub *Subscription) Abandon(why string) { sub.session.abandon(why) }

// Ended records why the event stream has ended. The handler calls it before it returns.
func (sub *Subscription) Ended(err error) { sub.failure = err }

// subscribe replaces the socket's subscription. If the new one fails later, the socket is closed: otherwise the client would wait for
// events in vain.
func (s *session) subscribe(ctx context.Context, c Command) {
	s.unsubscribe()
	sub := &Subscription{session: s, requestID: c.RequestID, done: make(chan struct{})}
	ctx, sub.cancel = context.WithCancel(context.WithValue(ctx, subscriptionKey{}, sub))
	s.subscription = sub
	s.tasks.Go(func() {
		defer close(sub.done)
		switch response := s.execute(ctx, c); {
		case !sub.answered && sub.failure == nil:
			s.respond(response)
		case ctx.Err() != nil:
		case sub.failure != nil:
			s.abandon(sub.failure.Error())
		default:
			s.abandon("internal error; see the node's log")
		}
	})
}

// unsubscribe returns when no further event will be written.
func (s *session) unsubscribe() {
	if sub := s.subscription; sub != nil {
		sub.cancel()
		<-sub.done
		s.subscription = nil
	}
}
