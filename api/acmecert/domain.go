package acmecert

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/caddyserver/certmagic"

	"github.com/conclave-voice/conclave/store/durable"
)

// LetsEncrypt is the directory of the default CA.
const LetsEncrypt = certmagic.LetsEncryptProductionCA

// Domain is a name with its CA.
type Domain struct {
	Name      string
	Directory string         // the CA's URL
	Roots     *x509.CertPool // that verify this URL; nil: the system's
	DataDir   string         // for the node's own copy of the certificate
}

// item names the certificate in the database and on disk. It has the CA, so that a test CA's certificate does not outlast the test.
func (d Domain) item() string { return "certificate of " + d.Name + " from " + d.Directory }

func (d Domain) file() string { return filepath.Join(d.DataDir, "domain-certificate.json") }

// Saved returns the certificate on the node's disk, or nil.
func (d Domain) Saved() *tls.Certificate {
	current, _ := d.load()
	return current.pair
}

// replacedItem names the nth certificate on disk that waits for its revocation.
func (d Domain) replacedItem(n int) string { return fmt.Sprintf("replaced %s, %d", d.item(), n) }

// load treats a damaged file as missing, because the database or the CA replaces it.
func (d Domain) load() (current bundle, replaced []bundle) {
	saved, _ := durable.ReadJSON[map[string]string](d.file())
	current, _ = d.parse([]byte(saved[d.item()]))
	for n := range len(saved) - 1 {
		if b, err := d.parse([]byte(saved[d.replacedItem(n)])); err == nil {
			replaced = append(replaced, b)
		}
	}
	return current, replaced
}

// save writes one file, so that no crash leaves the new certificate without the key that revokes the old one.
func (d Domain) save(current bundle, replaced ...bundle) error {
	items := map[string]string{d.item(): string(current.pem)}
	for n, b := range replaced {
		items[d.replacedItem(n)] = string(b.pem)
	}
	return durable.WriteJSON(d.file(), items)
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

// due reports whether it is time to order a certificate.
func (b bundle) due(now time.Time) bool {
	return b.pair == nil || b.pair.Leaf.NotAfter.Sub(now) < b.pair.Leaf.NotAfter.Sub(b.pair.Leaf.NotBefore)/3
}

// exposed reports whether the cluster's keys have been rotated since the order. A revoked node may then have the certificate's key.
func (b bundle) exposed(keys [][]byte) bool {
	return b.pair != nil && !slices.ContainsFunc(keys, func(key []byte) bool { return bytes.Contains(b.pem, keyMark(key)) })
}

// keyMark is a PEM block that identifies a cluster key without revealing it.
func keyMark(key []byte) []byte {
	sum := sha256.Sum256(append([]byte("conclave domain certificate "), key...))
	return pem.EncodeToMemory(&pem.Block{Type: "CONCLAVE KEY ID", Bytes: sum[:8]})
}
