package call

import (
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/store"
)

// Root returns the root for the legs that this one causes.
func (c *Call) Root() store.Root { return c.Row.Root.OrFirst(c.Row.ID, c.Row.SIPCallID) }

// Inherit makes this a leg of the call with a root. It must come before the first Flush.
func (c *Call) Inherit(root store.Root) {
	c.Row.Root = root
	c.trace.messages.Correlate(root.SIPCallID)
}

// ConnectTo records that the leg talks to a party of the call with a root, if that is another call. Both are then shown as one.
func (c *Call) ConnectTo(root store.Root) {
	if id := root.Call; id != "" && id != c.Row.RootID() && id != c.trace.connected {
		c.trace.connected = id
		c.note(store.KeyStep, store.KeyRoot, string(id))
	}
}

// ContinueInDialog adds a dialog to the trace that takes the place of the leg's own.
func (c *Call) ContinueInDialog(sipCallID string) {
	c.FollowDialog(sipCallID, c.remotePeer())
	c.note(store.KeyStep, store.KeyDialog, store.DialogKey(sipCallID))
}

// recordDialog puts the Call-ID of an outbound attempt into the record. That of the previous attempt stays searchable.
func (c *Call) recordDialog(sipCallID string) {
	if earlier := c.Row.SIPCallID; earlier != "" && earlier != sipCallID {
		c.note(store.KeyStep, store.KeyDialog, store.DialogKey(earlier))
	}
	c.Row.SIPCallID = sipCallID
}

func (c *Call) remotePeer() ladder.Peer {
	if c.Outgoing() {
		return ladder.Peer{Kind: ladder.Phone}
	}
	return ladder.Peer{Kind: ladder.Caller}
}
