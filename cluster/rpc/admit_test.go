package rpc

import (
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/cluster/certs"
)

func TestServerIsUnreachableForARefusedNode(t *testing.T) {
	w := newWorld(t)
	server, welcome, refused := w.bundle("a", "a1"), w.bundle("a", "a2"), w.bundle("a", "a3")
	s := newServer(nil, nil)
	s.Admit = certs.Only(welcome.Identity())
	w.serve(server, s)
	for from, want := range map[*certs.Bundle]error{welcome: nil, refused: ErrUnreachable} {
		c := w.client(from)
		_, err := Call[roomQuery, answer](t.Context(), c, server.Identity(), "where", roomQuery{"room"})
		if ping := c.Ping(t.Context(), server.Identity()); !errors.Is(err, want) || !errors.Is(ping, want) {
			t.Errorf("%s: call %v, ping %v; want %v", from.Identity(), err, ping, want)
		}
	}
}
