package signaling

import (
	"context"
	"math"
	"net/netip"
	"slices"
)

// NATs and firewalls often drop IP fragments, so an INVITE over UDP should fit into one datagram all the way to the phone.

const (
	// proxyHeaders is the room for the Via and Record-Route that a proxy adds, in bytes.
	proxyHeaders = 190
	// digestHeader is the room for credentials, in bytes.
	digestHeader = 250
)

// OfferRoom returns how many bytes of SDP fit into a re-INVITE.
func (d *Dialog) OfferRoom(ctx context.Context) int { return d.uac.offerRoom(ctx, nil) }

// offerRoom returns how many bytes of SDP fit into an INVITE with these additional headers.
func (uac *dialogClient) offerRoom(ctx context.Context, headers []Header) int {
	d := uac.dialog
	d.mu.Lock()
	f, authenticates := d.flow, uac.auth != nil
	d.mu.Unlock()
	if f.network() != "UDP" {
		return math.MaxInt
	}
	o, err := uac.outgoing(ctx, "INVITE", maxCSeq) // it is only measured, and uses no sequence number up
	if err != nil {
		return math.MaxInt // the INVITE fails in the same way
	}
	config := d.endpoint.config
	o.headers = slices.Concat([]Header{allowHeader, supportedWithOffer}, askSessionTimer(config, sessionTimer{}, config.MinSE), headers)
	o.sdp = make([]byte, 100) // for Content-Type, and the digits of Content-Length
	room := maxDatagram - proxyHeaders - (len(encode(o.encode(d.endpoint.transport, f))) - len(o.sdp))
	if authenticates {
		room -= digestHeader
	}
	return room
}

// mayUseTCP reports whether a request that is too large for UDP may be tried by TCP. A registered phone must be at the address
// that it has named. Otherwise it is behind a NAT, whose TCP port is closed or leads to another device.
func (o *outgoing) mayUseTCP() bool {
	if o.fixed == nil {
		return true
	}
	h, err := hopAlong(o.routes, &o.uri)
	host, _ := netip.ParseAddr(h.host)
	return err == nil && netip.AddrPortFrom(host.Unmap(), h.usualPort()) == o.peer
}
