package lab

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Certify issues a node a certificate with the given expiry, which may be past. The node loads it within about ten seconds, or at startup.
// Otherwise it equals the CLI's two-year certificates, with the same authority.
func (o *Operator) Certify(node string, until time.Time) error {
	if err := o.certify(filepath.Join(o.dir, node, "node.crt"), until); err != nil {
		return fmt.Errorf("issue a new certificate for %s: %w", node, err)
	}
	return nil
}

func (o *Operator) certify(path string, until time.Time) error {
	authority := filepath.Join(o.dir, "authority")
	ca, err := tls.LoadX509KeyPair(filepath.Join(authority, "ca.crt"), filepath.Join(authority, "ca.key"))
	if err != nil {
		return err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	block, _ := pem.Decode(text)
	if block == nil {
		return fmt.Errorf("%s is not a certificate", path)
	}
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return err
	}
	cert.NotAfter = until
	if !cert.NotBefore.Before(until) {
		cert.NotBefore = until.Add(-time.Hour)
	}
	if block.Bytes, err = x509.CreateCertificate(rand.Reader, cert, ca.Leaf, cert.PublicKey, ca.PrivateKey); err != nil {
		return err
	}
	if err := os.WriteFile(path+".new", pem.EncodeToMemory(block), 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
