package browser

import (
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/textlog"
)

func (s *Service) offersSignals() bool {
	return s.config.SignalsSupported == nil || s.config.SignalsSupported()
}

func (p *page) newSignal(kind textlog.Kind, r request) textlog.Signal {
	return textlog.Signal{Kind: kind, Message: p.newMessage(r)}
}

// sendSignal queues a signal for the focus. Unless it returns an error, done follows.
func (p *page) sendSignal(s textlog.Signal, done func(error)) error {
	if !p.service.offersSignals() {
		return conference.ErrOldNode
	}
	return p.enqueue(conference.Command{Verb: conference.Signal, Signals: []textlog.Signal{s}}, done)
}

// readSignals returns the next signals for the reader's page. It is the only way from a node's signals to a page.
func (r reader) readSignals(signals *textlog.Signals, after textlog.Cursor, now time.Time) textlog.SignalBatch {
	b := signals.After(now, after, func(s textlog.Signal) bool {
		return r.admitted() && (s.Kind == textlog.Private && s.To == r.id || s.Kind == textlog.Reaction && r.inRoomOf(s.Message))
	})
	for i, s := range b.Signals {
		b.Signals[i].Message = r.redact(s.Message)
	}
	return b
}
