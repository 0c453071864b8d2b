package signaling

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"
)

// dialogServer is the UAS side of a dialog: it answers the peer's requests, and retransmits responses until they are acknowledged.
// Once the dialog is served, only the worker's goroutine uses it.
type dialogServer struct {
	dialog   *Dialog
	unacked  *unacked
	deferred []event // requests that wait for the ACK
}

// unacked is a 2xx to an INVITE that the peer has not acknowledged. It is sent
// again by us: transactions end with the first one (RFC 6026 section 7.1).
type unacked struct {
	response *sip.Response
	anew     func(*request) *sip.Response // the same to a copy of an INVITE that began the dialog
	flow     flow
	cseq     uint32
	offered  bool // the 2xx holds our offer, the ACK will hold the answer
	initial  bool // of the dialog
	interval time.Duration
	next     time.Time
	deadline time.Time
}

// isImpliedBy reports whether a later request counts as the ACK. A browser that has replaced its WebSocket does not get the 2xx again, so it
// would never send one. An ACK that must have the SDP answer cannot be implied.
func (u *unacked) isImpliedBy(r *request) bool {
	return !u.offered && isWebSocket(u.flow.network()) && r.flow != u.flow
}

// awaitACK begins to send a 2xx again.
func (uas *dialogServer) awaitACK(r *request, res *sip.Response, offered, initial bool) {
	c := uas.dialog.endpoint.config
	now := c.Clock.Now()
	uas.unacked = &unacked{
		response: res, flow: r.flow, cseq: r.cseq, offered: offered, initial: initial,
		interval: c.T1, next: now.Add(c.T1), deadline: now.Add(64 * c.T1),
	}
}

// resend is due: again with twice the pause, up to T2 = 8*T1 (RFC 3261 section
// 13.3.1.4), also by TCP.
func (uas *dialogServer) resend(now time.Time) {
	d := uas.dialog
	u := uas.unacked
	if !now.Before(u.deadline) {
		if uas.outlastsACK(u) {
			uas.acked(&request{cseq: u.cseq})
		} else {
			d.finish(End{By: ByLocal, Cause: CauseNoACK}, true)
		}
		return
	}
	if now.Before(u.next) {
		return
	}
	_ = u.flow.WriteMsg(u.response) // an error now may be none the next time
	u.interval = min(2*u.interval, 8*d.endpoint.config.T1)
	u.next = now.Add(u.interval)
}

// handle takes one request.
func (uas *dialogServer) handle(ev event) {
	if ev.call != nil {
		ev.call()
		return
	}
	r := ev.request
	if r.from.param("tag") != uas.dialog.remoteTag() {
		if ev.tx != nil {
			ev.tx.reject(481, "")
		}
		return
	}
	if r.method == "ACK" {
		uas.acked(r)
		return
	}
	if !uas.inOrder(r) {
		ev.tx.reject(500, "", retryAfter(time.Second)) // RFC 3261 section 12.2.2
		return
	}
	uas.dispatch(ev)
}

func (d *Dialog) remoteTag() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.state.RemoteTag
}

// inOrder takes the CSeq, and the way the request came by.
func (uas *dialogServer) inOrder(r *request) bool {
	d := uas.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.state.RemoteCSeqKnown && r.cseq <= d.state.RemoteCSeq {
		return false
	}
	d.state.RemoteCSeq, d.state.RemoteCSeqKnown = r.cseq, true
	if d.state.TLSName == "" { // a connection that the peer has opened does not prove its name
		d.flow = r.flow
	}
	return true
}

// dispatch handles a request, or keeps it until the ACK. A BYE does not wait: who
// hangs up may never send the ACK.
func (uas *dialogServer) dispatch(ev event) {
	d := uas.dialog
	if u := uas.unacked; u != nil && ev.tx.method != "BYE" && (u.initial || ev.tx.method != "INFO") {
		if len(uas.deferred) >= maxDeferred {
			ev.tx.reject(500, "", retryAfter(time.Second))
			d.endpoint.stats.dropped("queue_full")
			return
		}
		uas.deferred = append(uas.deferred, ev)
		if u.isImpliedBy(ev.request) {
			uas.acked(&request{cseq: u.cseq})
		}
		return
	}
	switch ev.tx.method {
	case "BYE":
		d.finish(End{By: ByPeer, Cause: CauseBye, Reason: reasonOf(ev.tx.message)}, false)
		ev.tx.reject(200, "")
	case "INFO":
		ev.tx.reject(uas.info(ev.tx), "")
	case "INVITE":
		if d.early != nil && !d.early.answered { // RFC 3261 section 14.2
			ev.tx.reject(500, "", retryAfter(time.Second))
			return
		}
		uas.onReinvite(ev.tx)
	case "PRACK":
		uas.onPRACK(ev.tx)
	case "UPDATE":
		uas.onUpdate(ev.tx)
	case "REFER":
		uas.onRefer(ev.tx, "")
	case "NOTIFY":
		ev.tx.reject(uas.onNotify(ev.tx), "")
	case "SUBSCRIBE":
		if !uas.refreshReferral(ev.tx) {
			uas.onSubscribe(ev.tx, "")
		}
	case "OPTIONS":
		ev.tx.reject(200, "", d.endpoint.capabilities()...)
	default: // CANCEL is handled by its transaction; others do not get here
		ev.tx.reject(501, "", allowHeader)
	}
}

func (uas *dialogServer) info(t *serverTx) (status int) {
	d := uas.dialog
	status = 500
	defer d.endpoint.tasks.recovered("dialog handler")
	if h, takes := d.handler.(RecordKeyHandler); takes {
		if key := strings.ToLower(t.get("record")); key == "on" || key == "off" {
			return h.RecordKey(key == "on")
		}
	}
	if len(t.body) == 0 {
		return 200 // RFC 2976: a sign of life
	}
	return d.handler.Info(t.get("content-type"), t.body)
}

// acked: the ACK of our 2xx. Copies of it say nothing.
func (uas *dialogServer) acked(r *request) {
	d, u := uas.dialog, uas.unacked
	if u == nil || r.cseq != u.cseq {
		return
	}
	uas.unacked = nil
	if u.offered && !uas.takeLateAnswer(r, u.initial) {
		d.finish(End{By: ByLocal, Cause: CauseNoAnswer}, true)
		return
	}
	switch {
	case d.early != nil:
		d.mu.Lock()
		close(d.early.acked)
		d.early = nil // with it the INVITE
		d.mu.Unlock()
	case u.initial && !d.establish(r.sdp):
		d.finish(End{By: ByLocal, Cause: CauseAbandoned}, true)
		return
	case !u.initial: // the first INVITE does not take the lock, and an offer of ours may hold it by now
		d.offers.release()
	}
	uas.resume()
}

// takeLateAnswer reads the answer in an ACK, and reports whether the call can continue. Some peers leave it out after a re-INVITE, and
// mean the session to stay as it was.
func (uas *dialogServer) takeLateAnswer(ack *request, initial bool) bool {
	d := uas.dialog
	if ack.sdp == nil {
		return !initial
	}
	if initial && d.early == nil { // Accept returns it
		return true
	}
	err := uas.remoteAnswer(ack.sdp)
	if err != nil {
		d.endpoint.logger.Debug("unusable SDP answer in the ACK", "call_id", ack.callID, "error", err)
	}
	return err == nil
}

// resume handles what waited for the ACK, until something waits again.
func (uas *dialogServer) resume() {
	for len(uas.deferred) > 0 && uas.unacked == nil {
		ev := uas.deferred[0]
		uas.deferred = uas.deferred[1:]
		uas.dispatch(ev)
	}
}

// negotiate gets our side of a request's offer, or our offer where it has none.
func (uas *dialogServer) negotiate(t *serverTx) (sdp []byte, err error) {
	d := uas.dialog
	err = errPanicked
	defer d.endpoint.tasks.recovered("dialog handler")
	if t.sdp != nil {
		return d.handler.Offer(t.sdp)
	}
	return d.handler.LocalOffer()
}

func (uas *dialogServer) remoteAnswer(sdp []byte) (err error) {
	d := uas.dialog
	err = errPanicked
	defer d.endpoint.tasks.recovered("dialog handler")
	return d.handler.RemoteAnswer(sdp)
}

// onReinvite: RFC 3261 section 14.2. A CANCEL of a re-INVITE changes nothing: it is
// answered within a moment, or a few seconds if the other party of a bridge must agree.
func (uas *dialogServer) onReinvite(t *serverTx) {
	d := uas.dialog
	if bad := checkSessionInterval(t.message, d.endpoint.config.MinSE); bad != nil {
		t.reject(bad.status, "", bad.extra...)
		return
	}
	if !d.offers.tryPeer(d.endpoint.config.Clock.Now()) {
		t.reject(491, "")
		return
	}
	sdp, err := uas.negotiate(t)
	if err != nil {
		d.offers.release()
		uas.refuseOffer(t, err)
		return
	}
	res := uas.success(t, sdp)
	uas.awaitACK(t.request, res, t.sdp == nil, false)
	if err := t.respond(res); err != nil {
		d.endpoint.logger.Debug("sending 200 to a re-INVITE failed", "call_id", t.callID, "error", err)
	}
}

// onUpdate: RFC 3311. Without an offer it refreshes target and session only.
func (uas *dialogServer) onUpdate(t *serverTx) {
	d := uas.dialog
	if bad := checkSessionInterval(t.message, d.endpoint.config.MinSE); bad != nil {
		t.reject(bad.status, "", bad.extra...)
		return
	}
	if t.sdp == nil {
		_ = t.respond(uas.success(t, nil))
		return
	}
	if d.early != nil && d.early.awaitsAnswer() || !d.offers.tryPeer(d.endpoint.config.Clock.Now()) { // the first offer is ours to make
		t.reject(491, "")
		return
	}
	defer d.offers.release()
	sdp, err := uas.negotiate(t)
	if err != nil {
		uas.refuseOffer(t, err)
		return
	}
	_ = t.respond(uas.success(t, sdp))
}

func (uas *dialogServer) refuseOffer(t *serverTx, err error) {
	d := uas.dialog
	d.endpoint.logger.Debug("SDP offer rejected", "call_id", t.callID, "error", err)
	if errors.Is(err, errPanicked) {
		t.reject(500, "")
		return
	}
	refused := &StatusError{Status: 488}
	if h, ok := d.handler.(Explainer); !errors.As(err, &refused) && ok {
		refused = h.Explain(err)
	}
	var extra []Header
	if refused.Warning != "" {
		extra = append(extra, Header{"Warning", refused.Warning})
	}
	t.reject(refused.Status, "", extra...)
}

// success is the 2xx to a re-INVITE or UPDATE: with it, target and session are
// refreshed.
func (uas *dialogServer) success(t *serverTx, sdp []byte) *sip.Response {
	d := uas.dialog
	e := d.endpoint
	d.mu.Lock()
	defer d.mu.Unlock()
	d.setTarget(t.contact)
	timer, headers := answerSessionTimer(t.message, e.config, e.config.Clock.Now())
	d.timer = timer
	if t.has("allow") {
		d.state.PeerUpdates = t.hasToken("allow", "UPDATE")
	}
	if sdp != nil {
		d.localSDP = sdp
	}
	headers = slices.Concat([]Header{{"Contact", d.state.LocalContact}, allowHeader, servesHeader}, headers, d.uac.asserted)
	res := e.response(t.message, 200, "", "", headers...)
	setSDP(res, sdp)
	return res
}
