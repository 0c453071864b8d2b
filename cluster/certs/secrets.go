package certs

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Secrets holds the keys that the nodes of a cluster share. The first key of each kind is used to encrypt or sign.
type Secrets struct {
	Gossip   [][]byte `json:"Gossip"`
	Handover [][]byte `json:"Handover"`
	// Since is their creation time, in whole seconds; zero if it was not recorded. If two nodes differ, the one with the earlier
	// time has missed a rotation.
	Since time.Time `json:"Since"`
}

// NewSecret generates a key of either kind.
func NewSecret() []byte {
	secret := make([]byte, secretLength)
	rand.Read(secret) //nolint:errcheck // it never fails
	return secret
}

// Fingerprint identifies a key without revealing it.
func Fingerprint(key []byte) string {
	sum := sha256.Sum256(key)
	return hex.EncodeToString(sum[:6])
}

// Secrets returns the keys in force.
func (b *Bundle) Secrets() Secrets {
	c := b.now.Load()
	return Secrets{Gossip: c.gossip.keys, Handover: c.handover.keys, Since: c.gossip.since}
}

// SetSecrets writes the secrets into the node's directory, and puts them into force. Each file is replaced atomically.
func (b *Bundle) SetSecrets(s Secrets) error {
	for name, keys := range map[string][][]byte{gossipFile: s.Gossip, handoverFile: s.Handover} {
		if err := replaceFile(filepath.Join(b.dir, name), secretLines(keys, s.Since)); err != nil {
			return fmt.Errorf("saving the cluster's secrets: %w; make --cluster-dir writable for the node", err)
		}
	}
	return b.Reload()
}

// sinceMark begins the line that says when keys were made.
const sinceMark = "# since "

// secretLines are keys as files have them.
func secretLines(keys [][]byte, since time.Time) []byte {
	var text strings.Builder
	if !since.IsZero() {
		text.WriteString(sinceMark + since.UTC().Format(time.RFC3339) + "\n")
	}
	for _, k := range keys {
		text.WriteString(base64.StdEncoding.EncodeToString(k) + "\n")
	}
	return []byte(text.String())
}

// replaceFile writes a file for its owner alone, in the place of one that is there.
func replaceFile(path string, content []byte) error {
	next := path + ".new"
	f, err := os.OpenFile(next, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(next))
	}
	return os.Rename(next, path)
}
