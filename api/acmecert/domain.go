package acmecert

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"time"
)

// LetsEncrypt is the directory of the default CA.
const LetsEncrypt = "https://acme-v02.api.letsencrypt.org/directory"

// Domain is a name with its CA.
type Domain struct {
	Name      string
	Directory string         // the CA's URL
	Roots     *x509.CertPool // that verify this URL; nil: the system's
	DataDir   string         // for the node's own copy of the certificate
}

// bundle is a certificate with its chain, its key, and the keyMark of the time of its order. The zero value is none.
type bundle struct {
	pem  []byte
	pair *tls.Certificate
}

func (d Domain) parse(pem []byte) (bundle, error) {
	pair, err := tls.X509KeyPair(pem, pem)
	if err == nil {
		err = pair.Leaf.VerifyHostname(d.Name)
	}
	if err != nil {
		return bundle{}, fmt.Errorf("read the %s: %w", d.item(), err)
	}
	return bundle{pem, &pair}, nil
}

func (b bundle) newerThan(other bundle) bool {
	return b.pair != nil && (other.pair == nil || b.pair.Leaf.NotBefore.After(other.pair.Leaf.NotBefore))
}

func (b bundle) valid(now time.Time) bool { return b.pair != nil && now.Before(b.pair.Leaf.NotAfter) }

func (b bundle) lifetime() time.Duration { return b.pair.Leaf.NotAfter.Sub(b.pair.Leaf.NotBefore) }

// due reports whether it is time to order a certificate, whatever the CA says.
func (b bundle) due(now time.Time) bool {
	return b.pair == nil || b.pair.Leaf.NotAfter.Sub(now) < b.lifetime()/3
}

// exposed reports whether the cluster's keys have been rotated since the order. A revoked node may then have the certificate's key.
func (b bundle) exposed(keys [][]byte) bool { return b.pair != nil && !marked(b.pem, keys) }

// marked reports whether text has the keyMark of one of the keys.
func marked(text []byte, keys [][]byte) bool {
	return slices.ContainsFunc(keys, func(key []byte) bool { return bytes.Contains(text, keyMark(key)) })
}

// keyMark is a PEM block that identifies a cluster key without revealing it.
func keyMark(key []byte) []byte {
	sum := sha256.Sum256(append([]byte("conclave domain certificate "), key...))
	return pem.EncodeToMemory(&pem.Block{Type: "CONCLAVE KEY ID", Bytes: sum[:8]})
}
