package tcp

import (
	"errors"
	"net"
	"testing"

	"golang.org/x/sys/unix"
)

func TestBothEndsSendSmallSegments(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := SmallSegments(&net.Dialer{}).DialContext(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	for end, conn := range map[string]net.Conn{"client": client, "server": server} {
		raw, err := conn.(*net.TCPConn).SyscallConn()
		if err != nil {
			t.Fatal(err)
		}
		var size int
		failed := raw.Control(func(fd uintptr) { size, err = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_MAXSEG) })
		if err = errors.Join(failed, err); err != nil || size > smallSegment {
			t.Errorf("the %s sends segments of %d bytes: %v", end, size, err)
		}
	}
}
