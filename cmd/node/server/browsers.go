package server

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cmd/node/setting"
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

// turn reads the TURN servers; nil if there are none.
func (c Config) turn() (*turn.Servers, error) {
	if c.Calls.TURN == "" {
		return nil, nil
	}
	servers := &turn.Servers{URLs: setting.List(c.Calls.TURN)}
	for _, url := range servers.URLs {
		if !strings.HasPrefix(url, "turn:") && !strings.HasPrefix(url, "turns:") || strings.Contains(url, "//") {
			return nil, fmt.Errorf("--turn %q: write turn:HOST:PORT, turn:HOST:PORT?transport=tcp or turns:HOST:PORT", url)
		}
	}
	secret, err := os.ReadFile(c.Calls.TURNSecretFile)
	if servers.Secret = bytes.TrimSpace(secret); len(servers.Secret) == 0 {
		return nil, errors.Join(fmt.Errorf("--turn-secret-file %q: name a file with the secret of the TURN servers",
			c.Calls.TURNSecretFile), err)
	}
	return servers, nil
}
