package signaling

import (
	"fmt"
	"strconv"
)

// Side identifies one end of a dialog.
type Side uint8

const (
	ByLocal Side = iota + 1 // we did
	ByPeer
)

func (s Side) String() string {
	if s == ByPeer {
		return "peer"
	}
	return "local"
}

// Cause is why a dialog ended.
type Cause string

const (
	CauseBye            Cause = "bye"             // the peer hung up
	CauseCancelled      Cause = "cancelled"       // the caller gave up before the answer
	CauseHangup         Cause = "hangup"          // Dialog.Hangup
	CauseSessionExpired Cause = "session_expired" // nobody refreshed the session (RFC 4028)
	CauseNoACK          Cause = "no_ack"          // our 2xx, or 183, was never acknowledged
	CauseNoAnswer       Cause = "no_answer"       // the ACK lacked the answer to our offer
	CauseGone           Cause = "gone"            // the peer answered 481 or 408, or not at all
	CauseTransport      Cause = "transport"       // nothing can be sent to the peer
	CauseAbandoned      Cause = "abandoned"       // the context of Accept ended before the ACK
	CauseShutdown       Cause = "shutdown"        // the endpoint stopped
)

// End is how a dialog ended.
type End struct {
	By     Side
	Cause  Cause
	Status int    // of the response that told, for CauseGone; else 0
	Reason string // the peer's Reason header field, as it came (RFC 3326)
	// PassedOn is set for a BYE that another node has received.
	PassedOn bool
}

func (e End) String() string {
	s := fmt.Sprintf("%s by %s", e.Cause, e.By)
	if e.Status != 0 {
		s += " (" + strconv.Itoa(e.Status) + ")"
	}
	return s
}

// EndedError says that a dialog is over.
type EndedError struct{ End End }

func (e *EndedError) Error() string { return "the dialog has ended: " + e.End.String() }
