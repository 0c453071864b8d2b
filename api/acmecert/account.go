package acmecert

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/mholt/acmez/v3/acme"
)

// maxAccounts bounds those that a node remembers. There is usually one.
const maxAccounts = 16

// account is an account at the CA. Each node keeps it on its disk, because the database's copy is unreadable after a key rotation, which
// is when the account must be deactivated.
type account struct {
	URL  string `json:"url"`
	Key  []byte `json:"key"`  // in PEM
	Mark []byte `json:"mark"` // the keyMark of the cluster key that encrypts it in the database; none if that key was already retired
}

func (a account) parse() (acme.Account, error) {
	block, _ := pem.Decode(a.Key)
	if block == nil {
		return acme.Account{}, errors.New("the account's key is not in PEM")
	}
	key, err := x509.ParseECPrivateKey(block.Bytes)
	return acme.Account{Location: a.URL, PrivateKey: key}, err
}

// accountEnded reports whether the CA says that an account is deactivated or unknown.
func accountEnded(err error) bool {
	return problemType(err) == acme.ProblemTypeUnauthorized || problemType(err) == acme.ProblemTypeAccountDoesNotExist
}

// readAccount returns fs.ErrNotExist if the database has no complete account. It does so too if the account has the key known, which
// saves a query.
func (m *Manager) readAccount(ctx context.Context, known []byte) (account, error) {
	key, err := m.storage.load(ctx, m.config.accountKeyItem())
	if err != nil {
		return account{}, err
	}
	if bytes.Equal(key.value, known) {
		return account{}, fs.ErrNotExist
	}
	registration, err := m.storage.load(ctx, m.config.accountItem())
	if err != nil {
		return account{}, err
	}
	var stored acme.Account
	mark := m.storage.markOf(key)
	if json.Unmarshal(registration.value, &stored) != nil || !bytes.Equal(mark, m.storage.markOf(registration)) {
		return account{}, fs.ErrNotExist // another node is replacing it
	}
	return account{URL: stored.Location, Key: key.value, Mark: mark}, nil
}

// register creates an account, and gives it to the other nodes.
func (m *Manager) register(ctx context.Context, client *acme.Client) (acme.Account, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return acme.Account{}, err
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return acme.Account{}, err
	}
	created, err := client.NewAccount(ctx, acme.Account{PrivateKey: key, TermsOfServiceAgreed: true})
	if err != nil {
		return created, fmt.Errorf("create an account: %w", err)
	}
	registration, err := json.Marshal(created)
	if err != nil {
		return created, err
	}
	keyPEM := pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der})
	m.remember(account{URL: created.Location, Key: keyPEM, Mark: keyMark(m.config.Keys()[0])})
	// The old key goes first, so that no crash leaves it with the new URL.
	if err := m.storage.remove(ctx, m.config.accountKeyItem()); err != nil {
		return created, err
	}
	if err := m.storage.store(ctx, m.config.accountItem(), registration); err != nil {
		return created, err
	}
	return created, m.storage.store(ctx, m.config.accountKeyItem(), keyPEM)
}

// watchAccount remembers an account that another node has created.
func (m *Manager) watchAccount(ctx context.Context) error {
	a, err := m.readAccount(ctx, m.lastAccountKey)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		m.remember(a)
	}
	return err
}

func (m *Manager) remember(a account) {
	m.lastAccountKey = a.Key
	if slices.ContainsFunc(m.Accounts, func(known account) bool { return bytes.Equal(known.Key, a.Key) }) {
		return
	}
	m.Accounts, m.unsaved = append(m.Accounts[max(0, len(m.Accounts)+1-maxAccounts):], a), true
}

// deactivate ends an account whose key a revoked node may have (RFC 8555 section 7.3.6). Each node does so, so one that fails is not missed.
func (m *Manager) deactivate(ctx context.Context) error {
	keys := m.config.Keys()
	i := slices.IndexFunc(m.Accounts, func(a account) bool { return !marked(a.Mark, keys) })
	if i < 0 || m.Deactivation.holds(m.config.Clock.Now()) {
		return nil
	}
	url := m.Accounts[i].URL
	old, err := m.Accounts[i].parse()
	if err == nil {
		var wait time.Duration
		old.Status = acme.StatusDeactivated
		wait, err = m.config.exchange(ctx, requestTimeout, func(ctx context.Context, client *acme.Client) error {
			_, err := client.UpdateAccount(ctx, old)
			return err
		})
		if err != nil && !refused(err) {
			m.Deactivation, m.unsaved = m.Deactivation.after(m.config.Clock.Now(), longestCleanupPause, wait), true
			return fmt.Errorf("deactivate the previous account %s: %w", url, err)
		}
	}
	m.Accounts, m.Deactivation, m.unsaved = slices.Delete(m.Accounts, i, i+1), pause{}, true
	if err != nil && !accountEnded(err) {
		m.config.Logger.Error("cannot deactivate the previous ACME account; ask the CA to do so", "account", url, "error", err)
	} else {
		m.config.Logger.Info("the previous ACME account is deactivated", "account", url)
	}
	return nil
}
