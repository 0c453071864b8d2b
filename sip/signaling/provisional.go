package signaling

import "strconv"

// Report sends a provisional response in a dialog that Progress began, such as the callee's 180, unless it is the same as the last.
// A status of 0 repeats the last one, which keeps proxies from giving up (RFC 3261 section 13.3.1.1). It does not wait, and does
// nothing in an answered call.
func (d *Dialog) Report(status int) {
	if d.earlyState() == nil {
		return
	}
	_ = d.worker.enqueue(event{call: func() { // it fails if the call is over
		if early := d.early; early != nil && early.take(status) {
			d.uas.report()
		}
	}})
}

// take records a status to report, and returns whether it is new.
func (e *early) take(status int) bool {
	if status == 183 && e.invite.Offer() == nil && e.number == 0 { // the caller cannot hear the early media
		status = 180
	}
	if status == e.status {
		return false
	}
	e.unreported = true
	if status != 0 {
		e.status = status
	}
	return true
}

// report sends the latest status, unless a reliable response still waits for its PRACK.
func (uas *dialogServer) report() {
	early := uas.dialog.early
	if !early.unreported || early.unpracked != nil || early.answering {
		return
	}
	early.unreported = false
	reliable := early.invite.tx.hasToken("require", "100rel")
	if reliable && early.number != 0 {
		early.number++
	}
	uas.provisional(early.status, reliable, early.number == 0) // SDP that was sent reliably is not repeated (RFC 6337 section 3.1.1)
}

// provisional sends a response over the flow on which the INVITE last arrived.
func (uas *dialogServer) provisional(status int, reliable, withSDP bool) {
	d := uas.dialog
	in, e := d.early.invite, d.endpoint
	in.mu.Lock()
	way, closed := in.responseTx, in.closed
	in.mu.Unlock()
	if closed != nil {
		return
	}
	hasMedia := in.Offer() != nil || reliable
	headers := []Header{{"Contact", d.state.LocalContact}, allowHeader, servesHeader}
	headers = append(headers, in.currentNotes().Progress...)
	if reliable {
		headers = append(headers, Header{"Require", "100rel"}, Header{"RSeq", strconv.Itoa(int(d.early.number))})
	}
	if hasMedia && in.tx.has("p-early-media") { // RFC 5009 section 8
		headers = append(headers, Header{"P-Early-Media", "sendrecv"})
	}
	res := e.response(way.message, status, "", in.localTag, headers...)
	if hasMedia && withSDP {
		setSDP(res, d.localSDP)
	}
	send := func() error { return way.respond(res) }
	if err := send(); err != nil {
		e.logger.Debug("sending a provisional response failed", "call_id", way.callID, "status", status, "error", err)
	}
	if reliable {
		now := e.config.Clock.Now()
		d.early.unpracked = &unpracked{send: send, interval: e.config.T1, next: now.Add(e.config.T1), deadline: now.Add(64 * e.config.T1)}
	}
}
