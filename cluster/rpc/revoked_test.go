package rpc

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
)

// A node is revoked while connected. It gets no more responses or requests, on old or new connections, and learns the reason. Other nodes
// are unaffected.
func TestARevokedNodeIsCutOff(t *testing.T) {
	w := newWorld(t)
	a, stolen, b := w.bundle("west", "a"), w.bundle("west", "stolen"), w.bundle("west", "b")
	w.serve(a, newServer(nil, nil))
	w.serve(stolen, newServer(nil, nil))
	toA, toStolen, fromB := w.client(stolen), w.client(a), w.client(b)
	ask := func(c *Client, node certs.Identity) error {
		_, err := Call[roomQuery, answer](t.Context(), c, node, "where", roomQuery{"r"})
		return err
	}
	for _, err := range []error{ask(toA, a.Identity()), ask(toStolen, stolen.Identity()), ask(fromB, a.Identity())} {
		if err != nil {
			t.Fatal(err)
		}
	}
	lists, err := certs.Revoke(w.authority, nil, certs.Revocation{Node: stolen.Identity(), At: time.Now()})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := a.Learn(lists); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := ask(toA, a.Identity()); !errors.Is(err, ErrUnreachable) || !strings.Contains(err.Error(), "revoked") {
			t.Errorf("it is answered: %v", err)
		}
		if err := ask(toStolen, stolen.Identity()); !errors.Is(err, ErrUnreachable) {
			t.Errorf("it is asked: %v", err)
		}
	}
	if err := toStolen.Ping(t.Context(), stolen.Identity()); !errors.Is(err, certs.ErrRevoked) {
		t.Errorf("a ping does not say why: %v", err)
	}
	if err := stolen.SelfRevoked(nil); !errors.Is(err, certs.ErrRevoked) {
		t.Errorf("it has not learnt that it is revoked: %v", err)
	}
	if err := ask(fromB, a.Identity()); err != nil {
		t.Errorf("another node: %v", err)
	}
}
