package server

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"os"
	"strings"
	"syscall"

	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/server/demo"
	"github.com/conclave-voice/conclave/server/flagvalue"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// Exposure is a security weakness of a working configuration.
type Exposure struct{ What, Fix string }

// Exposures lists the weaknesses of a readable configuration.
func (c Config) Exposures() (list []Exposure) {
	add := func(fix, what string, args ...any) { list = append(list, Exposure{fmt.Sprintf(what, args...), fix}) }
	if at, open := c.publicHTTP(); open {
		add("set --domain, or name a certificate with --tls-cert and --tls-key, or an address of a private network with --http",
			"the API and the portal are served at %s by plain HTTP: tokens and access codes can be read in transit", at)
	}
	if u, err := url.Parse(c.Recording.Bucket); err == nil && u.Scheme == "http" {
		if ip, err := netip.ParseAddr(u.Hostname()); err != nil || !addresses.Private(ip) {
			add("use https:// in --recording-bucket", "recordings go to %s by plain HTTP, and can be read in transit", u.Host)
		}
	}
	dsn, err := c.DSN()
	const verify = "put sslmode=verify-full into the URL, and sslrootcert=FILE for a private CA"
	switch {
	case err != nil:
	case sqlstore.MayBePlain(dsn):
		add(verify,
			"the database URL has no sslmode: if the server offers no TLS, or an attacker downgrades the connection, "+
				"passwords and data are sent in clear")
	case sqlstore.Unverified(dsn):
		add(verify,
			"the connection to the database is not encrypted, or its certificate is not checked: passwords and call data can be read")
	}
	for _, f := range c.secretFiles(dsn) {
		if who := readers(f.name); who != "" {
			add("chown it to the node's user and chmod 600 it; replace the secret if it may have been read",
				"%s %s has a secret, and %s", f.key, f.name, who)
		}
	}
	return list
}

// publicHTTP is a public address that the API has by plain HTTP.
func (c Config) publicHTTP() (netip.AddrPort, bool) {
	at, err := flagvalue.HostPort("--http", c.Web.HTTP)
	if err != nil || c.Web.Certificate.TLSCert != "" || c.Web.Certificate.Managed() {
		return at, false
	}
	if !at.Addr().IsUnspecified() {
		return at, !addresses.Private(at.Addr())
	}
	list, _ := net.InterfaceAddrs() // without them nothing is known to be public
	for _, a := range list {
		if p, err := netip.ParsePrefix(a.String()); err == nil && !addresses.Private(p.Addr()) && (at.Addr().Is6() || p.Addr().Is4()) {
			return netip.AddrPortFrom(p.Addr(), at.Port()), true
		}
	}
	return at, false
}

// secretFile is a file with a secret, and the key that names it.
type secretFile struct{ key, name string }

// secretFiles returns the secret files that the configuration names, and its own file if that has the database's password.
func (c Config) secretFiles(dsn string) (list []secretFile) {
	for _, f := range []secretFile{{"--store-file", c.Storage.StoreFile}, {"--radius-secret-file", c.Billing.RadiusSecretFile},
		{"--hep-key-file", c.Observers.HEPKeyFile}, {"--tls-key", c.Web.Certificate.TLSKey},
		{"--mail-password-file", c.Integrations.MailPasswordFile},
		{"--turn-secret-file", c.Calls.TURNSecretFile}, {"--recording-bucket-key-file", c.Recording.BucketKeyFile}} {
		if f.name != "" {
			list = append(list, f)
		}
	}
	for _, name := range flagvalue.List(c.SIPTLS.Key) {
		list = append(list, secretFile{"--sip-tls-key", name})
	}
	if c.File == "" || c.Storage.Store == "" {
		return list
	}
	text, _ := os.ReadFile(c.File) // it was read a moment ago
	if u, err := url.Parse(dsn); err == nil && strings.Contains(string(text), dsn) {
		if _, has := u.User.Password(); has || u.Query().Has("password") {
			list = append(list, secretFile{"--config", c.File})
		}
	}
	return list
}

// readers names who may read a file besides the node's user and group, or returns "". Unlike cluster certificates, which must belong to
// the node's user alone, these files may be root's.
func readers(name string) string {
	info, err := os.Stat(name)
	if err != nil {
		return "" // the file's user reports the error
	}
	mode := info.Mode().Perm()
	if mode&0o007 != 0 {
		return fmt.Sprintf("everybody on this machine may read it (mode %04o)", mode)
	}
	owner, ok := info.Sys().(*syscall.Stat_t)
	if ok && mode&0o070 != 0 && os.Geteuid() != 0 && int(owner.Gid) != os.Getegid() {
		return fmt.Sprintf("a group that is not the node's may read it (mode %04o)", mode)
	}
	return ""
}

// warnOfExposures logs the exposures.
func (n *Node) warnOfExposures(ctx context.Context) {
	for _, e := range n.config.Exposures() {
		n.logger.Warn(e.What, "fix", e.Fix)
	}
	if n.config.Seed {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, n.config.Storage.Timeout)
	defer cancel()
	for _, u := range demo.Users() {
		user, err := n.storage.Reader.SIPUser(ctx, n.config.Calls.Realm, u.Username)
		if known, _ := screening.HA1(u.Username, n.config.Calls.Realm, demo.Password); err == nil && user.HA1MD5 == known {
			n.logger.Warn("the database has the demo data of conclave dev: anybody may call as "+u.Username+
				", whose password is in the manual, as are the codes of the demo rooms",
				"fix", "run the node with other --data, or a database of its own; "+
					"or change the password with conclave users set "+u.Username+" --account "+demo.Account)
		}
	}
}
