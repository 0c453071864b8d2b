package signaling

// The same INVITE may arrive by two paths, as two transactions. Usually the first path has been abandoned: our response was lost, or a
// proxy fails over. Rejecting the second with 482, as RFC 3261 section 8.2.2.2 prescribes for a forked request, would then lose the call.
// So the call continues on the newest path, and the older one gets the 482; that also serves a fork once. The same INVITE after a
// rejection is a new call, because a proxy tries its next target.

// rejoin serves an INVITE that has already arrived by another path. It returns false for a new call.
func (e *Endpoint) rejoin(t *serverTx) bool {
	for holder := t.earlier; holder != nil; holder = e.servers.replace(holder, t) {
		holder.mu.Lock()
		in, final, tag := holder.invite, holder.final, holder.tag
		holder.mu.Unlock()
		if final >= 300 {
			continue // a new call, unless another copy has replaced the holder meanwhile
		}
		if in == nil || !in.moveTo(t) {
			e.serveLateCopy(t, tag)
		}
		return true
	}
	if d := e.dialogs.ofCaller(t.request); d != nil && d.isCopy(t.request) { // a call outlasts the transaction of its INVITE
		t.reject(482, d.ID())
		return true
	}
	return false
}

// isCopy reports whether an INVITE from the dialog's caller repeats the one that the dialog has answered. A higher CSeq is a new call.
func (d *Dialog) isCopy(r *request) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.early == nil && r.cseq <= d.state.RemoteCSeq // an early dialog may have been rejected just now
}

// serveLateCopy serves a copy of an INVITE that has been answered.
func (e *Endpoint) serveLateCopy(t *serverTx, tag string) {
	t.state.mu.Lock()
	t.state.tag = tag
	t.state.mu.Unlock()
	d := e.dialogs.find(t.callID, tag)
	if d == nil || d.worker.enqueue(event{call: func() { d.uas.answerAgain(t) }}) != nil {
		t.reject(482, tag) // the call has ended, or is being answered just now
	}
}

// moveTo sends further responses on another transaction. It returns false if the final one has been sent.
func (in *Invite) moveTo(t *serverTx) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.closed != nil {
		return false
	}
	t.state.mu.Lock()
	t.state.invite, t.state.tag = in, in.localTag
	t.state.mu.Unlock()
	t.endpoint.servers.replace(in.responseTx.state, t) // first, so that no further copy takes the 482 for a rejection of the call
	in.responseTx.reject(482, in.localTag)
	in.responseTx = t
	if in.early != nil {
		_ = in.early.worker.enqueue(event{call: in.early.uas.progress}) // fails only if the dialog ends
	}
	return true
}

// answerAgain sends the 2xx by another path, unless its ACK has arrived.
func (uas *dialogServer) answerAgain(t *serverTx) {
	d := uas.dialog
	u := uas.unacked
	if u == nil || !u.initial {
		t.reject(482, d.ID())
		return
	}
	u.response, u.flow = u.anew(t.request), t.flow
	d.mu.Lock()
	d.flow, d.state.RouteSet = t.flow, cloned(t.routes)
	d.mu.Unlock()
	if err := t.respond(u.response); err != nil {
		d.endpoint.logger.Debug("sending 200 to a merged INVITE failed", "call_id", t.callID, "error", err)
	}
}
