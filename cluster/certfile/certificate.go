package certfile

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
)

const (
	// ReloadInterval is how often the files are read again.
	ReloadInterval = 10 * time.Second
	// warnInterval is how often the log warns of expiry.
	warnInterval = 24 * time.Hour
)

// Certificate is a server certificate that follows its files, so a renewal needs no restart. It is safe for concurrent use.
type Certificate struct {
	flag, use string // for messages
	cert, key string // files, in PEM
	current   atomic.Pointer[tls.Certificate]
}

// Open reads a pair of PEM files. Messages name them by flag, which is "--tls" for --tls-cert and --tls-key, and the
// protocol by use.
func Open(flag, use, cert, key string) (*Certificate, error) {
	pair := &Certificate{flag: flag, use: use, cert: cert, key: key}
	now, err := pair.read()
	if err != nil {
		return nil, err
	}
	pair.current.Store(now)
	return pair, nil
}

// read reads both files, which must match.
func (c *Certificate) read() (*tls.Certificate, error) {
	cert, err := os.ReadFile(c.cert)
	if err != nil {
		return nil, fmt.Errorf("%s-cert: %w; name a file in PEM that the node's user may read", c.flag, err)
	}
	key, err := os.ReadFile(c.key)
	if err != nil {
		return nil, fmt.Errorf("%s-key: %w; name a file in PEM that the node's user may read", c.flag, err)
	}
	if bytes.Contains(key, []byte("ENCRYPTED")) {
		return nil, fmt.Errorf("%s-key %s: the key has a passphrase; remove it with openssl pkey -in FILE -out NEW", c.flag, c.key)
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("%s-cert %s, %s-key %s: %w; name the certificate with its chain, and its key, both in PEM",
			c.flag, c.cert, c.flag, c.key, err)
	}
	return &pair, nil
}

// File is the name of the certificate's file.
func (c *Certificate) File() string { return c.cert }

// Get returns the certificate as it is now.
func (c *Certificate) Get() *tls.Certificate { return c.current.Load() }

// Set replaces a certificate that has no files.
func (c *Certificate) Set(pair *tls.Certificate) { c.current.Store(pair) }

// Leaf is the certificate without its chain.
func (c *Certificate) Leaf() *x509.Certificate { return c.current.Load().Leaf }

// TLSConfig is for servers. It allows the versions of TLS that RFC 8996 and RFC 9325 leave.
func (c *Certificate) TLSConfig() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.current.Load(), nil }}
}

// Reload reads the files again. A certificate that is expired or not yet valid does not replace a valid one.
func (c *Certificate) Reload(now time.Time) (changed bool, err error) {
	next, err := c.read()
	if err != nil {
		return false, err
	}
	if slices.EqualFunc(next.Certificate, c.current.Load().Certificate, bytes.Equal) {
		return false, nil
	}
	if err := checkValidity(next.Leaf, now); err != nil && checkValidity(c.Leaf(), now) == nil {
		return false, fmt.Errorf("%s-cert %s: %w", c.flag, c.cert, err)
	}
	c.current.Store(next)
	return true, nil
}

func checkValidity(cert *x509.Certificate, now time.Time) error {
	switch {
	case now.After(cert.NotAfter):
		return fmt.Errorf("the certificate expired on %s; replace it", cert.NotAfter.Format(time.DateOnly))
	case now.Before(cert.NotBefore):
		return fmt.Errorf("the certificate is not valid before %s; is this machine's clock right?", cert.NotBefore.Format(time.DateTime))
	}
	return nil
}

// RenewBefore is how long before its expiry a certificate should have been replaced. Short-lived ones are renewed
// automatically when a third of their time is left.
func RenewBefore(c *x509.Certificate) time.Duration {
	return min(30*24*time.Hour, c.NotAfter.Sub(c.NotBefore)/6)
}

var errExpiresSoon = errors.New("the certificate expires soon; replace its files, no restart is needed")

// Watch reloads the files periodically and logs problems, until ctx is done.
func (c *Certificate) Watch(ctx context.Context, clock clockwork.Clock, logger hclog.Logger) error {
	tick := clock.NewTicker(ReloadInterval)
	defer tick.Stop()
	var reminded time.Time
	failed := ""
	for {
		now := clock.Now()
		err := checkValidity(c.Leaf(), now)
		if err == nil && c.Leaf().NotAfter.Sub(now) < RenewBefore(c.Leaf()) {
			err = errExpiresSoon
		}
		if err != nil && now.Sub(reminded) >= warnInterval {
			reminded = now
			logger.Warn("the certificate for "+c.use+" needs replacing", "file", c.cert, "problem", err, "ends", c.Leaf().NotAfter)
		}
		select {
		case <-tick.Chan():
		case <-ctx.Done():
			return nil
		}
		changed, err := c.Reload(clock.Now())
		switch {
		case err == nil:
			failed = ""
		case failed != err.Error():
			failed = err.Error()
			logger.Error("the new certificate for "+c.use+" cannot be used; the old one stays in use", "error", err)
		}
		if changed {
			reminded = time.Time{}
			logger.Info("a new certificate for "+c.use+" is in use", "ends", c.Leaf().NotAfter)
		}
	}
}

// Select returns the certificate for the name that a client asks for (SNI), or else the first.
func Select(list []*Certificate, hello *tls.ClientHelloInfo) *tls.Certificate {
	for _, c := range list {
		if current := c.current.Load(); hello.ServerName != "" && current.Leaf.VerifyHostname(hello.ServerName) == nil {
			return current
		}
	}
	return list[0].current.Load()
}

// Current returns the certificates as they are now.
func Current(list []*Certificate) (current []*tls.Certificate) {
	for _, c := range list {
		current = append(current, c.current.Load())
	}
	return current
}
