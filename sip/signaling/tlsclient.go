package signaling

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
)

// ServerTrust specifies which certificates are accepted from a host that we connect to.
type ServerTrust struct {
	// Authorities, if there are any, replace all other CAs.
	Authorities []*x509.Certificate
	// Wildcards lets *.example.net match sip.example.net, which RFC 5922 section 7.2 forbids.
	Wildcards bool
}

// tlsServer is the peer of a TLS connection that we have opened.
type tlsServer struct {
	name  string // for which its certificate was verified
	chain []*x509.Certificate
	// lacksOurs is set if it has asked for a client certificate, and we have none that it accepts.
	lacksOurs bool
	// withheld is set if one of ours was not presented only because it is not meant for clients.
	withheld bool
	// refusal is the error that ended the connection before its first message. In TLS 1.3 a server rejects the client's
	// certificate only after the handshake.
	refusal atomic.Pointer[error]
	// accepted is set by its first message.
	accepted atomic.Bool
}

// certificateName is the name that the certificate of a hop must have: the domain of its URI, and not the target of an SRV record
// (RFC 5922 section 7.3). It is empty for nodes, and without TLS.
func (h hop) certificateName() string {
	if h.network != "TLS" || h.node != "" {
		return ""
	}
	return canonicalName(cmp.Or(h.tlsName, h.host))
}

func canonicalName(host string) string { return strings.ToLower(strings.TrimSuffix(host, ".")) }

// connectServer does the TLS handshake on a connection that we have opened, and serves it.
func (tr *transport) connectServer(ctx context.Context, c net.Conn, name string) (*tcpConn, error) {
	server, settings := &tlsServer{name: name}, tr.config.TLS
	encrypted := tls.Client(c, &tls.Config{
		MinVersion: tls.VersionTLS12, ServerName: name,
		InsecureSkipVerify: true, // VerifyConnection checks the chain, and the name by the rules of SIP
		VerifyConnection: func(s tls.ConnectionState) error {
			server.chain = s.PeerCertificates
			return settings.verifyServer(ctx, server)
		},
		GetClientCertificate: func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
			ours, withheld := settings.clientCertificate(request, name)
			server.lacksOurs, server.withheld = len(ours.Certificate) == 0, withheld
			return ours, nil
		},
	})
	handshake, cancel := context.WithTimeout(ctx, tr.config.Limits.MessageTimeout)
	defer cancel()
	if err := encrypted.HandshakeContext(handshake); err != nil {
		c.Close()
		return nil, fmt.Errorf("%w: %w", ErrTransport, server.explain(cmp.Or(context.Cause(handshake), err)))
	}
	t := newTCPConn(encrypted, "TLS", tr.config.Limits)
	t.server = server
	return t, tr.open(t, func() bool { return true })
}

// explain adds the likely cause to the error of a handshake.
func (s *tlsServer) explain(err error) error {
	_, notTLS := errors.AsType[tls.RecordHeaderError](err)
	switch {
	case s.withheld:
		err = fmt.Errorf("%w; it asks for a client certificate, and the node's lacks the usage clientAuth; add one to sip-tls-cert, "+
			"or if it accepts a server's certificate, name it in sip-tls-any-usage", err)
	case s.lacksOurs:
		err = fmt.Errorf("%w; it asks for a client certificate, and sip-tls-cert has none that it accepts", err)
	case notTLS || len(s.chain) == 0:
		err = fmt.Errorf("%w; check that this port is for TLS", err)
	}
	return fmt.Errorf("TLS handshake with %s: %w", s.name, err)
}

// accept records that the server has sent a message. s may be nil.
func (s *tlsServer) accept() {
	if s != nil {
		s.accepted.Store(true)
	}
}

// fail records the first error of a read or a write as a refusal, unless the server has sent a message. s may be nil.
func (s *tlsServer) fail(err error) {
	if s != nil && !s.accepted.Load() {
		err = s.explain(fmt.Errorf("the connection ended without a response: %w", err))
		s.refusal.CompareAndSwap(nil, &err)
	}
}

// refused returns what fail has recorded, or nil. s may be nil.
func (s *tlsServer) refused() error {
	if s == nil || s.refusal.Load() == nil {
		return nil
	}
	return *s.refusal.Load()
}

// clientCertificate returns the first of our certificates that a server accepts, or an empty one. A server that would do without any
// fails the handshake for one that is not meant for clients, so such a certificate is withheld. t may be nil.
func (t *TLS) clientCertificate(request *tls.CertificateRequestInfo, server string) (_ *tls.Certificate, withheld bool) {
	if t == nil || t.Client == nil {
		return &tls.Certificate{}, false
	}
	accepted := slices.DeleteFunc(slices.Clone(t.Client()), func(c *tls.Certificate) bool { return request.SupportsCertificate(c) != nil })
	if i := slices.IndexFunc(accepted, isForClients); i >= 0 {
		return accepted[i], false
	}
	if len(accepted) > 0 && slices.ContainsFunc(t.AnyUsage, func(name string) bool { return canonicalName(name) == server }) {
		return accepted[0], false
	}
	return &tls.Certificate{}, len(accepted) > 0
}

// isForClients reports whether the extended key usages of a chain allow client authentication (RFC 5280 section 4.2.1.12). Verifiers
// also apply those of the CAs.
func isForClients(chain *tls.Certificate) bool {
	for _, der := range chain.Certificate {
		c, err := x509.ParseCertificate(der)
		if err != nil || len(c.ExtKeyUsage)+len(c.UnknownExtKeyUsage) == 0 {
			continue
		}
		if !slices.Contains(c.ExtKeyUsage, x509.ExtKeyUsageClientAuth) && !slices.Contains(c.ExtKeyUsage, x509.ExtKeyUsageAny) {
			return false
		}
	}
	return true
}

// verifyServer checks the chain and the name of a server's certificate. t may be nil.
func (t *TLS) verifyServer(ctx context.Context, s *tlsServer) (err error) {
	t = cmp.Or(t, &TLS{})
	var trust ServerTrust
	if t.Trust != nil {
		if trust, err = t.Trust(ctx, s.name); err != nil {
			return err
		}
	}
	leaf := s.chain[0] // crypto/tls refuses an empty chain
	_, err = leaf.Verify(x509.VerifyOptions{Roots: t.serverRoots(trust), Intermediates: poolOf(s.chain[1:])})
	if _, unknown := errors.AsType[x509.UnknownAuthorityError](err); unknown {
		return fmt.Errorf("%w (%.100s); name that CA in the carrier's --tls-ca-file, or in sip-tls-roots", err, leaf.Issuer)
	}
	if err != nil {
		return err
	}
	return checkName(leaf, s.name, trust.Wildcards || t.Wildcards, len(trust.Authorities) > 0)
}

func (t *TLS) serverRoots(trust ServerTrust) *x509.CertPool {
	if len(trust.Authorities) > 0 {
		return poolOf(trust.Authorities)
	}
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	private := t.authorities()
	if t.Roots != nil {
		private = slices.Concat(private, t.Roots())
	}
	for _, c := range private {
		pool.AddCert(c)
	}
	return pool
}

func poolOf(list []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, c := range list {
		pool.AddCert(c)
	}
	return pool
}

// checkName compares the identities in a certificate with a host (RFC 5922 section 7.2).
func checkName(c *x509.Certificate, name string, wildcards, commonName bool) error {
	names := sipIdentities(c, commonName)
	_, parent, _ := strings.Cut(name, ".")
	ip, notIP := netip.ParseAddr(name)
	if notIP == nil {
		name = ip.Unmap().String()
	}
	byWildcard := notIP != nil && parent != "" && slices.Contains(names, "*."+parent)
	switch {
	case slices.Contains(names, name), byWildcard && wildcards:
		return nil
	case byWildcard:
		return fmt.Errorf("its certificate is for *.%s, and RFC 5922 forbids wildcards; "+
			"allow them with the carrier's --tls-wildcard, or with sip-tls-wildcards", parent)
	}
	return fmt.Errorf("its certificate is for %.200q, and not for %s", strings.Join(names, ", "), name)
}

// sipIdentities returns the SIP domains (RFC 5922 section 7.1) and the IP addresses in a certificate. Name constraints do not cover
// the common name, so it should count only under a CA that is named for the peer.
func sipIdentities(c *x509.Certificate, commonName bool) (names []string) {
	for _, u := range c.URIs {
		if a, err := parseAddress("<" + u.String() + ">"); err == nil && a.uri.Scheme == "sip" && a.uri.User == "" {
			names = append(names, canonicalName(a.uri.Host))
		}
	}
	if len(names) == 0 {
		for _, name := range c.DNSNames {
			names = append(names, canonicalName(name))
		}
	}
	for _, ip := range c.IPAddresses {
		names = append(names, ip.String())
	}
	if commonName && len(c.URIs)+len(c.DNSNames)+len(c.IPAddresses)+len(c.EmailAddresses) == 0 {
		names = append(names, canonicalName(c.Subject.CommonName))
	}
	return names
}

// withSchemeOf makes our Contact a SIPS URI if the peer's address is one (RFC 3261 section 8.1.1.8).
func withSchemeOf(peer, contact string, f flow) string {
	if a, err := parseAddress(peer); err == nil && a.uri.Scheme == "sips" && f.network() == "TLS" {
		return strings.Replace(contact, "<sip:", "<sips:", 1)
	}
	return contact
}
