package tcp

import (
	"context"
	"crypto/tls"
	"net"

	"github.com/conclave-voice/conclave/internal/rawio"
)

// Dialer opens connections; a *net.Dialer.
type Dialer interface {
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

// DialTLS is tls.Dialer.DialContext for any Dialer. The connection is a *tls.Conn.
func DialTLS(ctx context.Context, d Dialer, address string, config *tls.Config) (net.Conn, error) {
	plain, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	if config.ServerName == "" {
		config = config.Clone()
		config.ServerName, _, _ = net.SplitHostPort(address) // it has just been dialled
	}
	conn := tls.Client(rawio.Conn(plain), config)
	if err := conn.HandshakeContext(ctx); err != nil {
		_ = plain.Close()
		return nil, err
	}
	return conn, nil
}
