package signaling

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
)

// TLS configures SIP over TLS.
type TLS struct {
	// Server has our certificates for listening. It may be nil if no address is for TLS.
	Server *tls.Config
	// Authorities returns the carriers' current CAs; nil: there are none. A peer whose certificate they have signed is certified
	// (Origin.Certified).
	Authorities func() []*x509.Certificate

	// The other fields are for connections that we open. The functions may be nil.

	// Client returns our certificates for servers that ask for one.
	Client func() []*tls.Certificate
	// AnyUsage has the names of the servers that also get a certificate that is not meant for clients.
	AnyUsage []string
	// Roots returns the CAs that may sign a server's certificate, besides Authorities and those of the system.
	Roots func() []*x509.Certificate
	// Wildcards is ServerTrust.Wildcards for all servers.
	Wildcards bool
	// Trust returns the settings for the server with a name, which is in lower case.
	Trust func(ctx context.Context, name string) (ServerTrust, error)
}

// serving returns the configuration for inbound connections. Phones present self-signed certificates, so no certificate is refused.
func (t *TLS) serving() *tls.Config {
	c := t.Server.Clone()
	c.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		asking := t.Server.Clone()
		if len(t.authorities()) > 0 {
			asking.ClientAuth, asking.SessionTicketsDisabled = tls.RequestClientCert, true
		}
		return asking, nil
	}
	return c
}

func (t *TLS) authorities() []*x509.Certificate {
	if t.Authorities == nil {
		return nil
	}
	return t.Authorities()
}

// certifies reports whether one of our CAs has signed a peer's chain. Gateways present their server certificate, so its key usage is
// ignored (RFC 5922 section 7.4).
func (t *TLS) certifies(chain []*x509.Certificate) bool {
	if len(chain) == 0 {
		return false
	}
	_, err := chain[0].Verify(x509.VerifyOptions{Roots: poolOf(t.authorities()), Intermediates: poolOf(chain[1:]),
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
	return err == nil
}

// greet performs an inbound connection's TLS handshake, if any. On failure it closes the connection and returns false.
func (tr *transport) greet(t *tcpConn) bool {
	c, is := t.conn.(*tls.Conn)
	if !is || c.ConnectionState().HandshakeComplete {
		return true
	}
	ctx, cancel := context.WithTimeout(tr.tasks.calls, tr.config.Limits.MessageTimeout)
	defer cancel()
	if err := c.HandshakeContext(ctx); err != nil {
		t.Close()
		tr.stats.dropped("handshake")
		tr.logger.Debug("TLS handshake failed", "peer", t.remoteAddr, "error", err)
		return false
	}
	t.certified.Store(tr.config.TLS.certifies(c.ConnectionState().PeerCertificates))
	return true
}

// bare returns the underlying TCP connection.
func bare(c net.Conn) net.Conn {
	if t, is := c.(interface{ NetConn() net.Conn }); is {
		return t.NetConn()
	}
	return c
}
