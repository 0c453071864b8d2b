package signaling

import (
	"sync"
	"time"
)

// If this endpoint is lost, another one can send a callee a BYE only if it knows that callee's tag. Until then the ACK waits, because a
// callee who gets none hangs up by itself (RFC 3261 section 13.3.1.4).

// reportTime is how long the receiver of DialRequest.Pending may take to pass an early dialog on.
const reportTime = 100 * time.Millisecond

// reportedDialog is the last early dialog that DialRequest.Pending has had.
type reportedDialog struct {
	tag string
	at  time.Time
}

// acknowledge sends the ACK for the first 2xx, now or after DialRequest.BeforeACK.
func (l *leg) acknowledge(res *message, cseq uint32, sdp []byte) error {
	uac := &l.dialog.uac
	if l.request.BeforeACK == nil || sdp != nil || isInternal(res.flow) ||
		l.reported.tag == toTag(res) && l.endpoint.config.Clock.Since(l.reported.at) > reportTime {
		return uac.acknowledge(cseq, sdp)
	}
	ack, err := uac.prepareACK(cseq, nil)
	if err == nil {
		l.dialog.delayACK(ack, l.request.BeforeACK)
	}
	return err
}

// delayACK sends an ACK when wait has returned, or else before the dialog's next request.
func (d *Dialog) delayACK(ack sentACK, wait func()) {
	d.uac.owedACK.Store(ack.cseq)
	release := sync.OnceFunc(func() {
		_ = ack.flow.send(ack.bytes) // the callee repeats its 2xx
		d.uac.owedACK.Store(0)
	})
	d.uac.releaseACK.Store(&release)
	waits := d.endpoint.tasks.spawn(func() { defer release(); wait() })
	if !waits {
		release()
	}
}

// OwedACK returns the CSeq of a dialog's INVITE while its ACK waits for DialRequest.BeforeACK, or else 0.
func (d *Dialog) OwedACK() uint32 { return d.uac.owedACK.Load() }

// SendOwedACK sends that ACK in a restored dialog. A callee who still waits for it would refuse a re-INVITE.
func (d *Dialog) SendOwedACK(cseq uint32) error { return d.uac.acknowledge(cseq, nil) }
