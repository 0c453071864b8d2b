package secure

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha512"
	"fmt"
	"sync"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// Channel is the encryption of one call. One goroutine uses it at a time. Make it with New, and close it.
type Channel struct {
	in  *opener // nil: there are no keys yet
	out *sealer

	seed    [32]byte
	sealers map[string]*sealer // by SDES suite: a reused key must not restart its counter
	profile offeranswer.Profile
	peer    offeranswer.Keys
	ice     ice

	masters   *masters   // of in and out, with DTLS
	handshake *handshake // nil unless in progress
	failure   error
	shakes    sync.WaitGroup
}

var _ offeranswer.Secrets = (*Channel)(nil)

// New returns a channel with fresh secrets.
func New() *Channel {
	c := &Channel{}
	rand.Read(c.seed[:])
	return c
}

// Master returns our key and salt for an SDES suite.
func (c *Channel) Master(suite string) []byte {
	s, _ := offeranswer.SuiteNamed(suite)
	mac := hmac.New(sha512.New, c.seed[:])
	mac.Write([]byte(s.Name))
	return mac.Sum(nil)[:s.Key+s.Salt]
}

// Apply applies a negotiation. Unchanged keys keep their state. A failed handshake is repeated: it may have timed out while the call was
// ringing.
func (c *Channel) Apply(p offeranswer.Profile, peer offeranswer.Keys) error {
	if p.ICE {
		c.ice.theirs = peer.ICE
	}
	switch same := p.Keying == c.profile.Keying; {
	case p.Keying == offeranswer.SDES && !(same && p.Suite == c.profile.Suite && peer.Master == c.peer.Master && peer.MKI == c.peer.MKI):
		if err := c.applySDES(p.Suite, peer); err != nil {
			return fmt.Errorf("install the keys for %s: %w", p.Suite, err)
		}
		c.endHandshake()
	case p.Keying == offeranswer.DTLS && !(same && p.Client == c.profile.Client && peer.Fingerprint == c.peer.Fingerprint && c.failure == nil):
		c.endHandshake()
		if c.profile.Keying != offeranswer.Plain { // otherwise it has no keys, or imported ones
			c.in, c.out, c.masters, c.failure = nil, nil, nil, nil
		}
		c.beginHandshake(p, peer.Fingerprint)
	}
	c.profile, c.peer = p, peer
	c.in.negotiated()
	return nil
}

// applySDES installs the keys from the SDP.
func (c *Channel) applySDES(suite string, peer offeranswer.Keys) error {
	in, err := newOpener(profiles[suite], []byte(peer.Master), []byte(peer.MKI))
	if err != nil {
		return err
	}
	if c.sealers[suite] == nil {
		out, err := newSealer(profiles[suite], c.Master(suite))
		if err != nil {
			return err
		}
		if c.sealers == nil {
			c.sealers = map[string]*sealer{}
		}
		c.sealers[suite] = out
	}
	c.in, c.out, c.masters, c.failure = in, c.sealers[suite], nil, nil
	return nil
}

// Ready reports whether the channel has keys.
func (c *Channel) Ready() bool { return c.out != nil }

// Failure returns an error if the key exchange has failed.
func (c *Channel) Failure() error { return c.failure }

// Close ends a handshake, and waits for it.
func (c *Channel) Close() {
	c.endHandshake()
	c.shakes.Wait()
}
