package leg

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// errOvertaken means that the endpoint has changed the call while our offer waited for its turn.
var errOvertaken = &signaling.StatusError{Status: 491, Reason: "Request Pending"}

// propose sends a re-INVITE that the call can do without. After an error the media is as it was. offer runs with the lock held.
func (n *negotiation) propose(ctx context.Context, offer func() ([]byte, error), answered func(answer []byte) error) error {
	var sent []byte
	l, accepted := n.leg, false
	err := l.Dialog().Propose(ctx, func() (_ []byte, err error) {
		n.mu.Lock()
		defer n.mu.Unlock()
		if n.held && n.fax.line == nil {
			return nil, errOvertaken
		}
		inForce := n.local.Sent
		sent, err = offer()
		n.local.Sent = inForce
		return sent, err
	}, func(answer []byte) error {
		n.mu.Lock()
		n.local.Sent, accepted = sent, true
		n.mu.Unlock()
		return answered(answer)
	})
	if err != nil && accepted || errors.Is(err, signaling.ErrMissingAnswer) { // as with port 0: the endpoint is left without a stream
		repair, cancel := context.WithTimeout(l.open, probeTimeout)
		defer cancel()
		return errors.Join(err, l.Dialog().Reassert(repair, 0, n.offerSame, l.RemoteAnswer))
	}
	return err
}
