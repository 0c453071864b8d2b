package sqlstore

import (
	"errors"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// limitRetransmission ends a connection whose data stay unacknowledged for as long as its keepalives may. TCP sends none meanwhile, and
// would retransmit for a quarter of an hour after a firewall has forgotten the connection.
func limitRetransmission(network, _ string, c syscall.RawConn) (err error) {
	if !strings.HasPrefix(network, "tcp") {
		return nil
	}
	limit := alive.Idle + time.Duration(alive.Count)*alive.Interval
	closed := c.Control(func(fd uintptr) {
		err = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(limit.Milliseconds()))
	})
	return errors.Join(closed, err)
}
