package signaling

import (
	"net/netip"
	"net/url"
)

// Origin gives the source and the credentials of an out-of-dialog request.
type Origin struct{ tx *serverTx }

// Source returns the request's source address.
func (o Origin) Source() netip.AddrPort { return o.tx.flow.remote() }

// Transport returns "UDP", "TCP", "TLS", "WS" or "WSS".
func (o Origin) Transport() string { return o.tx.flow.network() }

// Flow returns the flow on which the request arrived.
func (o Origin) Flow() Flow { return nameOf(o.tx.flow) }

// Node names the node of the cluster that has sent the request over TLS. It is empty for all other requests.
func (o Origin) Node() string { return nodeOf(o.tx.flow) }

// Certified reports whether the peer has presented a certificate from one of [TLS].Authorities.
func (o Origin) Certified() bool { return certified(o.tx.flow) }

func certified(f flow) bool {
	t, is := f.(*tcpConn)
	return is && t.certified.Load()
}

// URI returns the Request-URI verbatim, because the digest covers it.
func (o Origin) URI() string { return o.tx.uri }

// Authorization returns the request's credentials.
func (o Origin) Authorization() []string { return o.tx.all("authorization") }

// Sender returns the unverified and unescaped user in From, or for a REGISTER in To. The hosts are that of the same address, that of the
// Request-URI, and that of the other address.
func (o Origin) Sender() (user string, hosts [3]string) {
	own, other := &o.tx.from.uri, &o.tx.to.uri
	if o.tx.method == "REGISTER" {
		own, other = other, own
	}
	user, _ = url.PathUnescape(uriUser(own)) // a malformed name is empty
	return user, [3]string{own.Host, o.tx.target.Host, other.Host}
}
