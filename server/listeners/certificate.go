package listeners

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/acmecert"
	"github.com/conclave-voice/conclave/cluster/certfile"
	"github.com/conclave-voice/conclave/server/component"
)

// CertificateSource says where the certificate of HTTPS comes from: the operator's files, an ACME CA, or the node itself.
type CertificateSource struct {
	TLSCert, TLSKey                  string
	Domain, ACMEDirectory, ACMERoots string
	SelfSigned                       bool
}

var dnsName = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z]([a-z0-9-]{0,61}[a-z0-9])?$`)

// Managed reports whether the node provides its own certificate, and so expects browsers on other machines.
func (c CertificateSource) Managed() bool { return c.Domain != "" || c.SelfSigned }

// DomainName returns Domain as certificates have it.
func (c CertificateSource) DomainName() string {
	return strings.ToLower(strings.TrimSuffix(c.Domain, "."))
}

// Check validates the settings that choose the source.
func (c CertificateSource) Check() error {
	switch {
	case c.Domain != "" && c.SelfSigned, c.Managed() && c.TLSCert+c.TLSKey != "":
		return errors.New("--domain, --self-signed and --tls-cert each provide the certificate: set only one of them")
	case (c.TLSCert == "") != (c.TLSKey == ""):
		return fmt.Errorf("--tls-cert %q, --tls-key %q: HTTPS needs both, a certificate and its key", c.TLSCert, c.TLSKey)
	case c.Domain == "" && c.ACMERoots != "":
		return errors.New("--acme-roots has no effect without --domain: set that too")
	case c.Domain == "":
		return nil
	case !dnsName.MatchString(c.DomainName()):
		return fmt.Errorf("--domain %q: write one DNS name in ASCII, such as meet.example.com; without a name, use --self-signed", c.Domain)
	}
	if u, err := url.Parse(c.ACMEDirectory); err != nil || u.Scheme != "https" || u.Host == "" {
		return fmt.Errorf("--acme-directory %q: write the https URL of the CA's directory", c.ACMEDirectory)
	}
	return nil
}

// readCertificate sets HTTPS, and writes nothing.
func (c *Checked) readCertificate(dataDir string) (err error) {
	if err := c.Certificate.Check(); err != nil {
		return err
	}
	switch {
	case c.Certificate.TLSCert != "":
		c.HTTPS, err = certfile.Open("--tls", "HTTPS", c.Certificate.TLSCert, c.Certificate.TLSKey)
	case c.Certificate.Managed():
		c.HTTPS, err = certfile.Placeholder(time.Now())
	}
	if c.Certificate.SelfSigned {
		c.SelfSignedFile = filepath.Join(dataDir, "self-signed.crt")
	}
	if c.Certificate.Domain == "" || err != nil {
		return err
	}
	c.domain = acmecert.Domain{Name: c.Certificate.DomainName(), Directory: c.Certificate.ACMEDirectory, DataDir: dataDir}
	if saved := c.domain.Saved(); saved != nil {
		c.HTTPS.Set(saved)
	}
	c.domain.Roots, err = readACMERoots(c.Certificate.ACMERoots)
	return err
}

func readACMERoots(file string) (*x509.CertPool, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("--acme-roots: %w; name a file in PEM that the node's user may read", err)
	}
	roots := x509.NewCertPool()
	found := roots.AppendCertsFromPEM(text)
	if !found {
		return nil, fmt.Errorf("--acme-roots %s has no certificate in PEM; add that of the CA", file)
	}
	return roots, nil
}

// OpenCertificate prepares the source of a certificate that the node manages. keys encrypt what goes into the database.
func (s *System) OpenCertificate(database acmecert.Database, keys func() [][]byte, sipHosts []string) error {
	if s.Certificate.Domain != "" {
		s.ACME = acmecert.New(acmecert.Config{Domain: s.domain, Database: database, Keys: keys, Use: s.HTTPS.Set,
			Clock: s.clock, Logger: s.logger})
	}
	if !s.Certificate.SelfSigned {
		return nil
	}
	hosts := append([]string{"127.0.0.1"}, sipHosts...)
	if portal, err := url.Parse(s.PortalURL); err == nil && portal.Host != "" {
		hosts = append(hosts, portal.Hostname())
	}
	key := strings.TrimSuffix(s.SelfSignedFile, ".crt") + ".key"
	own, err := certfile.OpenSelfSigned("HTTPS", s.SelfSignedFile, key, hosts, s.clock.Now())
	if err == nil {
		s.HTTPS.Set(own.Get())
	}
	return err
}

// addCertificate lists the component that keeps the certificate current.
func (s *System) addCertificate(l *component.List) {
	switch {
	case s.ACME != nil:
		l.Add("certificate", s.ACME.Run)
	case s.Certificate.TLSCert != "":
		l.Add("certificate", func(ctx context.Context) error { return s.HTTPS.Watch(ctx, s.clock, s.logger) })
	}
}

func (s *System) tlsConfig() *tls.Config {
	c := s.HTTPS.TLSConfig()
	if s.ACME != nil {
		c.GetConfigForClient = s.ACME.AnswerChallenge
	}
	return c
}

// CertificateOverdue reports whether the certificate is missing, or should have been renewed.
func (s *System) CertificateOverdue() bool {
	if s.HTTPS == nil {
		return false
	}
	leaf := s.HTTPS.Leaf()
	if s.ACME != nil && (leaf.VerifyHostname(s.domain.Name) != nil || s.ACME.Overdue()) {
		return true
	}
	return s.clock.Until(leaf.NotAfter) < certfile.RenewBefore(leaf)
}
