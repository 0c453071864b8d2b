package nodetls

import (
	"crypto/tls"
	"strings"

	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Certificates authenticates nodes by the cluster's certificates. Renewals and revocation lists take effect as the bundle gets them.
type Certificates struct{ Bundle *certs.Bundle }

var _ signaling.Nodes = Certificates{}

// ServerTLS accepts any node of the cluster.
func (c Certificates) ServerTLS() *tls.Config { return c.Bundle.ServerTLS(c.Bundle.AnyNode()) }

// ClientTLS accepts only the named node.
func (c Certificates) ClientTLS(node string) *tls.Config {
	site, name, _ := strings.Cut(node, "/")
	config := c.Bundle.ClientTLS(certs.Only(certs.Identity{Cluster: c.Bundle.Identity().Cluster, Site: site, Node: name}))
	verify := config.VerifyConnection
	config.VerifyConnection = func(state tls.ConnectionState) error {
		if err := verify(state); err != nil { // typed, so that a probe can tell it from a blocked handshake
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		return nil
	}
	return config
}

// Peer names the node at the other end, unless it is revoked.
func (c Certificates) Peer(state tls.ConnectionState) (string, error) {
	id, err := certs.PeerOf(state)
	if err == nil {
		err = c.Bundle.Revoked(state.PeerCertificates)
	}
	return focus.NodeName(store.Place{Site: id.Site, Node: id.Node}), err
}
