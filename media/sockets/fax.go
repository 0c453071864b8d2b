package sockets

import "net/netip"

// OfferFax sets whether our offer of T.38 is pending. UDPTL that overtakes the answer is kept, and is not taken for another call's.
func (e *Endpoint) OfferFax(pending bool) {
	e.pair.mu.Lock()
	defer e.pair.mu.Unlock()
	if !e.withdrawn && !e.call.Faxes() {
		e.pair.table.ExpectFax(&e.call, pending)
		e.call.Value.udptl = nil
	}
}

// UDPTL is RTP for the packets of a fax.
func (e *Endpoint) UDPTL(r *Reader, most int) []Datagram {
	e.pair.mu.Lock()
	defer e.pair.mu.Unlock()
	e.refill(e.pair.rtp, r)
	return e.call.Value.udptl.take(&r.taken, most)
}

// deliverFax reports whether a datagram was a call's UDPTL. The lock is held.
func (pr *pair) deliverFax(b []byte, from netip.AddrPort) bool {
	c := pr.table.UDPTL(from, b)
	if c != nil {
		c.Value.udptl.put(b, from, 0)
	}
	return c != nil
}
