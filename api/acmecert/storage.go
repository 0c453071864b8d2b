package acmecert

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"time"

	"github.com/caddyserver/certmagic"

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

// storage encrypts the items of a Database. It is as much of a certmagic.Storage as an issuer uses.
type storage struct {
	database Database
	sealer   *envelope.Sealer
}

func (s storage) Store(ctx context.Context, name string, value []byte) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	return s.database.Put(ctx, name, s.sealer.Seal(name, value))
}

// open also reports whether the item has the cluster's current key. An item with an unknown key counts as missing, and so does an
// unencrypted one: whoever could plant a challenge would get a certificate.
func (s storage) open(ctx context.Context, name string) (value []byte, currentKey bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	sealed, err := s.database.Get(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		return nil, false, fs.ErrNotExist
	}
	if err != nil {
		return nil, false, err
	}
	value, err = s.sealer.Open(name, sealed)
	if err != nil || bytes.Equal(value, sealed) {
		return nil, false, fs.ErrNotExist
	}
	return value, s.sealer.Current()(sealed), nil
}

// Load hides items with an earlier key, so that a rotation also replaces the ACME account.
func (s storage) Load(ctx context.Context, name string) ([]byte, error) {
	value, currentKey, err := s.open(ctx, name)
	if err == nil && !currentKey {
		return nil, fs.ErrNotExist
	}
	return value, err
}

func (s storage) Exists(ctx context.Context, name string) bool {
	_, err := s.Load(ctx, name)
	return err == nil
}

func (s storage) Delete(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	return s.database.Delete(ctx, name)
}

func (s storage) lease(ctx context.Context, name string, now time.Time, length time.Duration) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	return s.database.Lease(ctx, name, now, now.Add(length))
}

// Lock and Unlock have nothing to do, because the Manager holds a lease for the whole order.
func (storage) Lock(context.Context, string) error   { return nil }
func (storage) Unlock(context.Context, string) error { return nil }

func (storage) List(context.Context, string, bool) ([]string, error) {
	return nil, errors.ErrUnsupported
}

func (storage) Stat(context.Context, string) (certmagic.KeyInfo, error) {
	return certmagic.KeyInfo{}, errors.ErrUnsupported
}
