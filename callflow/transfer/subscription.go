package transfer

import (
	"sync"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// subscription sends the NOTIFYs of one REFER, in order. Any goroutine may use it.
type subscription struct {
	call *call.Call
	to   signaling.Contact

	mu   sync.Mutex
	sent chan struct{} // closed when the latest NOTIFY has been answered; nil before the first
}

// subscribe sends the first NOTIFY, which must follow the 202 at once (RFC 3515 section 2.4.4).
func subscribe(c *call.Call, to signaling.Contact) *subscription {
	s := &subscription{call: c, to: to}
	s.notify(100)
	return s
}

// notify does not wait.
func (s *subscription) notify(status int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	previous, sent := s.sent, make(chan struct{})
	s.sent = sent
	s.call.Node.Tasks.Go("notification", func() {
		defer close(sent)
		if previous != nil {
			<-previous
		}
		s.call.Leg.Notify(s.to, status)
	})
}

// flush waits until all NOTIFYs have been answered or have timed out.
func (s *subscription) flush() {
	s.mu.Lock()
	sent := s.sent
	s.mu.Unlock()
	if sent != nil {
		<-sent
	}
}
