// Package nodetls decides whether calls to another node are encrypted: SIP by mutual TLS, and
// relayed audio by SRTP.
//
// They are, with one exception, which [Monitor.Problems] reports: the peer answers plain SIP but no TLS handshake, as behind a
// firewall that inspects SIP, and TLS to it has never worked.
//
// Once TLS to a peer has worked, the peer is pinned, also across restarts. Nothing on the network
// can then bring calls back to plain SIP: they fail instead.
//
// The monitor also keeps a connection to each peer open, so that a failover waits for no handshake.
// It pings over that connection every second, and reports a peer that answers RPC but cannot be called.
package nodetls
