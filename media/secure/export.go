package secure

import (
	"encoding/json"
	"fmt"

	"github.com/pion/srtp/v3"
)

// Many phones keep their initial keys, whatever a re-INVITE says, so failover needs those keys. The new node sends under its own SSRC,
// which gives it a separate key stream.

// exportedKeys is the state that failover needs.
type exportedKeys struct {
	Seed []byte   `json:"Seed"`
	DTLS *masters `json:"DTLS,omitempty"`
}

// masters are the master keys from a handshake, each with its salt.
type masters struct {
	Profile srtp.ProtectionProfile `json:"Profile"`
	Ours    []byte                 `json:"Ours"`
	Theirs  []byte                 `json:"Theirs"`
}

func (m *masters) open() (a handshakeResult) {
	if a.in, a.err = newOpener(m.Profile, m.Theirs, nil); a.err == nil {
		a.out, a.err = newSealer(m.Profile, m.Ours)
	}
	a.masters = m
	if a.err != nil {
		return handshakeResult{err: a.err}
	}
	return a
}

// ExportKeys returns the call's secrets, which suffice to decrypt it.
func (c *Channel) ExportKeys() []byte {
	text, _ := json.Marshal(exportedKeys{c.seed[:], c.masters}) // cannot fail
	return text
}

// ImportKeys restores another node's ExportKeys. Call it before anything else. DTLS keys stay valid until the peer makes a new handshake.
func (c *Channel) ImportKeys(text []byte) error {
	var h exportedKeys
	if err := json.Unmarshal(text, &h); err != nil || len(h.Seed) != len(c.seed) {
		return fmt.Errorf("the SRTP state from another node cannot be read (%d octets)", len(text))
	}
	copy(c.seed[:], h.Seed)
	if h.DTLS == nil {
		return nil
	}
	keys := h.DTLS.open()
	c.in, c.out, c.masters = keys.in, keys.out, keys.masters
	return keys.err
}
