package server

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
	// renewEvery is how often the files of certificates are read again.
	renewEvery = 10 * time.Second
	// remindEvery is how often the log says that it ends soon.
	remindEvery = 24 * time.Hour
)

// certificate is what HTTPS, or SIP over TLS, is served with. It follows its files, so whoever renews them
// need not tell the node.
type certificate struct {
	flag, use string // what its flags begin with, and what it is for
	cert, key string // files, in PEM
	now       atomic.Pointer[tls.Certificate]
}

// https reads the certificate; nil if there is none.
func (c Config) https() (*certificate, error) {
	switch {
	case c.TLSCert == "" && c.TLSKey == "":
		return nil, nil
	case c.TLSCert == "" || c.TLSKey == "":
		return nil, fmt.Errorf("--tls-cert %q, --tls-key %q: HTTPS needs both, a certificate and its key", c.TLSCert, c.TLSKey)
	}
	return openCertificate("--tls", "HTTPS", c.TLSCert, c.TLSKey)
}

func openCertificate(flag, use, cert, key string) (*certificate, error) {
	pair := &certificate{flag: flag, use: use, cert: cert, key: key}
	now, err := pair.read()
	if err != nil {
		return nil, err
	}
	pair.now.Store(now)
	return pair, nil
}

// read reads both files, which must belong together.
func (c *certificate) read() (*tls.Certificate, error) {
	cert, err := os.ReadFile(c.cert)
	if err != nil {
		return nil, fmt.Errorf("%s-cert: %w; name a file in PEM that the node's user may read", c.flag, err)
	}
	key, err := os.ReadFile(c.key)
	if err != nil {
		return nil, fmt.Errorf("%s-key: %w; name a file in PEM that the node's user may read", c.flag, err)
	}
	if bytes.Contains(key, []byte("ENCRYPTED")) {
		return nil, fmt.Errorf("%s-key %s: a passphrase protects it, which nobody can type when the node starts; openssl pkey -in FILE -out NEW takes it away", c.flag, c.key)
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("%s-cert %s, %s-key %s: %w; name the certificate with its chain, and the key that it was made for, both in PEM", c.flag, c.cert, c.flag, c.key, err)
	}
	return &pair, nil
}

// leaf is the certificate itself, without its chain.
func (c *certificate) leaf() *x509.Certificate { return c.now.Load().Leaf }

// config is for servers: the versions of TLS that RFC 8996 and RFC 9325 leave.
func (c *certificate) config() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.now.Load(), nil }}
}

// reload takes what the files have now. What cannot be used yet, or no longer, does not take the
// place of what is in use.
func (c *certificate) reload(now time.Time) (changed bool, err error) {
	next, err := c.read()
	if err != nil {
		return false, err
	}
	if slices.EqualFunc(next.Certificate, c.now.Load().Certificate, bytes.Equal) {
		return false, nil
	}
	if err := valid(next.Leaf, now); err != nil && valid(c.leaf(), now) == nil {
		return false, fmt.Errorf("%s-cert %s: %w", c.flag, c.cert, err)
	}
	c.now.Store(next)
	return true, nil
}

// valid says why a certificate is not to be used now.
func valid(cert *x509.Certificate, now time.Time) error {
	switch {
	case now.After(cert.NotAfter):
		return fmt.Errorf("the certificate ended on %s; put another into its place", cert.NotAfter.Format(time.DateOnly))
	case now.Before(cert.NotBefore):
		return fmt.Errorf("the certificate holds from %s on; is this machine's clock right?", cert.NotBefore.Format(time.DateTime))
	}
	return nil
}

// RenewBefore is how long before its end a certificate should have been replaced. Short ones are
// replaced by programs, when a third of their time is left.
func RenewBefore(c *x509.Certificate) time.Duration {
	return min(30*24*time.Hour, c.NotAfter.Sub(c.NotBefore)/6)
}

// errEndsSoon is a reminder.
var errEndsSoon = errors.New("the certificate ends soon; put another into its place, the node takes it while it runs")

// follow reads the files again and again until ctx is done, and says in the log what is wrong.
func (c *certificate) follow(ctx context.Context, clock clockwork.Clock, logger hclog.Logger) error {
	tick := clock.NewTicker(renewEvery)
	defer tick.Stop()
	var reminded time.Time
	failed := ""
	for {
		now := clock.Now()
		err := valid(c.leaf(), now)
		if err == nil && c.leaf().NotAfter.Sub(now) < RenewBefore(c.leaf()) {
			err = errEndsSoon
		}
		if err != nil && now.Sub(reminded) >= remindEvery {
			reminded = now
			logger.Warn("nobody connects by "+c.use+" without a valid certificate", "file", c.cert, "problem", err, "ends", c.leaf().NotAfter)
		}
		select {
		case <-tick.Chan():
		case <-ctx.Done():
			return nil
		}
		changed, err := c.reload(clock.Now())
		switch {
		case err == nil:
			failed = ""
		case failed != err.Error():
			failed = err.Error()
			logger.Error("the new certificate for "+c.use+" cannot be used; the old one stays in use", "error", err)
		}
		if changed {
			reminded = time.Time{}
			logger.Info("a new certificate for "+c.use+" is in use", "ends", c.leaf().NotAfter)
		}
	}
}
