package signaling

import "net/netip"

// Origin says where a request from outside a call has come from, and what it shows for itself.
type Origin struct{ tx *serverTx }

// Source is the address that it came from.
func (o Origin) Source() netip.AddrPort { return o.tx.flow.remote() }

// Transport is "UDP", "TCP", "TLS", "WS" or "WSS".
func (o Origin) Transport() string { return o.tx.flow.network() }

// Flow is the way back.
func (o Origin) Flow() Flow { return nameOf(o.tx.flow) }

// Node names the node of the cluster that has sent the request over TLS. It is empty for all other requests.
func (o Origin) Node() string { return nodeOf(o.tx.flow) }

// Certified reports whether the peer has presented a certificate from one of [TLS].Authorities.
func (o Origin) Certified() bool { return certified(o.tx.flow) }

func certified(f flow) bool {
	t, is := f.(*tcpConn)
	return is && t.certified.Load()
}

// URI is the Request-URI as it came: digest is computed over it.
func (o Origin) URI() string { return o.tx.uri }

// Authorization are the credentials that came.
func (o Origin) Authorization() []string { return o.tx.all("authorization") }
