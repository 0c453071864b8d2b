package signaling

import (
	"context"
	"errors"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// Early media plays before a call is answered and charged: a 183 with SDP begins its dialog. If the caller supports 100rel, the 183 is
// retransmitted until the PRACK (RFC 3262), and the 200 waits for that. A call without an offer rings without media, and our offer is in
// the 200. If it requires 100rel, that offer is in the 183 instead, and the answer in the PRACK (section 5).

// servesHeader is Supported in responses. Of our requests, only the first INVITE names 100rel (earlydialogs.go).
var servesHeader = Header{"Supported", supported + ", 100rel"}

// early is a dialog's state until the ACK of its answer. The dialog's worker goroutine owns all fields but invite and acked.
type early struct {
	invite     *Invite
	number     uint32     // RSeq; 0: no response is reliable
	status     int        // of the latest provisional response
	unreported bool       // that has not been sent yet
	unpracked  *unpracked // nil: there is none
	heard      bool       // the caller has acknowledged the 183
	answering  bool       // the 200 is sent as soon as allowed
	answered   bool
	acked      chan struct{} // closed by the ACK of the 200
	promised   atomic.Bool   // Answer has been called; any goroutine may read it
}

// awaitsAnswer reports whether the INVITE had no offer, and ours has no answer yet.
func (e *early) awaitsAnswer() bool { return e.invite.Offer() == nil && !e.heard }

// unpracked is a reliable response that the caller has not acknowledged.
type unpracked struct {
	send     func() error
	interval time.Duration
	next     time.Time
	deadline time.Time
}

// Progress starts two-way early media. sdp is the answer to Offer. Without an offer it is ours, and no audio flows until the ACK. The
// dialog now represents the call, and ServeInvite may return: Dialog.Answer answers it, and Dialog.Hangup rejects it. A cancellation
// reaches h like any other end.
func (in *Invite) Progress(sdp []byte, h DialogHandler) (*Dialog, error) {
	d, err := in.beginEarly(sdp, h)
	if err != nil {
		return nil, err
	}
	e := in.endpoint
	e.pending.Add(-1) // it counts as a dialog
	e.dialogs.add(d)
	if !d.worker.serve() {
		e.dialogs.remove(d)
		_ = in.refuse(503, "")
		return nil, errStopped
	}
	return d, d.worker.enqueue(event{call: d.uas.progress})
}

func (in *Invite) beginEarly(sdp []byte, h DialogHandler) (*Dialog, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.closed != nil {
		return nil, in.closed
	}
	if in.early != nil {
		return nil, errors.New("the INVITE has early media already")
	}
	r := in.responseTx.request
	d := newDialog(in.endpoint, h, r.flow)
	d.initAsServer(r, in.localTag, in.contact(r.flow))
	d.localSDP, d.established = sdp, true
	close(d.settled)
	d.early = &early{invite: in, status: 183, acked: make(chan struct{})}
	if r.sdp != nil && r.hasToken("supported", "100rel") || r.hasToken("require", "100rel") {
		d.early.number = 1 + rand.Uint32N(1<<31-1)
	}
	in.early = d
	return d, nil
}

// progress sends the 183, and adopts the flow on which the INVITE last arrived.
func (uas *dialogServer) progress() {
	d := uas.dialog
	in := d.early.invite
	in.mu.Lock()
	way, closed := in.responseTx, in.closed
	in.mu.Unlock()
	if closed != nil || d.early.heard {
		return
	}
	d.mu.Lock()
	d.flow, d.state.RouteSet = way.flow, cloned(way.routes)
	d.mu.Unlock()
	uas.provisional(183, d.early.number != 0, true)
}

// retransmitReliable retransmits a reliable response at doubling intervals, until the PRACK (RFC 3262 section 3).
func (uas *dialogServer) retransmitReliable(now time.Time) {
	d := uas.dialog
	u := d.early.unpracked
	switch {
	case !now.Before(u.deadline):
		d.finish(End{By: ByLocal, Cause: CauseNoACK}, true)
	case !now.Before(u.next):
		_ = u.send() // the next attempt may succeed
		u.interval *= 2
		u.next = now.Add(u.interval)
	}
}

// onPRACK handles a PRACK (RFC 3262 section 3). A matching one must be accepted regardless of its body; if that is an unacceptable offer,
// the call is rejected instead.
func (uas *dialogServer) onPRACK(t *serverTx) {
	d := uas.dialog
	words := strings.Fields(t.get("rack"))
	if d.early == nil || d.early.unpracked == nil || len(words) != 3 || words[2] != "INVITE" ||
		words[0] != strconv.Itoa(int(d.early.number)) || words[1] != strconv.Itoa(int(d.early.invite.tx.cseq)) {
		t.reject(481, "")
		return
	}
	answers := d.early.awaitsAnswer()
	d.early.unpracked, d.early.heard = nil, true
	var answer []byte
	t.sdp, _ = sessionDescription(t.message)
	if answers {
		if t.sdp == nil || uas.remoteAnswer(t.sdp) != nil {
			t.reject(200, "")
			d.finish(End{By: ByLocal, Cause: CauseNoAnswer}, true)
			return
		}
	} else if len(t.body) > 0 && t.sdp != nil {
		var err error
		if answer, err = uas.negotiate(t); err != nil {
			t.reject(200, "")
			d.finish(End{By: ByLocal, Cause: CauseNoAnswer}, true)
			return
		}
		d.mu.Lock()
		d.localSDP = answer
		d.mu.Unlock()
	}
	res := d.endpoint.response(t.message, 200, "", "", allowHeader, servesHeader)
	setSDP(res, answer)
	_ = t.respond(res)
	uas.report()
	uas.answerEarly()
}

// Answer answers a call that Progress began. It does not block: the 200 is sent once the caller has acknowledged the 183, and the dialog
// ends if no ACK arrives.
func (d *Dialog) Answer() error {
	d.earlyState().promised.Store(true)
	err := d.worker.enqueue(event{call: func() {
		d.early.answering = true
		d.uas.answerEarly()
	}})
	if errors.Is(err, errDialogOver) {
		return d.endedError()
	}
	return err
}

// earlyState returns nil unless Progress began the dialog.
func (d *Dialog) earlyState() *early {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.early
}

// answerTimeout bounds awaitAnswer, and leaves the BYE some of its caller's time.
const answerTimeout = 2 * time.Second

// awaitAnswer keeps a hangup from overtaking Answer. The call counts as answered and is charged, so the caller must get a 200 and
// then a BYE (RFC 3261 section 15), and not a rejection.
func (d *Dialog) awaitAnswer(ctx context.Context) {
	early := d.earlyState()
	if early == nil || !early.promised.Load() {
		return
	}
	timeout := d.endpoint.config.Clock.NewTimer(answerTimeout)
	defer timeout.Stop()
	select {
	case <-early.acked:
	case <-d.over:
	case <-timeout.Chan():
	case <-ctx.Done():
	}
}

// AwaitACK returns when the caller has acknowledged Answer. Peers refuse a REFER that overtakes the 200.
func (d *Dialog) AwaitACK(ctx context.Context) error {
	early := d.earlyState()
	if early == nil {
		return nil
	}
	select {
	case <-early.acked:
		return nil
	case <-d.over:
		return d.endedError()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Confirmed reports whether the dialog's 200 has been acknowledged. Answer returns before that.
func (d *Dialog) Confirmed() bool {
	return d.earlyState() == nil
}

func (uas *dialogServer) answerEarly() {
	d := uas.dialog
	if !d.early.answering || d.early.answered || d.early.unpracked != nil {
		return
	}
	d.early.answered = true
	in, sdp := d.early.invite, d.localSDP
	if d.early.number != 0 {
		sdp = nil // already sent reliably
	}
	way, err := in.settle(errAnswered)
	if err != nil {
		return // the caller has given up; the end follows
	}
	in.announceAnswer(d, way)
	if err := way.respond(in.success(d, way.request, sdp)); err != nil {
		d.finish(End{By: ByLocal, Cause: CauseTransport}, false)
	}
}

// refuseInvite sends the INVITE's final response if a dialog ends before the answer, because BYE is for answered calls (RFC 3261 section
// 15). It returns false if the call was answered.
func (d *Dialog) refuseInvite(status int, phrase string, extra ...Header) bool {
	early := d.earlyState()
	return early != nil && !errors.Is(early.invite.refuse(status, phrase, extra...), errAnswered)
}

// refusalOf returns the final status for a dialog that ends by itself before the answer.
func refusalOf(end End) int {
	switch {
	case end.By == ByPeer:
		return 487
	case end.Cause == CauseNoAnswer:
		return 488
	}
	return 503 // another node may succeed
}
