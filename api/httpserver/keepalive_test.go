package httpserver

import (
	"context"
	"net"
	"testing"
)

func TestACustomerKeepsOnlyItsShareOfConnections(t *testing.T) {
	k := newKeepAlives()
	on := func(c net.Conn) context.Context { return context.WithValue(t.Context(), connectionKey{}, c) }
	first := &net.TCPConn{}
	k.keep(on(first), "a")
	for range maxKeepAlivesEach - 1 {
		k.keep(on(&net.TCPConn{}), "a")
	}
	if k.keep(on(&net.TCPConn{}), "a") || !k.keep(on(first), "a") || !k.keep(on(&net.TCPConn{}), "b") {
		t.Error("only a's further connection is to be closed")
	}
	k.closed(first)
	if !k.keep(on(&net.TCPConn{}), "a") {
		t.Error("a closed connection still counts")
	}
}
