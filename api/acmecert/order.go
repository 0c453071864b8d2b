package acmecert

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/mholt/acmez/v3"
	"github.com/mholt/acmez/v3/acme"
)

const orderTimeout = 2 * time.Minute

// order gets a certificate. It also returns how long the CA has asked to wait. acmez's ObtainCertificate is not used, because it does not
// reveal the authorizations.
func (m *Manager) order(ctx context.Context) (issued bundle, wait time.Duration, err error) {
	mark := keyMark(m.config.Keys()[0])
	wait, err = m.config.exchange(ctx, orderTimeout+requestTimeout, func(longer context.Context, client *acme.Client) error {
		ctx, cancel := context.WithTimeout(longer, orderTimeout)
		defer cancel()
		owner, order, err := m.placeOrder(ctx, client, mark)
		if err != nil {
			return err
		}
		defer func() { m.withdraw(longer, client, owner, order) }()
		for _, url := range order.Authorizations {
			if err := m.authorize(ctx, client, owner, url); err != nil {
				return err
			}
		}
		text, err := m.finalize(ctx, client, owner, order)
		if err != nil {
			return err
		}
		order.Status = acme.StatusValid
		issued, err = m.config.parse(slices.Concat(mark, text))
		return err
	})
	return issued, wait, err
}

// placeOrder uses the shared account. It creates one if there is none with the cluster's current key, or if the CA has ended it.
func (m *Manager) placeOrder(ctx context.Context, client *acme.Client, mark []byte) (acme.Account, acme.Order, error) {
	order := acme.Order{Identifiers: []acme.Identifier{{Type: "dns", Value: m.config.Name}}}
	stored, err := m.readAccount(ctx, nil)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return acme.Account{}, order, err
	}
	if owner, err := stored.parse(); err == nil && bytes.Equal(stored.Mark, mark) {
		placed, err := m.placeReplacement(ctx, client, owner, order)
		if !accountEnded(err) {
			return owner, placed, err
		}
		// The same error can mean that the CA's policy forbids the order.
		if _, lookupErr := client.GetAccount(ctx, owner); !accountEnded(lookupErr) {
			return owner, placed, err
		}
	}
	owner, err := m.register(ctx, client)
	if err == nil {
		order, err = client.NewOrder(ctx, owner, order)
	}
	return owner, order, err
}

// placeReplacement names the current certificate in the order (RFC 9773 section 5), which exempts it from rate limits. A CA refuses that
// if another account has ordered that certificate, or if an earlier order has named it.
func (m *Manager) placeReplacement(ctx context.Context, client *acme.Client, owner acme.Account, order acme.Order) (acme.Order, error) {
	directory, err := client.GetDirectory(ctx)
	if err != nil {
		return order, err
	}
	if directory.RenewalInfo != "" && m.current.pair != nil {
		replacement := order
		if replacement.Replaces, err = acme.ARIUniqueIdentifier(m.current.pair.Leaf); err != nil {
			return order, err
		}
		if placed, err := client.NewOrder(ctx, owner, replacement); !refused(err) {
			return placed, err
		}
	}
	return client.NewOrder(ctx, owner, order)
}

// finalize returns a new key and its certificates in PEM. That is an RSA key, because many desk phones know no others.
func (m *Manager) finalize(ctx context.Context, client *acme.Client, owner acme.Account, order acme.Order) ([]byte, error) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return nil, err
	}
	request, err := acmez.NewCSR(key, []string{m.config.Name})
	if err != nil {
		return nil, err
	}
	if order, err = client.FinalizeOrder(ctx, owner, order, request.Raw); err != nil {
		return nil, fmt.Errorf("finalize the order: %w", err)
	}
	chains, err := client.GetCertificateChain(ctx, owner, order.Certificate)
	if err != nil {
		return nil, fmt.Errorf("download the certificate: %w", err)
	}
	return append(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}), chains[0].ChainPEM...), nil
}
