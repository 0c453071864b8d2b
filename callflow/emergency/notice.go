package emergency

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/store"
)

// notice tells programs and the front desk of one emergency call. Its methods do not wait.
type notice struct {
	service *Service
	caller  store.SIPUser
	event   events.Emergency
	sent    chan struct{} // closed when the front desk has been sent the latest notice; nil before the first
}

func (n *notice) send() {
	s, e, earlier, sent := n.service, n.event, n.sent, make(chan struct{})
	s.node.Tracing.Events.Emit(store.EventCallEmergency, events.About{Customer: e.CustomerID, Account: e.AccountID, To: e.To}, e)
	if s.Desk == nil {
		return
	}
	n.sent = sent
	s.background(func() {
		defer close(sent)
		if earlier != nil { // or the first notice, arriving last, would look like a new call that has got through
			select {
			case <-earlier:
			case <-s.node.Tasks.Closing():
			}
		}
		ctx, cancel := s.node.StoreContext(store.Urgent(context.Background()))
		defer cancel()
		s.Desk.Notify(ctx, n.caller, e)
	})
}

// sendFailure sends the second notice, which says that the call was not connected.
func (n *notice) sendFailure() {
	n.event.Refused = true
	n.send()
}
