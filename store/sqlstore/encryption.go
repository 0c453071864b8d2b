package sqlstore

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// MayBePlain reports whether a DSN names a remote host without an sslmode. TLS is then used only if the server offers it, and the
// certificate is not verified.
func MayBePlain(dsn string) bool {
	at, err := parseDSN(dsn)
	if err != nil || at.url == "" {
		return false
	}
	config, err := pgx.ParseConfig(at.url)
	if err != nil || config.TLSConfig == nil {
		return false
	}
	return slices.ContainsFunc(config.Fallbacks, func(way *pgconn.FallbackConfig) bool {
		return way.TLSConfig == nil && !thisMachine(way.Host)
	})
}

// Unverified reports whether a DSN leads to another machine without TLS, or without a check of the server's certificate.
func Unverified(dsn string) bool {
	at, err := parseDSN(dsn)
	if err != nil || at.url == "" {
		return false
	}
	config, err := pgx.ParseConfig(at.url)
	if err != nil {
		return false
	}
	paths := append(config.Fallbacks, &pgconn.FallbackConfig{Host: config.Host, TLSConfig: config.TLSConfig})
	return slices.ContainsFunc(paths, func(way *pgconn.FallbackConfig) bool {
		t := way.TLSConfig
		return !thisMachine(way.Host) && (t == nil || t.InsecureSkipVerify && t.VerifyPeerCertificate == nil)
	})
}

func thisMachine(host string) bool {
	address, err := netip.ParseAddr(host)
	return err == nil && address.IsLoopback() || strings.EqualFold(host, "localhost") || strings.HasPrefix(host, "/")
}
