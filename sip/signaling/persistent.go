package signaling

// Persist keeps the dialog when its signaling fails: the ACK of a 2xx is lost, a request gets no response, or the session timer expires.
// A NAT or a faulty phone causes that while the audio still flows. The caller must end the call if the peer has really gone.
func (d *Dialog) Persist() { d.persistent.Store(true) }

// peerGone ends the dialog after a request has failed. A persistent one ends only if the peer says that it does not know the dialog.
func (d *Dialog) peerGone(end End) {
	if end.Status == 481 || !d.persistent.Load() {
		d.finish(end, true)
	}
}

// outlastsACK reports whether the dialog can continue without the ACK of a 2xx. It cannot if that ACK has the first SDP answer.
func (uas *dialogServer) outlastsACK(u *unacked) bool {
	return uas.dialog.persistent.Load() && !(u.initial && u.offered)
}
