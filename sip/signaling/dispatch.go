package signaling

import (
	"errors"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/pion/stun/v4"
)

// receive dispatches one message. It runs on the socket's goroutine, in order of arrival, and never blocks.
func (e *Endpoint) receive(raw []byte, f flow) {
	defer e.tasks.recovered("message")
	if isKeepAlive(raw) {
		e.stats.dropped("keepalive")
		return
	}
	if stun.IsMessage(raw) {
		e.transport.pong(raw, f)
		return
	}
	e.config.received(f, raw)
	m, bad := scan(raw)
	if m == nil {
		e.stats.dropped("not_sip")
		return
	}
	m.flow = f
	if !m.isRequest() {
		if bad != nil {
			e.stats.dropped("not_sip")
			return
		}
		e.onResponse(m)
		return
	}
	if bad != nil {
		e.refuse(m, bad)
		return
	}
	r, bad := check(m)
	if bad != nil {
		e.refuse(m, bad)
		return
	}
	e.onRequest(r)
}

// isKeepAlive reports whether raw has only line breaks, or the zeros that some phones send.
func isKeepAlive(raw []byte) bool {
	for _, b := range raw {
		if b != '\r' && b != '\n' && b != 0 {
			return false
		}
	}
	return true
}

func (e *Endpoint) onResponse(m *message) {
	if answersKeepAlive(m) {
		e.stats.dropped("keepalive")
		return
	}
	vias := m.list("via")
	res := m.sipResponse()
	// More than one Via: it was not meant for us (RFC 3261 section 8.1.3.3).
	if len(vias) == 1 {
		if key, err := sip.ClientTxKeyMake(res); err == nil {
			if t := e.clients.find(key); t != nil {
				t.receive(res)
				return
			}
		}
	}
	e.stats.dropped("stray_response")
}

func (e *Endpoint) onRequest(r *request) {
	if r.method == "ACK" {
		e.onACK(r)
		return
	}
	key := serverKey(r, r.method)
	if t := e.servers.find(key); t != nil {
		t.retransmitted()
		return
	}
	if e.shuns(r) {
		e.stats.dropped("scanner")
		return
	}
	if r.method == "REGISTER" && e.registers.try(r) {
		return
	}
	t, bad := e.addServerTx(r, key)
	if bad != nil {
		e.refuse(r.message, bad)
		return
	}
	switch {
	case r.method == "CANCEL":
		e.onCancel(t)
	case r.method == "REGISTER": // some phones repeat our tag
		e.registers.serve(t)
	case r.method == "MESSAGE" || r.method == "PUBLISH" || asksForColleagues(r):
		e.onOutOfDialog(t)
	case e.events.takes(t):
		e.events.onSubscribe(t)
	case r.inDialog():
		e.onInDialog(t)
	case r.method == "INVITE":
		e.onInvite(t)
	case r.method == "OPTIONS":
		e.onOptions(t)
	case r.method == "SUBSCRIBE":
		e.onOutside(t)
	case r.method == "REFER":
		e.onOutsideRefer(t)
	default: // BYE, INFO, UPDATE and NOTIFY belong to dialogs
		t.reject(481, "")
	}
}

// onACK passes the ACK of a rejection to the transaction, and that of a 2xx to the dialog.
func (e *Endpoint) onACK(r *request) {
	if t := e.servers.find(serverKey(r, "INVITE")); t != nil && t.answered() >= 300 {
		e.absorbACK(t)
		return
	}
	d := e.dialogs.find(r.callID, r.to.param("tag"))
	if d == nil || !d.admits(r.flow) {
		e.stats.dropped("stray_ack")
		return
	}
	if err := d.worker.enqueue(event{request: r}); err != nil {
		e.stats.dropped("queue_full")
	}
}

func (e *Endpoint) onCancel(t *serverTx) {
	invite := e.servers.find(serverKey(t.request, "INVITE"))
	if invite == nil {
		t.reject(481, "")
		return
	}
	invite.mu.Lock()
	in, tag := invite.invite, invite.tag
	invite.mu.Unlock()
	t.reject(200, tag) // the tag of the INVITE's responses, RFC 3261 section 9.2
	if in != nil {
		in.cancelled(reasonOf(t.message))
	}
}

func (e *Endpoint) onInDialog(t *serverTx) {
	if d := e.dialogs.find(t.callID, t.to.param("tag")); d != nil {
		d.receive(t)
	} else {
		e.Strays.receive(t)
	}
}

// receive queues a request of the peer.
func (d *Dialog) receive(t *serverTx) {
	e := d.endpoint
	if !d.admits(t.flow) {
		t.reject(481, "")
		return
	}
	if t.method == "INVITE" {
		// At once: it stops the peer's retransmissions, and sipgo's own 100, which
		// would repeat only some header fields.
		_ = t.respond(e.response(t.message, 100, "", ""))
	}
	switch err := d.worker.enqueue(event{request: t.request, tx: t}); {
	case errors.Is(err, errQueueFull):
		e.stats.dropped("queue_full")
		t.reject(500, "", retryAfter(time.Second))
	case err != nil:
		t.reject(481, "")
	}
}

func (e *Endpoint) onOptions(t *serverTx) {
	if e.draining.Load() || e.avoided.Load() {
		t.reject(503, "", retryAfter(drainPause))
		return
	}
	t.reject(200, "", e.capabilities()...)
}

// capabilities returns the headers of a response to OPTIONS (RFC 3261 section 11.2).
func (e *Endpoint) capabilities() []Header {
	accept := Header{"Accept", accepted + ", text/plain, message/cpim, application/pidf+xml"}
	return []Header{allowAllHeader, accept, {"Accept-Encoding", "identity"}, {"Accept-Language", "en"}, servesHeader, e.events.allowEvents()}
}

func (e *Endpoint) onInvite(t *serverTx) {
	if !t.once {
		_ = t.respond(e.response(t.message, 100, "", ""))
	}
	if e.rejoin(t) {
		return
	}
	limits, pending, dialogs := e.config.Limits, int(e.pending.Load()), e.dialogs.size()
	drained := e.draining.Load() && !isInternal(t.flow) // an internal one comes from a call that is still here
	switch {
	case drained && !t.passesDrain():
		t.reject(503, "", retryAfter(drainPause))
	case pending >= room(limits.MaxPending, t.stranger) && !t.hasReserve(pending, limits.MaxPending),
		dialogs >= limits.MaxDialogs && !t.hasReserve(dialogs, limits.MaxDialogs):
		t.reject(503, "", retryAfter(overloadPause))
	default:
		in := newInvite(e, t)
		in.Drained = drained
		if !e.tasks.spawn(in.serve) {
			in.close()
			t.reject(503, "", retryAfter(drainPause))
		}
	}
}
