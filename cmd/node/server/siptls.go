package server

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
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/signaling"
)

// The certificates of SIP over TLS.

// usualSIP and usualSIPTLS are the ports of RFC 3261.
const usualSIP, usualSIPTLS = 5060, 5061

// sipTLS is what the settings say of it.
type sipTLS struct {
	port         uint16 // 0: none is listened on
	certificates []*certificate
	authorities  *authorities
}

// sipTLS reads the certificates. Without any, the node of a developer makes one later, and others have none.
func (c Config) sipTLS(https *certificate) (s sipTLS, err error) {
	if c.SIPTLS < 0 || c.SIPTLS > 65535 {
		return s, fmt.Errorf("--sip-tls %d: write a port, such as %d, or 0 for none", c.SIPTLS, usualSIPTLS)
	}
	s.port = uint16(c.SIPTLS)
	certs, keys := commaList(c.SIPTLSCert), commaList(c.SIPTLSKey)
	if len(certs) != len(keys) {
		return s, fmt.Errorf("--sip-tls-cert %q, --sip-tls-key %q: name a key for each certificate, in the same order", c.SIPTLSCert, c.SIPTLSKey)
	}
	for i := range certs {
		pair, err := openCertificate("--sip-tls", "SIP", certs[i], keys[i])
		if err != nil {
			return s, err
		}
		s.certificates = append(s.certificates, pair)
	}
	if s.certificates == nil && https != nil {
		s.certificates = []*certificate{https}
	}
	if s.certificates == nil && s.port != 0 && !c.Seed {
		return s, fmt.Errorf("--sip-tls %d needs a certificate: name one with --sip-tls-cert and --sip-tls-key, or with --tls-cert and --tls-key", c.SIPTLS)
	}
	if c.SIPTLSCA != "" {
		s.authorities = &authorities{file: c.SIPTLSCA}
		err = s.authorities.read()
	}
	return s, err
}

func commaList(text string) (list []string) {
	for name := range strings.SplitSeq(text, ",") {
		if name = strings.TrimSpace(name); name != "" {
			list = append(list, name)
		}
	}
	return list
}

// forDeveloper listens at the usual port if that is free, and has a certificate that the node has signed itself.
func (s *sipTLS) forDeveloper(dir string, sip []netip.AddrPort, now time.Time) error {
	if s.port == 0 && sip[0].Port() == usualSIP {
		if l, err := net.Listen("tcp", netip.AddrPortFrom(sip[0].Addr(), usualSIPTLS).String()); err == nil && l.Close() == nil {
			s.port = usualSIPTLS
		}
	}
	if s.certificates != nil {
		return nil
	}
	cert, key := filepath.Join(dir, "dev.crt"), filepath.Join(dir, "dev.key")
	pair, err := openCertificate("--sip-tls", "SIP", cert, key)
	if err != nil || pair.leaf().VerifyHostname(sip[0].Addr().String()) != nil || pair.leaf().NotAfter.Sub(now) < RenewBefore(pair.leaf()) {
		if err := signSelf(cert, key, sip, now); err != nil {
			return fmt.Errorf("make a certificate for SIP: %w", err)
		}
		pair, err = openCertificate("--sip-tls", "SIP", cert, key)
	}
	s.certificates = []*certificate{pair}
	return err
}

// signSelf writes a certificate for this machine, and its key.
func signSelf(cert, key string, sip []netip.AddrPort, now time.Time) error {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "conclave dev"}, NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(1, 0, 0),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, DNSNames: []string{"localhost"}}
	for _, a := range sip {
		template.IPAddresses = append(template.IPAddresses, a.Addr().AsSlice())
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	if err != nil {
		return err
	}
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), 0o600),
		os.WriteFile(cert, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o644))
}

// config is for the SIP endpoint; nil: there is no certificate.
func (s *sipTLS) config() *signaling.TLS {
	if s.certificates == nil {
		return nil
	}
	c := &signaling.TLS{Server: &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: s.choose}}
	if s.authorities != nil {
		c.Authorities = s.authorities.now
	}
	return c
}

// choose is the certificate for the name that a peer asks for (SNI), or else the first.
func (s *sipTLS) choose(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	for _, c := range s.certificates {
		if now := c.now.Load(); hello.ServerName != "" && now.Leaf.VerifyHostname(hello.ServerName) == nil {
			return now, nil
		}
	}
	return s.certificates[0].now.Load(), nil
}

// authorities are those of carriers. They follow their file.
type authorities struct {
	file string

	mu     sync.Mutex
	list   []*x509.Certificate
	looked time.Time
}

// read takes what the file has. The lock is held, or nobody else has them yet.
func (a *authorities) read() error {
	a.looked = time.Now()
	text, err := os.ReadFile(a.file)
	if err != nil {
		return fmt.Errorf("--sip-tls-ca: %w; name a file in PEM that the node's user may read", err)
	}
	var list []*x509.Certificate
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			list = append(list, c)
		}
	}
	if a.list = list; list == nil {
		return fmt.Errorf("--sip-tls-ca %s has no certificate in PEM; put in those of the carriers, or of the authorities that sign them", a.file)
	}
	return nil
}

func (a *authorities) now() []*x509.Certificate {
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.looked) >= renewEvery {
		_ = a.read() // a file that is emptied trusts nobody; one that cannot be read leaves them as they were
	}
	return a.list
}
