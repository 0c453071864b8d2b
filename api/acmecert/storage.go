package acmecert

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/store"
)

const queryTimeout = 10 * time.Second

// Database is shared by all nodes: see sqlstore.ACME.
type Database interface {
	Get(ctx context.Context, name string) ([]byte, error)
	Put(ctx context.Context, name string, sealed []byte) error
	Delete(ctx context.Context, name string) error
	Lease(ctx context.Context, name string, now, until time.Time) (bool, error)
}

// item names the certificate in the database and on disk. It has the CA, so that a test CA's certificate does not outlast the test.
func (d Domain) item() string { return "certificate of " + d.Name + " from " + d.Directory }

func (d Domain) pauseItem() string { return "pause of the " + d.item() }

// The account and the challenge have the names and formats of certmagic, with which nodes of 0.2.0 read and write them.
func (d Domain) accountItem() string    { return d.folder() + "/users/default/default.json" }
func (d Domain) accountKeyItem() string { return d.folder() + "/users/default/default.key" }
func (d Domain) challengeItem() string  { return d.folder() + "/challenge_tokens/" + d.Name + ".json" }

var (
	folderReplacer = strings.NewReplacer(" ", "_", "+", "_plus_", "*", "wildcard_", ":", "-", "..", "")
	notInFolder    = regexp.MustCompile(`[^\w@.-]`)
)

func (d Domain) folder() string {
	name := d.Directory
	if u, err := url.Parse(name); err == nil {
		name = u.Host
		if path := strings.Trim(strings.ReplaceAll(u.Path, "/", "-"), "-"); path != "" {
			name += "-" + path
		}
	}
	return "acme/" + notInFolder.ReplaceAllString(folderReplacer.Replace(strings.ToLower(name)), "")
}

// storage encrypts the items of a Database.
type storage struct {
	database Database
	keys     func() [][]byte
	sealer   *envelope.Sealer
}

// entry is an item before and after its encryption.
type entry struct{ value, sealed []byte }

func (s storage) store(ctx context.Context, name string, value []byte) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	return s.database.Put(ctx, name, s.sealer.Seal(name, value))
}

// load returns fs.ErrNotExist also for an item with an unknown key, and for an unencrypted one: whoever could plant a challenge would
// get a certificate.
func (s storage) load(ctx context.Context, name string) (entry, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	sealed, err := s.database.Get(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		return entry{}, fs.ErrNotExist
	}
	if err != nil {
		return entry{}, err
	}
	value, err := s.sealer.Open(name, sealed)
	if err != nil || bytes.Equal(value, sealed) {
		return entry{}, fs.ErrNotExist
	}
	return entry{value, sealed}, nil
}

// markOf returns the keyMark of the cluster key that has encrypted an entry, or nil if that key is retired.
func (s storage) markOf(e entry) []byte {
	for _, key := range s.keys() {
		if envelope.New(func() [][]byte { return [][]byte{key} }).Current()(e.sealed) {
			return keyMark(key)
		}
	}
	return nil
}

func (s storage) remove(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	return s.database.Delete(ctx, name)
}

func (s storage) lease(ctx context.Context, name string, now, until time.Time) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	return s.database.Lease(ctx, name, now, until)
}
