package focus

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// earlyKeyTimeout bounds the RPC for one key. The caller's turn waits for it, which keeps the keys in order.
const earlyKeyTimeout = time.Second

// EarlyKey is a DTMF digit for a callee that has not answered. Its JSON is the format between nodes.
type EarlyKey struct {
	Call  store.CallID `json:"Call"`
	Digit byte         `json:"Digit"`
}

// PressEarly passes the key of a caller whom this node mixes on to the callee whose early media it hears, if there is one. Some
// hotlines answer only after a choice in their menu.
func (s *Service) PressEarly(caller *conference.Caller, digit byte) {
	node, id, found := caller.EarlyCallee()
	switch key := (EarlyKey{id, digit}); {
	case !found:
	case node == s.node.Place:
		s.EarlyKey(key)
	default:
		ctx, cancel := context.WithTimeout(context.Background(), earlyKeyTimeout)
		defer cancel()
		if err := s.config.Peers.EarlyKey(ctx, node, key); err != nil {
			s.node.Logger.Debug("sending a key to a ringing call failed", "call", id, "node", node.Node, "error", err)
		}
	}
}

// EarlyKey sends a key to a call of this node, if that still rings.
func (s *Service) EarlyKey(key EarlyKey) {
	if c := s.node.Calls.Get(key.Call); c != nil {
		c.Leg.Early().Press(key.Digit)
	}
}
