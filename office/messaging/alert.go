package messaging

import (
	"context"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Alert sends the notice of a user's emergency call to a colleague, or stores it. It overtakes stored messages, and passes a block and
// the quotas that other messages can use up. The caller must bound its rate.
func (s *Service) Alert(ctx context.Context, customer store.CustomerID, from, to store.SIPUser, text string) error {
	m := message{From: from.Username, FromName: from.Name, To: to.Username, Date: s.config.Node.Clock.Now().UTC(), Emergency: true}
	m.Body = signaling.Body{Type: textType, Data: []byte(text)}
	if s.fork(context.WithoutCancel(ctx), customer, to, m) < 300 { // the other phones are still tried after the first has taken it
		return nil
	}
	return s.inboxes.addAlert(customer, to, m)
}
