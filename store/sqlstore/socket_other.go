//go:build !linux

package sqlstore

import "syscall"

// limitRetransmission needs Linux.
func limitRetransmission(string, string, syscall.RawConn) error { return nil }
