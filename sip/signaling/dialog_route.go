package signaling

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"

	"github.com/emiago/sipgo/sip"
)

// outgoing begins a request in the dialog (RFC 3261 section 12.2.1.1) with the
// next CSeq, or with the one given.
func (uac *dialogClient) outgoing(ctx context.Context, method string, cseq uint32) (*outgoing, error) {
	if release := uac.releaseACK.Load(); release != nil {
		(*release)()
	}
	d := uac.dialog
	next, peer, err := uac.destination(ctx)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	next.node = nodeOf(d.flow)
	if cseq == 0 {
		d.state.LocalCSeq++
		cseq = d.state.LocalCSeq
	}
	o := &outgoing{
		method: method, callID: d.state.CallID, cseq: cseq,
		from: d.state.LocalURI + ";tag=" + d.state.LocalTag, to: d.state.RemoteURI,
		near: d.flow, hop: next, peer: peer, auth: uac.auth,
	}
	if d.state.RemoteTag != "" {
		o.to += ";tag=" + d.state.RemoteTag
	}
	o.uri, o.routes = route(d.target(), d.state.RemoteTarget, d.state.RouteSet)
	if method != "BYE" && method != "ACK" {
		o.contact = d.state.LocalContact
	}
	// A peer that called by TCP may be behind a NAT: only its own connection
	// reaches it.
	if len(d.state.RouteSet) == 0 && d.flow.network() == "TCP" || uac.keepsFlow() {
		o.fixed = d.flow
	}
	if u, is := o.fixed.(*udpFlow); is {
		o.fixed = &udpFlow{socket: u.socket, from: u.from, to: u.to} // not where responses go
	}
	return o, nil
}

// useAvailableAddress moves a UDP dialog to the node's own address, unless the node serves the dialog's service address.
func (uac *dialogClient) useAvailableAddress() error {
	d := uac.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	old, isUDP := d.flow.(*udpFlow)
	if !isUDP {
		return nil
	}
	f, err := d.endpoint.transport.datagramsFrom(old.from.Addr(), old.to)
	if u, is := f.(*udpFlow); is {
		u.source, d.flow = old.source, u
	}
	return err
}

// keepsFlow reports whether requests reuse the flow, regardless of the Contact. The lock is held.
func (uac *dialogClient) keepsFlow() bool {
	d := uac.dialog
	f := nameOf(d.flow)
	return f.WebSocket() || f.Internal() || (d.state.Registered || f.Encrypted()) && d.flow.alive()
}

// reachBy returns the next hop of a dialog that has used the given transport. An encrypted dialog stays encrypted.
func (uac *dialogClient) reachBy(network string) (hop, error) {
	d := uac.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	h, err := hopAlong(d.state.RouteSet, new(d.target()))
	if network == "TLS" {
		h.network = network
	}
	return h, err
}

// maxUnheard bounds a dialog's requests to hosts that have never sent anything: an UPDATE, which some peers do not answer, a re-INVITE,
// and one more.
const maxUnheard = 3

// destination resolves the first route, or else the Contact. If that is unusable or unresponsive, it returns the source of the peer's last
// request, so that a peer cannot direct repeated requests at third parties.
func (uac *dialogClient) destination(ctx context.Context) (next hop, peer netip.AddrPort, err error) {
	d := uac.dialog
	d.mu.Lock()
	f, keeps, pinned, ours, name := d.flow, uac.keepsFlow(), uac.pinned, d.state.Initiator, d.state.TLSName
	d.mu.Unlock()
	if name != "" {
		return hop{network: "TLS", host: name}, f.remote(), nil
	}
	if keeps {
		return hopBy(f.network(), f.remote()), f.remote(), nil
	}
	if pinned != nil {
		return pinned.hop, pinned.peer, nil
	}
	h, err := uac.reachBy(f.network())
	if err != nil {
		return h, peer, err
	}
	if ours && h.leftToDNS() { // the DNS has chosen for the INVITE
		h.network = f.network()
	}
	peers, err := h.resolve(ctx)
	peers = prefer(peers, func(a netip.AddrPort) bool { return a == f.remote() }) // another server may not know the dialog
	peers = slices.DeleteFunc(peers, func(a netip.AddrPort) bool { return !d.endpoint.transport.supportsFamily(a.Addr()) })
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case len(peers) > 0 && uac.isUnreachable(peers[0].Addr()),
		len(peers) == 0 && len(d.state.RouteSet) == 0 && h.network == d.flow.network():
		return hopBy(d.flow.network(), d.flow.remote()), d.flow.remote(), nil
	case err != nil:
		return h, peer, err
	case len(peers) == 0:
		return h, peer, errNoRoute
	}
	return h, peers[0], nil
}

// hopBy returns the hop for an address.
func hopBy(network string, peer netip.AddrPort) hop {
	return hop{network: network, host: peer.Addr().String(), port: int(peer.Port())}
}

// isUnreachable reports whether a request to host would miss the peer. The lock is held.
func (uac *dialogClient) isUnreachable(host netip.Addr) bool {
	d := uac.dialog
	from := d.flow.remote().Addr()
	u, _ := d.flow.(*udpFlow)
	nat := u != nil && u.source.nat && len(d.state.RouteSet) == 0
	return isUnroutable(host, from, nat) || uac.unheard >= maxUnheard && host != from && host != uac.answers
}

// noteAnswer records whether a request's destination has responded.
func (uac *dialogClient) noteAnswer(f flow, err error) {
	d := uac.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	switch host := f.remote().Addr(); {
	case err == nil:
		uac.answers = host
		if d.state.TLSName != "" {
			d.flow = f // a new connection stays open for the dialog
		}
	case host == uac.answers || host == d.flow.remote().Addr():
	case errors.Is(err, ErrTimeout), errors.Is(err, ErrTransport), errors.Is(err, context.DeadlineExceeded):
		uac.unheard++
	}
}

// route returns the Request-URI and the Route values for a route set. A first route without lr is a strict router: it goes into the
// Request-URI, and the target goes last (RFC 3261 section 12.2.1.1).
func route(target sip.Uri, targetText string, routes []string) (sip.Uri, []string) {
	if len(routes) == 0 {
		return target, nil
	}
	first, err := parseAddress(routes[0])
	if err != nil || isLoose(first.uri) {
		return target, routes
	}
	return first.uri, append(slices.Clone(routes[1:]), "<"+targetText+">")
}

func isLoose(router sip.Uri) bool {
	return slices.ContainsFunc(router.UriParams, func(p sip.HeaderKV) bool { return strings.EqualFold(p.K, "lr") })
}
