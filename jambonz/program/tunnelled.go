package program

import (
	"context"
	"net/url"

	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

// conn is what a socketPeer needs of a socket.Conn or a tunnel.Conn.
type conn interface {
	Read() (message []byte, text bool, err error)
	WriteText(messages ...[]byte) error
	Close()
	Abandon(why string)
}

// tunnelled is the address of an application that connects to a node as a client. No path can be resolved against it.
var tunnelled = &url.URL{}

// dial opens the call's WebSocket, or its share of the one that a client has opened.
func (p *socketPeer) dial(ctx context.Context) (conn, error) {
	cl, call := p.client, p.client.line.Call()
	if p.address != tunnelled {
		return socket.Dial(ctx, cl.config.DialFor(call.Customer), p.address, subprotocol, cl.header(nil), verb.MaxBytes)
	}
	cl.mu.Lock()
	app := cl.app
	cl.mu.Unlock()
	return cl.config.Clients.Dial(ctx, app, call.Known)
}
