package member

import "github.com/conclave-voice/conclave/callflow/call"

// HoldsIntercom reports whether a call was made by intercom, and is not known to have reached somebody else since. Nobody may have
// accepted it, so its caller must not pass that microphone on.
func HoldsIntercom(c *call.Call) bool {
	shown := c.Party.Shown
	return c.Target.Forwarding.Intercom && (shown == "" || shown == call.Anonymous || shown == c.Target.Number)
}

// InIntercom reports whether a member is either party of such a call.
func (m *Member) InIntercom() bool {
	c, f := m.call, &m.room.Forward
	return f.Intercom && (HoldsIntercom(c) || c.Outgoing() && f.Contact == m.service.config.Directory.AddressOf(c.Party.User))
}
