package secure

import (
	"encoding/json"
	"fmt"

	"github.com/pion/srtp/v3"
)

// Many telephones keep the keys that they began with, whatever a re-INVITE says. So a node that takes a call over needs them. It
// sends under an SSRC of its own, which gives it a key stream of its own.

// heritage is what that node needs.
type heritage struct {
	Seed []byte   `json:"Seed"`
	DTLS *masters `json:"DTLS,omitempty"`
}

// masters are the keys that a handshake has led to, each with its salt.
type masters struct {
	Profile srtp.ProtectionProfile `json:"Profile"`
	Ours    []byte                 `json:"Ours"`
	Theirs  []byte                 `json:"Theirs"`
}

func (m *masters) open() (a agreed) {
	if a.in, a.err = newOpener(m.Profile, m.Theirs, nil); a.err == nil {
		a.out, a.err = newSealer(m.Profile, m.Ours)
	}
	if a.masters = m; a.err != nil {
		return agreed{err: a.err}
	}
	return a
}

// Heritage are the secrets of the call. Who has them can listen to it.
func (c *Channel) Heritage() []byte {
	text, _ := json.Marshal(heritage{c.seed[:], c.masters}) // nothing in it can fail
	return text
}

// Inherit goes on with those of another node. Call it before anything else. Keys of DTLS hold until the peer shakes hands anew, if it does.
func (c *Channel) Inherit(text []byte) error {
	var h heritage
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
