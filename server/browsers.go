package server

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/conclave-voice/conclave/callflow/browser/relay"
	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/server/flagvalue"
)

// linkKeys returns the keys that sign room links: a cluster secret, or one on a single node's disk.
func (n *Node) linkKeys() (weblink.Keys, error) {
	if n.cluster != nil {
		return n.cluster.SigningKeys, nil
	}
	file, fresh := filepath.Join(n.config.DataDir, "links.key"), certs.NewSecret()
	key, err := os.ReadFile(file)
	if os.IsNotExist(err) || err == nil && len(key) != len(fresh) { // a crash may have left half of it
		key, err = fresh, os.WriteFile(file, fresh, 0o600)
	}
	if err != nil {
		return nil, fmt.Errorf("store the signing key of room links: %w; let the node's user read and write it", err)
	}
	return func() [][]byte { return [][]byte{key} }, nil
}

// turnServers returns those that pages are told of, or nil.
func (n *Node) turnServers() *turn.Servers {
	if n.config.Calls.TURN == "" && n.checked.web.HTTPS != nil {
		return &turn.Servers{Keys: turn.Keys(n.links)}
	}
	return n.checked.turn
}

// newRelay returns the TURN server of the HTTPS port, or nil.
func newRelay(n *Node) *relay.Server {
	if n.calls.TURN == nil || n.calls.TURN.Keys == nil {
		return nil
	}
	c := relay.Config{Keys: n.calls.TURN.Keys, Ports: n.audio.Ports, Clock: n.clock, Logger: n.logger.Named("turn")}
	if n.cluster != nil {
		peers := n.cluster.Coherence()
		site := relay.Site{View: peers.View, Client: peers.Client, Server: peers.Server}
		site.Serve(n.audio.Ports)
		c.Elsewhere = site.Find
	}
	return relay.New(c)
}

// turn reads the operator's TURN servers; nil if there are none.
func (c Config) turn() (*turn.Servers, error) {
	if c.Calls.TURN == "" || c.Calls.TURN == "none" {
		return nil, nil
	}
	servers := &turn.Servers{URLs: flagvalue.List(c.Calls.TURN)}
	for _, url := range servers.URLs {
		if !strings.HasPrefix(url, "turn:") && !strings.HasPrefix(url, "turns:") || strings.Contains(url, "//") {
			return nil, fmt.Errorf("--turn %q: write turn:HOST:PORT, turn:HOST:PORT?transport=tcp, turns:HOST:PORT or none", url)
		}
	}
	secret, err := os.ReadFile(c.Calls.TURNSecretFile)
	servers.Secret = bytes.TrimSpace(secret)
	if len(servers.Secret) == 0 {
		return nil, errors.Join(fmt.Errorf("--turn-secret-file %q: name a file with the secret of the TURN servers",
			c.Calls.TURNSecretFile), err)
	}
	return servers, nil
}
