package signaling

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// Alive sends an in-dialog OPTIONS, and returns nil unless the call is known to be gone; only Audit proves that it exists. The responses
// 481 and 408 return a *StatusError. No response returns ErrTimeout, ErrTransport or the error of ctx, and a dialog that has ended here
// an *EndedError. Alive never ends the dialog; its caller decides.
func (d *Dialog) Alive(ctx context.Context) error {
	if pacing.IsClosed(d.over) {
		return d.endedError()
	}
	res, err := d.uac.exchange(ctx, "OPTIONS", []Header{acceptHeader})
	if err != nil {
		return err
	}
	if res.status == 481 || res.status == 408 {
		return statusError(res)
	}
	return nil
}

// ErrOvertaken means that another node has taken over the dialog. A restored dialog jumps ahead in CSeq, and the peer then answers lower
// ones with 500 (RFC 3261 section 12.2.2).
var ErrOvertaken = errors.New("the peer has seen a higher CSeq")

// ErrUnordered means that a peer does not do that.
var ErrUnordered = errors.New("the peer accepts requests out of order")

// CheckRank sends OPTIONS with a CSeq above floor. It returns ErrOvertaken, nil for a 2xx, or another error.
func (d *Dialog) CheckRank(ctx context.Context, floor uint32) error {
	before := d.raiseCSeq(max(floor, 1)) // CheckOrder needs a lower one
	res, err := d.uac.exchange(ctx, "OPTIONS", []Header{acceptHeader})
	if err == nil && d.uac.outranked(res.status, before) {
		return ErrOvertaken
	}
	return failureOf(res, err)
}

// CheckOrder follows a CheckRank that the peer has accepted, and sends OPTIONS with a lower CSeq. It returns ErrUnordered for a 2xx.
func (d *Dialog) CheckOrder(ctx context.Context) error {
	res, err := d.uac.exchangeOnce(ctx, "OPTIONS", d.State().LocalCSeq-1, []Header{acceptHeader}, Header{})
	if err == nil && res.status < 300 {
		return ErrUnordered
	}
	return err
}

// raiseCSeq makes the CSeq of the next request exceed floor, and returns the one before it.
func (d *Dialog) raiseCSeq(floor uint32) uint32 {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.state.LocalCSeq = max(d.state.LocalCSeq, floor)
	return d.state.LocalCSeq
}

// outranked judges the response to the request that followed a CSeq. A later request of our own may have overtaken that too.
func (uac *dialogClient) outranked(status int, before uint32) bool {
	return status == 500 && uac.dialog.State().LocalCSeq == before+1
}

// Probe sends OPTIONS in the dialog of another node, and returns the status. Its CSeq is ahead of that node's ordinary requests and
// behind a takeover's, so 500 means that the dialog is fenced. If that node lives, it must Reassert.
func (s DialogState) Probe(ctx context.Context, from *Endpoint) (status int, err error) {
	s.LocalCSeq -= RestoreLeap - ProbeLeap // Restore adds a whole leap
	d, err := from.Restore(ctx, s, Tentative{probing{}})
	if err != nil {
		return 0, err
	}
	defer d.Abandon()
	res, err := d.uac.exchange(ctx, "OPTIONS", []Header{acceptHeader})
	if err != nil {
		return 0, err
	}
	return res.status, nil
}

// probing is the handler of Probe's dialog.
type probing struct{}

var errProbing = &StatusError{Status: 491}

func (probing) Offer([]byte) ([]byte, error) { return nil, errProbing }
func (probing) LocalOffer() ([]byte, error)  { return nil, errProbing }
func (probing) RemoteAnswer([]byte) error    { return errProbing }
func (probing) Info(string, []byte) int      { return 500 }
func (probing) Ended(End)                    {}
