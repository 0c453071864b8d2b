package acmecert

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/mholt/acmez/v3"
	"github.com/mholt/acmez/v3/acme"
)

// authorize proves to the CA that the nodes have the name, by a challenge that any of them can answer.
func (m *Manager) authorize(ctx context.Context, client *acme.Client, owner acme.Account, url string) error {
	authorization, err := client.GetAuthorization(ctx, owner, url)
	if err != nil {
		return err
	}
	if authorization.Status == acme.StatusPending {
		i := slices.IndexFunc(authorization.Challenges, func(c acme.Challenge) bool { return c.Type == acme.ChallengeTypeTLSALPN01 })
		if i < 0 {
			return errors.New("the CA does not offer the challenge " + acme.ChallengeTypeTLSALPN01)
		}
		text, err := json.Marshal(authorization.Challenges[i])
		if err != nil {
			return err
		}
		if err := m.storage.store(ctx, m.config.challengeItem(), text); err != nil {
			return err
		}
		if _, err := client.InitiateChallenge(ctx, owner, authorization.Challenges[i]); err != nil {
			return err
		}
	}
	_, err = client.PollAuthorization(ctx, owner, authorization)
	return err
}

// withdraw ends an order's challenge and authorizations (RFC 8555 section 7.5.2). A CA reuses an authorization for weeks, so whoever had the
// account's key could otherwise get and revoke certificates without a challenge.
func (m *Manager) withdraw(ctx context.Context, client *acme.Client, owner acme.Account, order acme.Order) {
	var failure error
	for _, url := range order.Authorizations {
		// The CA may refuse this for an authorization that has failed, which is useless anyway.
		if _, err := client.DeactivateAuthorization(ctx, owner, url); err != nil && (order.Status == acme.StatusValid || !refused(err)) {
			failure = errors.Join(failure, err)
		}
	}
	if failure = errors.Join(failure, m.storage.remove(ctx, m.config.challengeItem())); failure != nil {
		m.config.Logger.Warn("cannot end the order's authorization; it lasts until it expires, or until a key rotation", "error", failure)
	}
}

// AnswerChallenge is for tls.Config.GetConfigForClient. It returns nil for all handshakes but the CA's (RFC 8737 section 3).
// Anybody can send those, so they share one query at a time.
func (m *Manager) AnswerChallenge(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	if hello.ServerName != m.config.Name || !slices.Equal(hello.SupportedProtos, []string{acmez.ACMETLS1Protocol}) {
		return nil, nil
	}
	proof, err, _ := m.lookups.Do("", func() (any, error) { return m.proof(context.WithoutCancel(hello.Context())) })
	if err != nil {
		return nil, fmt.Errorf("answer the CA's challenge: %w", err)
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: []string{acmez.ACMETLS1Protocol},
		Certificates: []tls.Certificate{*proof.(*tls.Certificate)}}, nil
}

func (m *Manager) proof(ctx context.Context) (*tls.Certificate, error) {
	stored, err := m.storage.load(ctx, m.config.challengeItem())
	if err != nil {
		return nil, err
	}
	if m.storage.markOf(stored) == nil {
		return nil, errors.New("it is encrypted with a retired key, which a revoked node may have")
	}
	var challenge acme.Challenge
	if err := json.Unmarshal(stored.value, &challenge); err != nil {
		return nil, err
	}
	return acmez.TLSALPN01ChallengeCert(challenge)
}
