package certfile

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
	"net"
	"os"
	"slices"
	"time"
)

// Placeholder returns a certificate without files, which no client trusts. Its owner replaces it with Set, and does not Watch it.
func Placeholder(now time.Time) (*Certificate, error) {
	cert, key, err := selfSign(nil, now)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	c := &Certificate{}
	c.Set(&pair)
	return c, err
}

// OpenSelfSigned reads the files of a self-signed certificate for localhost and the hosts. It writes new ones only if they do not fit or
// expire soon, because users have to accept each certificate.
func OpenSelfSigned(use, cert, key string, hosts []string, now time.Time) (*Certificate, error) {
	c, err := Open("self-signed", use, cert, key)
	missing := func(host string) bool { return c.Leaf().VerifyHostname(host) != nil }
	if err == nil && !slices.ContainsFunc(hosts, missing) && c.Leaf().NotAfter.Sub(now) >= RenewBefore(c.Leaf()) {
		return c, nil
	}
	certText, keyText, err := selfSign(hosts, now)
	if err == nil {
		err = errors.Join(os.WriteFile(key, keyText, 0o600), os.WriteFile(cert, certText, 0o644))
	}
	if err != nil {
		return nil, fmt.Errorf("make a certificate for %s: %w", use, err)
	}
	return Open("self-signed", use, cert, key)
}

// selfSign returns a certificate and its key in PEM.
func selfSign(hosts []string, now time.Time) (cert, key []byte, err error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "Conclave, self-signed"},
		NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(1, 0, 0),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		DNSNames: []string{"localhost"}}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	if err != nil {
		return nil, nil, err
	}
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), err
}
