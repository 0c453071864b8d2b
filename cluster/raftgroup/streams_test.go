package raftgroup_test

import (
	"crypto/tls"
	"errors"
	"io"
	"testing"

	"github.com/conclave-voice/conclave/testenv/faketime"
)

// Connections are refused if they come from an untrusted peer, name another Raft server, or name none.
func TestOnlyPeersThatNameTheServerAreLetIn(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s := newSite(t, "n1")
		s.up()
		n := s.node("n1")
		s.mu.Lock()
		right := "conclave-raft/" + n.name + "/" + n.member.Disk
		address := n.member.Addr
		s.mu.Unlock()
		_, peer := s.ca.configs("peer")
		_, stranger := newAuthority(t).configs("stranger")
		stranger.RootCAs = peer.RootCAs // it trusts the site; the site does not trust it
		nobody := peer.Clone()
		nobody.Certificates = nil
		for _, c := range []struct {
			name   string
			config *tls.Config
			alpn   []string
			in     bool
		}{
			{"a peer", peer, []string{right}, true},
			{"a stranger", stranger, []string{right}, false},
			{"one without a certificate", nobody, []string{right}, false},
			{"one for the disk that the node had before", peer, []string{"conclave-raft/n1/0000000000000000"}, false},
			{"one for another protocol", peer, []string{"h2"}, false},
			{"one that names none", peer, nil, false},
		} {
			config := c.config.Clone()
			config.NextProtos = c.alpn
			if in := letIn(t, n, address, config); in != c.in {
				t.Errorf("%s: let in %v, want %v", c.name, in, c.in)
			}
		}
	})
}

// letIn reports whether the server accepts a Raft connection. With TLS 1.3 a client learns only from the first read whether its
// certificate was accepted. So it sends an unknown message type, which an accepting server reads before it closes cleanly.
func letIn(t *testing.T, from *node, address string, config *tls.Config) bool {
	plain, err := from.DialContext(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	conn := tls.Client(plain, config)
	defer conn.Close()
	if _, err := conn.Write([]byte{0xff}); err != nil {
		return false
	}
	_, err = conn.Read(make([]byte, 1))
	return errors.Is(err, io.EOF)
}
