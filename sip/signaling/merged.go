package signaling

// The same INVITE may arrive by two paths, as two transactions. Usually the first path has been abandoned: our response was lost, or a
// proxy fails over. Rejecting the second with 482, as RFC 3261 section 8.2.2.2 prescribes for a forked request, would then lose the call.
// So the call continues on the newest path, and the older one gets the 482; that also serves a fork once. The same INVITE after a
// rejection is a new call, because a proxy tries its next target.

// rejoin serves an INVITE that has already arrived by another path. It returns false for a new call.
func (e *Endpoint) rejoin(t *serverTx) bool {
	if t.earlier == nil {
		return false
	}
	t.earlier.mu.Lock()
	in, final, tag := t.earlier.invite, t.earlier.final, t.earlier.tag
	t.earlier.mu.Unlock()
	switch {
	case final >= 300:
		return false
	case in != nil && in.moveTo(t):
		return true
	}
	t.state.mu.Lock()
	t.state.tag = tag
	t.state.mu.Unlock()
	d := e.dialogs.find(t.callID, tag)
	if d == nil || d.worker.enqueue(event{call: func() { d.uas.answerAgain(t) }}) != nil {
		t.rejectCopy(tag) // the call has ended, or is being answered just now
	}
	return true
}

// rejectCopy refuses a copy that the call does not need. That is no rejection of the call, so a further copy is no new call either.
func (t *serverTx) rejectCopy(tag string) {
	t.endpoint.servers.restoreEarlier(t)
	t.reject(482, tag)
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
		t.rejectCopy(d.ID())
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
