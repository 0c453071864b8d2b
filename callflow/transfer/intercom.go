package transfer

import "github.com/conclave-voice/conclave/callflow/call"

var openMicrophone = &Refusal{403, "a colleague who was called by intercom cannot be transferred or parked"}

// holdsIntercom reports whether a call was made by intercom, and is not known to have reached somebody else since. Nobody may have
// accepted it, so its caller must not pass that microphone on.
func holdsIntercom(c *call.Call) bool {
	shown := c.Party.Shown
	return c.Target.Forwarding.Intercom && (shown == "" || shown == call.Anonymous || shown == c.Target.Number)
}
