package store

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"math"
)

// Root is the first leg of a call. Every leg that the call causes inherits it, through forks, forwardings, hairpins and transfers.
type Root struct {
	Call CallID `json:"Call"`
	// SIPCallID is that leg's, by which a capture server joins the legs. It may be empty, and is not stored.
	SIPCallID string `json:"SIPCallID,omitempty"`
}

// maxRootCallID keeps a peer's oversized Call-ID out of the checkpoints of other legs.
const maxRootCallID = 200

// OrFirst returns the root of a leg that has inherited r. If r is zero, the leg with these ids is the first.
func (r Root) OrFirst(id CallID, sipCallID string) Root {
	r.Call = cmp.Or(r.Call, id)
	if r.SIPCallID == "" && len(sipCallID) <= maxRootCallID {
		r.SIPCallID = sipCallID
	}
	return r
}

// RootID returns the id that the leg shares with the other legs of its call.
func (c Call) RootID() CallID { return cmp.Or(c.Root.Call, c.ID) }

// KeyStep is a step whose detail is a further key by which its leg is found. Its outcome is the kind of key. Few legs have any.
const KeyStep = "search-key"

const (
	// KeyRoot is the root id of another call that the leg was connected to, as by an attended transfer or a pickup.
	KeyRoot = "root"
	// KeyDialog is the DialogKey of a dialog besides that in the leg's record, such as with a carrier that has refused the call.
	KeyDialog = "dialog"
)

// DialogKey returns a hash, because a Call-ID has any length and may reveal its sender.
func DialogKey(sipCallID string) string {
	sum := sha256.Sum256([]byte(sipCallID))
	return hex.EncodeToString(sum[:16])
}

// CalleeStep is in the trace of a caller whose callee was not rung. Its detail is that user's name, and its outcome is the reason.
const CalleeStep = "callee"

const (
	CalleeOffline     = "offline"
	CalleeUndisturbed = "do-not-disturb"
	CalleeForwards    = "forwards"
)

// IsTimed reports whether a step is numbered by its time.
func (s CallStep) IsTimed() bool { return s.Seq > math.MaxInt32 }

// MaxLegs bounds the legs that are read of one call. A queue that rings its agents for an hour makes more.
const MaxLegs = 200

// TracedLeg is a leg with its trace.
type TracedLeg struct {
	Call
	Steps []CallStep
}
