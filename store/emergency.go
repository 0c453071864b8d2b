package store

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/internal/telephone"
)

// Emergency marks an emergency call, or a callback to its caller. Only the admission of a call makes one. Its methods take nil for any
// other call. Its JSON is the format between nodes.
type Emergency struct {
	Callback bool `json:"Callback,omitempty"`
	// Region is the phone's, and Number the digits at which it can be called back. Both may be empty.
	Region telephone.Region `json:"Region,omitempty"`
	Number string           `json:"Number,omitempty"`
	// Location is a PIDF-LO document (RFC 4119), and LocationURI the address of one. Both may be empty.
	Location    string `json:"Location,omitempty"`
	LocationURI string `json:"LocationURI,omitempty"`
	// LocatedByPhone is set if Location is the phone's own document, and not the office's.
	LocatedByPhone bool `json:"LocatedByPhone,omitempty"`
	// CarrierIDs are those of the office's location.
	CarrierIDs CarrierIDs `json:"CarrierIDs,omitzero"`
}

// IsCall reports whether the call goes to an emergency service.
func (e *Emergency) IsCall() bool { return e != nil && !e.Callback }

// IsCallback reports whether the call may be that of an emergency service to its caller.
func (e *Emergency) IsCallback() bool { return e != nil && e.Callback }

// WithoutLocation returns what a call still needs after its INVITE.
func (e *Emergency) WithoutLocation() *Emergency {
	if e == nil {
		return nil
	}
	return &Emergency{Callback: e.Callback, Region: e.Region, Number: e.Number}
}

// EmergencyTimeout is the least ring time and media timeout of an emergency call.
const EmergencyTimeout = time.Hour

// Timeout prolongs a ring time or a media timeout, unless that is off: the service may have a queue, and its caller may not dare to speak.
func (e *Emergency) Timeout(usual time.Duration) time.Duration {
	if e == nil || usual == 0 {
		return usual
	}
	return max(usual, EmergencyTimeout)
}

// Context returns the context for the call's queries.
func (e *Emergency) Context() context.Context {
	if e == nil {
		return context.Background()
	}
	return Urgent(context.Background())
}

// Emergency returns that of the call being forwarded, or nil.
func (f Forwarding) Emergency() *Emergency {
	if f.Caller == nil {
		return nil
	}
	return f.Caller.Emergency
}

type urgentKey struct{}

// Urgent is for the queries that emergency calls depend on. A replica of any age may answer them.
func Urgent(ctx context.Context) context.Context { return context.WithValue(ctx, urgentKey{}, true) }

// IsUrgent reports whether a context comes from Urgent.
func IsUrgent(ctx context.Context) bool { return ctx.Value(urgentKey{}) != nil }
