package signaling

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// Negotiate offers a new session description by re-INVITE. offer makes it when the
// turn is ours, and anew for each attempt; answered reads the peer's answer before any
// other offer is made or answered, so that what both ends have agreed on is always what
// was agreed on last. Neither may negotiate in this dialog.
//
// It waits while the peer's own re-INVITE is under way, and tries again after a random
// delay when both met (491, RFC 3261 section 14.1). Any other refusal is a *StatusError,
// and the session stays as it was; after 481 and 408, and without any response, the
// dialog has ended, which is an *EndedError when it ended meanwhile. When ctx ends the
// offer is cancelled, if it still can be.
func (d *Dialog) Negotiate(ctx context.Context, offer func() ([]byte, error), answered func(answer []byte) error) error {
	return d.uac.reinvite(ctx, offer, answered, d.uac.lost)
}

// ErrMissingAnswer is an error of Negotiate and Propose.
var ErrMissingAnswer = errors.New("the 2xx to our offer has no SDP answer")

var errWithdrawn = errors.New("the peer has made an offer instead of answering ours")

// Propose is Negotiate for a change that the call can do without. It tries once, and no response ends the dialog.
//
// After 2*T1 an offer of the peer has not crossed ours, but ignores it. Ours is then withdrawn, or the peer could not hold for 64*T1.
func (d *Dialog) Propose(ctx context.Context, offer func() ([]byte, error), answered func(answer []byte) error) error {
	return d.uac.reinviteOnce(ctx, offer, answered, nil)
}

// acceptedLate handles the 2xx to a re-INVITE that was withdrawn, or whose dialog has ended here.
func (uac *dialogClient) acceptedLate(cseq uint32) {
	d := uac.dialog
	err := uac.acknowledge(cseq, nil) // the call may continue at another node, and the peer would end it for a missing ACK
	if err != nil || pacing.IsClosed(d.over) {
		return
	}
	ctx, cancel := context.WithTimeout(d.endpoint.tasks.calls, refreshTime)
	defer cancel()
	err = uac.reinvite(ctx, d.inForce, d.uas.remoteAnswer, func(error) {})
	if err != nil {
		d.endpoint.logger.Debug("undoing a withdrawn offer failed", "call_id", d.CallID(), "error", err)
	}
}

// reinvite is Negotiate, with unheard in place of the end of the dialog when there is no
// response at all.
func (uac *dialogClient) reinvite(
	ctx context.Context, offer func() ([]byte, error), answered func([]byte) error, unheard func(error),
) (err error) {
	d := uac.dialog
	for range maxGlare {
		err = uac.reinviteOnce(ctx, offer, answered, unheard)
		if !IsGlare(err) {
			return err
		}
		select {
		case <-d.endpoint.config.Clock.After(uac.glareDelay()):
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-d.over:
			return d.endedError()
		}
	}
	return err
}

// inForce is the description that we gave last.
func (d *Dialog) inForce() ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.localSDP, nil
}

// IsGlare reports whether an offer was refused because it has crossed another.
func IsGlare(err error) bool {
	refused, is := errors.AsType[*StatusError](err)
	return is && refused.Status == 491
}
