package certs

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/internal/fault"
)

// Check returns an error unless the node is an acceptable TLS peer.
type Check func(peer Identity) error

// AnyNode accepts all nodes of the cluster.
func (b *Bundle) AnyNode() Check {
	return func(peer Identity) error {
		if peer.Cluster != b.identity.Cluster {
			return fmt.Errorf("%s belongs to a different cluster than %s", peer, b.identity)
		}
		return nil
	}
}

// SameSite accepts the nodes of this site.
func (b *Bundle) SameSite() Check {
	return func(peer Identity) error {
		if peer.Cluster != b.identity.Cluster || peer.Site != b.identity.Site {
			return fmt.Errorf("%s belongs to a different site than %s", peer, b.identity)
		}
		return nil
	}
}

// Only accepts one node.
func Only(want Identity) Check {
	return func(peer Identity) error {
		if peer != want {
			return fmt.Errorf("the peer is %s, not %s", peer, want)
		}
		return nil
	}
}

// ServerTLS returns a configuration for connections from the nodes that check accepts. Each connection uses the files of the latest
// Reload.
func (b *Bundle) ServerTLS(check Check) *tls.Config {
	c := b.mutual(check, x509.ExtKeyUsageClientAuth)
	c.ClientAuth = tls.RequireAnyClientCert // VerifyConnection does more than the rest
	return c
}

// ClientTLS returns a configuration for connections to the nodes that check accepts.
func (b *Bundle) ClientTLS(check Check) *tls.Config {
	c := b.mutual(check, x509.ExtKeyUsageServerAuth)
	// Nodes are known by the URI in their certificates and not by host names:
	// VerifyConnection verifies the chain and the URI.
	c.InsecureSkipVerify = true
	return c
}

func (b *Bundle) mutual(check Check, usage x509.ExtKeyUsage) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		Time:       fault.Clock().Now,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return &b.now.Load().certificate, nil
		},
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return &b.now.Load().certificate, nil
		},
		// A session that is resumed would not see that an authority is believed no
		// longer.
		SessionTicketsDisabled: true,
		VerifyConnection: func(state tls.ConnectionState) error {
			if err := b.verify(state.PeerCertificates, usage); err != nil {
				return err
			}
			peer, err := identityOf(state.PeerCertificates[0])
			if err != nil {
				return err
			}
			return check(peer)
		},
	}
}

// verify checks the chain of a certificate, and whether it is revoked.
func (b *Bundle) verify(chain []*x509.Certificate, usage x509.ExtKeyUsage) error {
	if len(chain) == 0 {
		return errors.New("the peer presented no certificate")
	}
	between := x509.NewCertPool()
	for _, c := range chain[1:] {
		between.AddCert(c)
	}
	c := b.now.Load()
	roots := x509.NewCertPool()
	for _, a := range c.authorities {
		roots.AddCert(a)
	}
	if _, err := chain[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between,
		KeyUsages: []x509.ExtKeyUsage{usage}, CurrentTime: fault.Clock().Now()}); err != nil {
		return err
	}
	return c.revoked.check(chain...)
}

// PeerOf returns the peer of a connection that was made with a Bundle's TLS configuration.
func PeerOf(state tls.ConnectionState) (Identity, error) {
	if len(state.PeerCertificates) == 0 {
		return Identity{}, errNoIdentity
	}
	return identityOf(state.PeerCertificates[0])
}
