package relay

import (
	"errors"

	"github.com/pion/stun/v4"

	"github.com/conclave-voice/conclave/internal/contain"
)

// guard runs f, and ends the connection if it panics. pion starts its own goroutines and recovers nothing, so each callback that handles
// a client's data needs it.
func (c *client) guard(f func() error) error {
	err := contain.Do("turn", c.server.config.Logger, f)
	if errors.Is(err, contain.ErrPanic) {
		c.end(err)
	}
	return err
}

// preparse runs pion's STUN parsers on a copy of a frame, so that a frame that makes them panic does so under guard, and never reaches
// pion's server. Their errors are left to that server, which answers them. Media in channels is not STUN, and costs nothing here.
func preparse(frame []byte) {
	if !stun.IsMessage(frame) {
		return
	}
	var m stun.Message
	if stun.Decode(frame, &m) != nil {
		return
	}
	_ = stun.MessageIntegrity(realm).Check(&m) // any key takes the same path
	_ = m.ForEach(stun.AttrXORPeerAddress, func(m *stun.Message) error {
		return new(stun.XORMappedAddress).GetFromAs(m, stun.AttrXORPeerAddress)
	})
}
