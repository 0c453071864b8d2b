package trust

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	methodStep    = "keys.step"
	methodSecrets = "keys.show"
)

const (
	maxKeys        = 2
	reloadInterval = 10 * time.Second
	// The log warns of the certificate's expiry from expiryNotice before it, once in each warnInterval.
	expiryNotice = 30 * 24 * time.Hour
	warnInterval = 24 * time.Hour
)

// step is one phase of a rotation.
type step string

const (
	stepList step = "look" // change nothing
	stepAdd  step = "add"  // accept the key
	stepUse  step = "use"  // encrypt and sign with it
	stepDrop step = "drop" // remove all other keys
	stepUndo step = "undo" // remove it
)

type stepRequest struct {
	Step     step      `json:"Step"`
	Gossip   []byte    `json:"Gossip"`
	Handover []byte    `json:"Handover"`
	Since    time.Time `json:"Since"` // when the keys were generated
}

// stepResponse has the fingerprints of a node's keys.
type stepResponse struct {
	Gossip   []string `json:"Gossip"`
	Handover []string `json:"Handover"`
}

// apply returns the keys after the step. The first one is in use.
func (s step) apply(keys [][]byte, key []byte) ([][]byte, error) {
	at := indexOf(keys, key)
	others := slices.DeleteFunc(slices.Clone(keys), func(k []byte) bool { return bytes.Equal(k, key) })
	switch {
	case s == stepAdd && at < 0 && len(keys) >= maxKeys:
		return nil, fmt.Errorf("%w: the node already has %d keys: another rotation is unfinished", membership.ErrNotNow, len(keys))
	case s == stepAdd && at < 0:
		return append(others, key), nil
	case s == stepUndo && at == 0:
		return nil, fmt.Errorf("%w: the key is in use", membership.ErrNotNow)
	case s == stepUndo:
		return others, nil
	case (s == stepUse || s == stepDrop) && at < 0:
		return nil, fmt.Errorf("%w: the node does not have the key", membership.ErrNotNow)
	case s == stepUse:
		return append([][]byte{key}, others...), nil
	case s == stepDrop:
		return [][]byte{key}, nil
	}
	return keys, nil
}

// keyring keeps this node's shared keys the same on disk, in the bundle and in gossip.
type keyring struct {
	bundle *certs.Bundle
	gossip GossipKeys
	clock  clockwork.Clock
	logger hclog.Logger

	mu        sync.Mutex // also guards changes to the bundle's secrets
	installed [][]byte   // in gossip
}

func (k *keyring) serve(s *rpc.Server) {
	rpc.Handle(s, methodStep, func(_ context.Context, _ certs.Identity, r stepRequest) (stepResponse, error) { return k.step(r) })
	rpc.Handle(s, methodSecrets, func(context.Context, certs.Identity, struct{}) (certs.Secrets, error) { return k.secrets(), nil })
}

func (k *keyring) secrets() certs.Secrets { return k.bundle.Secrets() }

// step performs one step of a rotation on this node.
func (k *keyring) step(r stepRequest) (_ stepResponse, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	s := k.secrets()
	if r.Step != stepList {
		if s.Gossip, err = r.Step.apply(s.Gossip, r.Gossip); err == nil {
			s.Handover, err = r.Step.apply(s.Handover, r.Handover)
		}
		if (r.Step == stepUse || r.Step == stepDrop) && r.Since.After(s.Since) {
			s.Since = r.Since
		}
		if err == nil {
			err = k.set(s)
		}
		if err != nil {
			return stepResponse{}, err
		}
		k.logger.Info("key rotation step completed", "step", r.Step,
			"gossip", certs.Fingerprint(r.Gossip), "handover", certs.Fingerprint(r.Handover))
	}
	return stepResponse{Gossip: fingerprints(s.Gossip), Handover: fingerprints(s.Handover)}, nil
}

// adoptIfNewer switches to another node's keys if they were generated later.
func (k *keyring) adoptIfNewer(from certs.Identity, theirs certs.Secrets) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !theirs.Since.After(k.secrets().Since) {
		return nil
	}
	if err := k.set(theirs); err != nil {
		return err
	}
	k.logger.Warn("missed a key rotation; fetched the new keys", "from", from.Site+"/"+from.Node, "gossip", fingerprints(theirs.Gossip))
	return nil
}

// set stores and installs secrets. The caller holds mu.
func (k *keyring) set(s certs.Secrets) error {
	if err := k.bundle.SetSecrets(s); err != nil {
		return err
	}
	return k.install()
}

// install gives gossip the bundle's keys, in the order of a rotation. The caller holds mu.
func (k *keyring) install() error {
	next := k.bundle.GossipKeys()
	var errs []error
	if indexOf(k.installed, next[0]) < 0 { // this node has missed a rotation, and may need room
		for _, key := range k.installed[1:] {
			errs = append(errs, k.gossip.RemoveKey(key))
		}
		errs = append(errs, k.gossip.AddKey(next[0]))
	}
	errs = append(errs, k.gossip.UseKey(next[0]))
	for _, key := range k.installed {
		if indexOf(next, key) < 0 {
			errs = append(errs, k.gossip.RemoveKey(key))
		}
	}
	for _, key := range next[1:] {
		errs = append(errs, k.gossip.AddKey(key))
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	k.installed = next
	return nil
}

// watchFiles reloads the certificates and keys periodically and warns of expiry, until ctx is done.
func (k *keyring) watchFiles(ctx context.Context) error {
	var warned time.Time
	lastError := ""
	for range pacing.Every(ctx, pacing.Aligned(k.clock), reloadInterval) {
		if now := k.clock.Now(); k.bundle.Expiry().Sub(now) < expiryNotice && now.Sub(warned) > warnInterval {
			warned = now
			k.logger.Warn("the node's certificate expires soon; replace it with one from conclave cluster add", "ends", k.bundle.Expiry())
		}
		if err := k.reload(); err == nil {
			lastError = ""
		} else if lastError != err.Error() {
			lastError = err.Error()
			k.logger.Error("cannot load the new files in --cluster-dir; the old keys stay in use", "error", err)
		}
	}
	return nil
}

func (k *keyring) reload() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if err := k.bundle.Reload(); errors.Is(err, certs.ErrOlderSecrets) {
		k.logger.Warn("older shared keys in --cluster-dir are ignored; change keys with conclave cluster rotate-key", "detail", err)
	} else if err != nil {
		return err
	}
	return k.install()
}

func indexOf(keys [][]byte, key []byte) int {
	return slices.IndexFunc(keys, func(k []byte) bool { return bytes.Equal(k, key) })
}

func fingerprints(keys [][]byte) []string {
	list := make([]string, len(keys))
	for i, k := range keys {
		list[i] = certs.Fingerprint(k)
	}
	return list
}
