package signaling

import "context"

// Alive asks the peer by OPTIONS whether it still knows the call; nil: it does. A peer that
// refuses OPTIONS in a dialog has looked for the dialog first (RFC 3261 section 12.2.2), so
// that every final response but 481 and 408 is a sign of life. Those two are a *StatusError;
// ErrTimeout and ErrTransport stand for no answer, and so does the error of ctx, if it ends
// first. An *EndedError is a dialog that is over here. Nothing becomes of the dialog by it:
// who asks decides.
func (d *Dialog) Alive(ctx context.Context) error {
	select {
	case <-d.over:
		return d.endedError()
	default:
	}
	res, err := d.uac.exchange(ctx, "OPTIONS", []Header{acceptHeader}, nil)
	if err != nil {
		return err
	}
	if res.status == 481 || res.status == 408 {
		return statusError(res)
	}
	return nil
}

// Overtaken asks the peer by OPTIONS whether somebody else has gone on with the dialog. A restored
// dialog leaps ahead in CSeq, and the peer then answers the lower ones with 500 (RFC 3261 section 12.2.2).
func (d *Dialog) Overtaken(ctx context.Context) bool {
	before := d.State().LocalCSeq
	res, err := d.uac.exchange(ctx, "OPTIONS", []Header{acceptHeader}, nil)
	return err == nil && d.uac.outranked(res.status, before)
}

// outranked judges the response to the request that followed a CSeq. A later request of our own may have overtaken that too.
func (uac *dialogClient) outranked(status int, before uint32) bool {
	return status == 500 && uac.dialog.State().LocalCSeq == before+1
}
