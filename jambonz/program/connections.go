package program

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/store"
)

// A node has maxConnections WebSockets and HTTP requests to applications open at most, and connectionsEach for one customer.
const maxConnections, connectionsEach = 16_384, 4096

// NewConnections returns the pool for Config.Connections.
func NewConnections() *quota.Pool[store.CustomerID] {
	return quota.NewPool[store.CustomerID](maxConnections, connectionsEach)
}

// takeConnection counts one connection of a customer until release is called.
func (c *Config) takeConnection(customer store.CustomerID) (release func(), err error) {
	if c.Connections == nil {
		return func() {}, nil
	}
	switch release, err = c.Connections.Take(customer, 1); {
	case errors.Is(err, quota.ErrShare):
		return nil, fmt.Errorf("a customer may have %d connections to its applications at one node", connectionsEach)
	case err != nil:
		return nil, fmt.Errorf("this node has reached the limit of %d connections to applications", maxConnections)
	}
	return release, nil
}

// DialFor is Dial within a customer's share of connections.
func (c *Config) DialFor(customer store.CustomerID) socket.Dialer {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		release, err := c.takeConnection(customer)
		if err != nil {
			return nil, err
		}
		conn, err := c.Dial(ctx, network, address)
		if err != nil {
			release()
			return nil, err
		}
		return countedConn{conn, release}, nil
	}
}

type countedConn struct {
	net.Conn
	release func()
}

func (c countedConn) Close() error {
	c.release()
	return c.Conn.Close()
}
