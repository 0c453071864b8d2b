package sqlstore

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/testenv/postgres"
)

// A statement without a deadline, as at a node's start, must not wait for long on a connection that a firewall has forgotten.
func TestUnacknowledgedDataEndAConnection(t *testing.T) {
	s, limit := open(t, postgres.NewProxy(t, onPostgreSQL.Copy(t)).DSN()), 0
	err := s.withServer(t.Context(), "test", func(c *pgconn.PgConn) error {
		socket, _ := socketOf(c)
		return control(socket, func(fd uintptr) { limit, _ = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT) })
	})
	if err != nil || limit != 6000 {
		t.Errorf("%d ms, %v", limit, err)
	}
}
