package server

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/cluster/certfile"
	"github.com/conclave-voice/conclave/server/flagvalue"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// usualSIP and usualSIPTLS are the ports of RFC 3261.
const usualSIP, usualSIPTLS = 5060, 5061

// TLSSettings are those of SIP over TLS.
type TLSSettings struct {
	Port      int    // 0: none
	Cert, Key string // files, separated by commas; empty: those of HTTPS
	CA, Roots string // files with the CAs of carriers that call, and of hosts that are called
	Wildcards bool   // those hosts may have wildcard certificates
	AnyUsage  string // those hosts, separated by commas, that get a certificate that is not meant for clients
}

// sipTLS has their files.
type sipTLS struct {
	port         uint16 // 0: no listener
	certificates []*certfile.Certificate
	authorities  *certfile.Authorities
	roots        *certfile.Authorities
	wildcards    bool
	anyUsage     []string
}

// sipTLS reads the certificates. Without any, only a development node creates one later.
func (c Config) sipTLS(https *certfile.Certificate) (s sipTLS, err error) {
	if c.SIPTLS.Port < 0 || c.SIPTLS.Port > 65535 {
		return s, fmt.Errorf("--sip-tls %d: write a port, such as %d, or 0 for none", c.SIPTLS.Port, usualSIPTLS)
	}
	s.port, s.wildcards, s.anyUsage = uint16(c.SIPTLS.Port), c.SIPTLS.Wildcards, flagvalue.List(c.SIPTLS.AnyUsage)
	for _, host := range s.anyUsage {
		if _, err := netip.ParseAddr(host); err != nil && strings.ContainsAny(host, ":/* ") {
			return s, fmt.Errorf("--sip-tls-any-usage %q: write the name in the host's certificate without a port, such as sip.example.net", host)
		}
	}
	certs, keys := flagvalue.List(c.SIPTLS.Cert), flagvalue.List(c.SIPTLS.Key)
	if len(certs) != len(keys) {
		return s, fmt.Errorf("--sip-tls-cert %q, --sip-tls-key %q: name a key for each certificate, in the same order",
			c.SIPTLS.Cert, c.SIPTLS.Key)
	}
	for i := range certs {
		pair, err := certfile.Open("--sip-tls", "SIP", certs[i], keys[i])
		if err != nil {
			return s, err
		}
		s.certificates = append(s.certificates, pair)
	}
	if s.certificates == nil && https != nil {
		s.certificates = []*certfile.Certificate{https}
	}
	if s.certificates == nil && s.port != 0 && !c.Seed {
		return s, fmt.Errorf("--sip-tls %d needs a certificate: name one with --sip-tls-cert and --sip-tls-key, "+
			"or with --tls-cert and --tls-key, or set --domain", c.SIPTLS.Port)
	}
	if c.SIPTLS.CA != "" {
		s.authorities, err = certfile.OpenAuthorities("--sip-tls-ca", c.SIPTLS.CA)
	}
	if c.SIPTLS.Roots != "" && err == nil {
		s.roots, err = certfile.OpenAuthorities("--sip-tls-roots", c.SIPTLS.Roots)
	}
	return s, err
}

// forDeveloper uses the standard port if it is free, and a self-signed certificate.
func (s *sipTLS) forDeveloper(dir string, sip []netip.AddrPort, now time.Time) error {
	if s.port == 0 && sip[0].Port() == usualSIP {
		if l, err := net.Listen("tcp", netip.AddrPortFrom(sip[0].Addr(), usualSIPTLS).String()); err == nil && l.Close() == nil {
			s.port = usualSIPTLS
		}
	}
	if s.certificates != nil {
		return nil
	}
	pair, err := certfile.OpenSelfSigned("SIP", filepath.Join(dir, "dev.crt"), filepath.Join(dir, "dev.key"), hostsOf(sip), now)
	s.certificates = []*certfile.Certificate{pair}
	return err
}

func hostsOf(list []netip.AddrPort) (hosts []string) {
	for _, a := range list {
		hosts = append(hosts, a.Addr().WithZone("").String())
	}
	return hosts
}

// config is for the SIP endpoint.
func (s *sipTLS) config() *signaling.TLS {
	choose := func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		return certfile.Select(s.certificates, hello), nil
	}
	c := &signaling.TLS{
		Client: func() []*tls.Certificate { return certfile.Current(s.certificates) }, AnyUsage: s.anyUsage, Wildcards: s.wildcards,
	}
	if s.certificates != nil {
		c.Server = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: choose}
	}
	if s.roots != nil {
		c.Roots = s.roots.Current
	}
	if s.authorities != nil {
		c.Authorities = s.authorities.Current
	}
	return c
}
