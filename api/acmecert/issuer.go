package acmecert

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net/netip"
	"slices"
	"time"

	"github.com/caddyserver/certmagic"
	"go.uber.org/zap"
	"golang.org/x/sync/singleflight"
)

const (
	challengeProtocol = "acme-tls/1" // RFC 8737 section 6.2
	orderTimeout      = 2 * time.Minute
)

// issuer talks to the CA.
type issuer struct {
	domain  Domain
	cache   *certmagic.Cache // stays empty, but magic needs one
	magic   *certmagic.Config
	acme    *certmagic.ACMEIssuer
	lookups singleflight.Group
}

// newIssuer gives certmagic the address of the node's listener. It finds that in use, and leaves the challenge to the node.
func newIssuer(d Domain, s storage, listener netip.AddrPort) *issuer {
	i, silent := &issuer{domain: d}, zap.NewNop()
	i.cache = certmagic.NewCache(certmagic.CacheOptions{Logger: silent,
		GetConfigForCert: func(certmagic.Certificate) (*certmagic.Config, error) { return i.magic, nil }})
	i.magic = certmagic.New(i.cache, certmagic.Config{Storage: s, Logger: silent})
	i.acme = certmagic.NewACMEIssuer(i.magic, certmagic.ACMEIssuer{CA: d.Directory, TrustedRoots: d.Roots, Agreed: true, Logger: silent,
		DisableHTTPChallenge: true, ListenHost: listener.Addr().Unmap().String(), AltTLSALPNPort: int(listener.Port())})
	i.magic.Issuers = []certmagic.Issuer{i.acme}
	return i
}

// order gets a certificate for a new key. That is an RSA key, because many desk phones know no others.
func (i *issuer) order(ctx context.Context, clusterKey []byte) (bundle, error) {
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	key, err := certmagic.StandardKeyGenerator{KeyType: certmagic.RSA2048}.GenerateKey()
	if err != nil {
		return bundle{}, err
	}
	keyPEM, err := certmagic.PEMEncodePrivateKey(key)
	if err != nil {
		return bundle{}, err
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{i.domain.Name}}, key)
	if err != nil {
		return bundle{}, err
	}
	request, err := x509.ParseCertificateRequest(der)
	if err != nil {
		return bundle{}, err
	}
	issued, err := i.acme.Issue(ctx, request)
	if err != nil {
		return bundle{}, err
	}
	return i.domain.parse(slices.Concat(keyMark(clusterKey), keyPEM, issued.Certificate))
}

// answer returns nil for all handshakes but the CA's. Anybody can send those, so they share one query at a time.
func (i *issuer) answer(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	if hello.ServerName != i.domain.Name || !slices.Equal(hello.SupportedProtos, []string{challengeProtocol}) {
		return nil, nil
	}
	proof, err, _ := i.lookups.Do("", func() (any, error) { return i.magic.GetCertificate(hello) })
	if err != nil {
		return nil, err
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: []string{challengeProtocol},
		Certificates: []tls.Certificate{*proof.(*tls.Certificate)}}, nil
}
