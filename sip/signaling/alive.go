package signaling

import (
	"context"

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

// Overtaken sends OPTIONS, and reports whether another node has taken over the dialog. A restored dialog jumps ahead in CSeq, and the peer
// then answers lower ones with 500 (RFC 3261 section 12.2.2).
func (d *Dialog) Overtaken(ctx context.Context) bool {
	before := d.State().LocalCSeq
	res, err := d.uac.exchange(ctx, "OPTIONS", []Header{acceptHeader})
	return err == nil && d.uac.outranked(res.status, before)
}

// outranked judges the response to the request that followed a CSeq. A later request of our own may have overtaken that too.
func (uac *dialogClient) outranked(status int, before uint32) bool {
	return status == 500 && uac.dialog.State().LocalCSeq == before+1
}

// Probe sends OPTIONS in the dialog of another node, and returns the status. Its CSeq is ahead of that node's ordinary requests and
// behind a takeover's, so 500 means that the dialog is fenced. If that node lives, it must Reassert.
func (s DialogState) Probe(ctx context.Context, from *Endpoint) (status int, err error) {
	s.LocalCSeq -= cseqLeap / 2 // Restore adds a whole leap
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
