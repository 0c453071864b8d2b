package leg

// An internal leg has another leg of the same node at its other end (package hairpin). Its RTP goes to the node's own address, so
// it never leaves the machine.

// internal makes an opened leg an internal one. Call it before the first offer or answer.
func (n *negotiation) internal() {
	l := n.leg
	l.media.TrustSignalled()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.peer.Node, n.peer.Internal, n.formats = true, true, nil
}

// SetHeld puts an internal leg on hold or resumes it, as an endpoint does by a re-INVITE. Call it on the leg's turn.
func (l *Leg) SetHeld(held bool) {
	l.sdp.mu.Lock()
	l.sdp.held = held
	l.sdp.mu.Unlock()
	l.app.Held(held)
}
