package certs

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Bundle holds the certificates and keys of a node's directory. It is safe for concurrent use.
type Bundle struct {
	dir      string
	identity Identity
	changing sync.Mutex // serializes changes of now
	now      atomic.Pointer[content]
}

// content holds the files as they were last read.
type content struct {
	certificate tls.Certificate
	authorities []*x509.Certificate
	revoked     Lists
	gossip      sharedKeys
	handover    sharedKeys
}

// Open reads a node's directory. Its errors name the file and the fix.
func Open(dir string) (*Bundle, error) {
	b := &Bundle{dir: dir}
	c, id, err := b.read()
	if err != nil {
		return nil, err
	}
	b.identity = id
	b.now.Store(c)
	return b, nil
}

// Reload reads the directory again. After an error the previous content stays in force, except after [ErrOlderSecrets]: all other
// files have then been loaded.
func (b *Bundle) Reload() error {
	b.changing.Lock()
	defer b.changing.Unlock()
	c, id, err := b.read()
	if err != nil {
		return err
	}
	if id != b.identity {
		return fmt.Errorf("%s now identifies %s, and identified %s before; restart the node to change its identity", b.dir, id, b.identity)
	}
	return b.takeOver(c)
}

// takeOver activates c, except for a revocation list or shared keys that are older than the current ones: they were copied along with a
// new certificate.
func (b *Bundle) takeOver(c *content) error {
	before := b.now.Load()
	inForce, _ := before.revoked.signedBy(c.authorities)
	newest, missing := c.revoked.Join(inForce)
	c.revoked = newest
	c.gossip, c.handover = c.gossip.orNewer(before.gossip), c.handover.orNewer(before.handover)
	b.now.Store(c)
	outdated := errors.Join(c.gossip.keep(filepath.Join(b.dir, gossipFile)), c.handover.keep(filepath.Join(b.dir, handoverFile)))
	if missing {
		if err := b.keep(newest); err != nil {
			return err
		}
	}
	return outdated
}

// Identity returns the node's identity.
func (b *Bundle) Identity() Identity { return b.identity }

// Expiry returns the time at which the node's certificate expires.
func (b *Bundle) Expiry() time.Time { return b.now.Load().certificate.Leaf.NotAfter }

// GossipKeys returns the gossip keys, at least one. The first is used to encrypt.
func (b *Bundle) GossipKeys() [][]byte { return b.now.Load().gossip.keys }

// HandoverKeys returns the keys for the tokens of inter-node INVITEs, at least one. The first is used to sign.
func (b *Bundle) HandoverKeys() [][]byte { return b.now.Load().handover.keys }

func (b *Bundle) read() (*content, Identity, error) {
	fail := func(err error) (*content, Identity, error) { return nil, Identity{}, err }
	path := func(name string) string { return filepath.Join(b.dir, name) }
	if _, err := os.Stat(b.dir); err != nil {
		return fail(fmt.Errorf("%w; make the node's directory with conclave cluster add", err))
	}
	if _, err := readPrivate(path(keyFile)); err != nil {
		return fail(err)
	}
	var c content
	var err error
	if c.certificate, err = tls.LoadX509KeyPair(path(certFile), path(keyFile)); err != nil {
		return fail(fmt.Errorf("%s: %w", path(certFile), err))
	}
	id, err := identityOf(c.certificate.Leaf)
	if err != nil {
		return fail(fmt.Errorf("%s: %w", path(certFile), err))
	}
	if c.authorities, err = readCertificates(path(caCertFile)); err != nil {
		return fail(err)
	}
	if c.revoked, err = readLists(path(revokedFile), c.authorities); err != nil {
		return fail(err)
	}
	if c.gossip, err = readSharedKeys(path(gossipFile)); err != nil {
		return fail(err)
	}
	if c.handover, err = readSharedKeys(path(handoverFile)); err != nil {
		return fail(err)
	}
	return &c, id, nil
}

func readCertificates(path string) ([]*x509.Certificate, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var list []*x509.Certificate
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		list = append(list, cert)
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("%s: no certificate in PEM", path)
	}
	return list, nil
}

// readPrivate reads a file that nobody else may read.
func readPrivate(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if info.Mode().Perm()&0o077 != 0 {
		return nil, fmt.Errorf("%s: readable by other users (mode %04o); chmod 600 it, and replace it if anybody may have read it",
			path, info.Mode().Perm())
	}
	return os.ReadFile(path)
}

// readSecrets reads keys, one per line, and their creation time if the file has it.
func readSecrets(path string) (keys [][]byte, since time.Time, err error) {
	text, err := readPrivate(path)
	if err != nil {
		return nil, since, err
	}
	lines := bufio.NewScanner(bytes.NewReader(text))
	for n := 1; lines.Scan(); n++ {
		line := strings.TrimSpace(lines.Text())
		if at, found := strings.CutPrefix(line, sinceMark); found {
			if since, err = time.Parse(time.RFC3339, at); err != nil {
				return nil, since, fmt.Errorf("%s, line %d: %w", path, n, err)
			}
		}
		if line == "" || line[0] == '#' {
			continue
		}
		key, err := base64.StdEncoding.DecodeString(line)
		if err != nil || len(key) != secretLength {
			return nil, since, fmt.Errorf("%s, line %d: not %d bytes in base64; head -c %d /dev/urandom | base64 makes a key", path, n, secretLength, secretLength)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, since, fmt.Errorf("%s: no key; head -c %d /dev/urandom | base64 makes one", path, secretLength)
	}
	return keys, since, nil
}
