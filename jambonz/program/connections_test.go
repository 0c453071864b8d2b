package program

import (
	"context"
	"net"
	"testing"

	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

func TestConnectionsAreSharedBetweenCustomers(t *testing.T) {
	c := Config{Connections: quota.NewPool[store.CustomerID](2, 1), Dial: func(context.Context, string, string) (net.Conn, error) {
		conn, _ := net.Pipe()
		return conn, nil
	}}
	dial := func(customer store.CustomerID) (net.Conn, error) { return c.DialFor(customer)(t.Context(), "tcp", "") }
	first, err := dial("a")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := dial("a"); err == nil {
		t.Error("a gets more than its share")
	}
	if _, err := dial("b"); err != nil {
		t.Errorf("b gets %v", err)
	}
	first.Close()
	if _, err := dial("a"); err != nil {
		t.Errorf("after closing one, a gets %v", err)
	}
}
