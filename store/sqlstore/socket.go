package sqlstore

import (
	"crypto/tls"
	"io"
	"syscall"

	"github.com/jackc/pgx/v5/pgconn"
)

// socket is that of a connection, below TLS. Unlike the connection, any goroutine may use it.
type socket interface {
	syscall.Conn
	io.Closer
}

func socketOf(c *pgconn.PgConn) (socket, bool) {
	conn := c.Conn()
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	s, ok := conn.(socket)
	return s, ok
}

// control calls f with the file descriptor. It fails if the socket is closed.
func control(s socket, f func(fd uintptr)) error {
	raw, err := s.SyscallConn()
	if err != nil {
		return err
	}
	return raw.Control(f)
}
