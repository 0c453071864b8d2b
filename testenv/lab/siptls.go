package lab

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// addCertificate writes one self-signed certificate for the addresses and names of all nodes.
func (p *Plan) addCertificate(dir string) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "Conclave lab"},
		NotBefore: time.Now().AddDate(-1, 0, 0), NotAfter: time.Now().AddDate(10, 0, 0), // also for nodes with a wrong clock
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
	for _, n := range p.Nodes() {
		template.IPAddresses, template.DNSNames = append(template.IPAddresses, n.Address.AsSlice()), append(template.DNSNames, n.Host())
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return err
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	p.Certificate, p.Key = filepath.Join(dir, "sip.crt"), filepath.Join(dir, "sip.key")
	return errors.Join(
		os.WriteFile(p.Certificate, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), 0o644),
		os.WriteFile(p.Key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), 0o600))
}

// clientTLS trusts the nodes' certificate.
func (p Plan) clientTLS() (*tls.Config, error) {
	if p.Certificate == "" {
		return nil, errors.New("the lab has made no certificate for SIP over TLS: start it with Spec.TLS")
	}
	text, err := os.ReadFile(p.Certificate)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s has no certificate", p.Certificate)
	}
	return &tls.Config{RootCAs: roots}, nil
}
