package certs

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
)

// Statement is a message signed with a node's key. Other nodes can relay it, but not change it.
type Statement struct {
	Text      []byte   `json:"Text"`
	Signature []byte   `json:"Signature"`
	Chain     [][]byte `json:"Chain"` // the node's certificate and any intermediates, in DER
}

// statementPrefix sets what is signed as a statement apart from all else that a node signs with its key.
const statementPrefix = "conclave statement\x00"

// algorithmOf is how a key signs.
func algorithmOf(key crypto.PublicKey) (a x509.SignatureAlgorithm, hash crypto.Hash) {
	switch key.(type) {
	case *ecdsa.PublicKey:
		return x509.ECDSAWithSHA256, crypto.SHA256
	case *rsa.PublicKey:
		return x509.SHA256WithRSA, crypto.SHA256
	case ed25519.PublicKey:
		return x509.PureEd25519, 0
	}
	return x509.UnknownSignatureAlgorithm, 0
}

// State signs a text with the node's key.
func (b *Bundle) State(text []byte) (Statement, error) {
	own := b.now.Load().certificate
	key, ok := own.PrivateKey.(crypto.Signer)
	if !ok {
		return Statement{}, fmt.Errorf("%s cannot sign", keyFile)
	}
	signed := append([]byte(statementPrefix), text...)
	_, hash := algorithmOf(key.Public())
	if hash != 0 {
		sum := sha256.Sum256(signed)
		signed = sum[:]
	}
	signature, err := key.Sign(rand.Reader, signed, hash)
	if err != nil {
		return Statement{}, fmt.Errorf("signing with %s: %w", keyFile, err)
	}
	return Statement{Text: text, Signature: signature, Chain: own.Certificate}, nil
}

// StatedBy verifies a statement and returns its signer, which must belong to the cluster and must not be revoked.
func (b *Bundle) StatedBy(s Statement) (Identity, error) {
	if len(s.Chain) == 0 {
		return Identity{}, errors.New("a statement has no certificate")
	}
	var chain []*x509.Certificate
	for _, der := range s.Chain {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return Identity{}, fmt.Errorf("the certificate of a statement: %w", err)
		}
		chain = append(chain, c)
	}
	if err := b.verify(chain, x509.ExtKeyUsageClientAuth); err != nil {
		return Identity{}, fmt.Errorf("the certificate of a statement: %w", err)
	}
	id, err := identityOf(chain[0])
	if err != nil {
		return Identity{}, err
	}
	algorithm, _ := algorithmOf(chain[0].PublicKey)
	if err := chain[0].CheckSignature(algorithm, append([]byte(statementPrefix), s.Text...), s.Signature); err != nil {
		return Identity{}, fmt.Errorf("a statement of %s: %w", id, err)
	}
	return id, b.AnyNode()(id)
}
