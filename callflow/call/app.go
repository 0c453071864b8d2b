package call

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Part is one concern of a call. Embed [NopPart] for the methods that are not needed.
type Part interface {
	// Handle processes an event, and reports whether it has consumed it.
	Handle(Event) (consumed bool)
	// Due returns when the part needs the next Tick. With the zero time it gets one about every second.
	Due() time.Time
	// Ready returns pending work from a source of the part's own, or nil. That source must wake the leg.
	Ready() func()
	// Save returns the part's state for a checkpoint, or nil. It must encode as a JSON object whose field names no other
	// part uses.
	Save() any
	// Describe adds to the view that the API and the event stream have of the call.
	Describe(*callinfo.Call)
}

// App is the part that decides what the caller hears and where the call goes.
type App interface {
	Part
	// Start runs once the caller can hear. After a failover it runs again, unless a part consumes [Resumed].
	Start()
}

// Compactor is a Part that can save less when a checkpoint exceeds its 8 KiB.
type Compactor interface{ SaveCompact() any }

// NopPart is a Part that does nothing.
type NopPart struct{}

func (NopPart) Handle(Event) bool       { return false }
func (NopPart) Due() time.Time          { return time.Time{} }
func (NopPart) Ready() func()           { return nil }
func (NopPart) Save() any               { return nil }
func (NopPart) Describe(*callinfo.Call) {}

// Factory creates the App of each inbound call to its access numbers.
type Factory interface {
	// Accept decides about an admitted call that has not been answered yet.
	Accept(ctx context.Context, c *Call) (Acceptance, *Rejection)
	// Restore recreates the App of a call that fails over to this node.
	Restore(c *Call, cp *Checkpoint) (App, error)
}

// Acceptance is a Factory's decision to take a call.
type Acceptance struct {
	App App
	// EarlyMedia leaves the call unanswered until [Call.Answer], as does an access number with early media. Such a call
	// costs nothing and cannot fail over. If its INVITE has no offer, it hears nothing until then; see Audio.Heard.
	EarlyMedia bool
	// Focus marks our Contact as a conference focus (RFC 4579).
	Focus bool
	// Confirm is for a step that cannot be undone, such as taking another call over. It runs when the media is agreed, just before the
	// first response, and may Switch the application. It may be nil.
	Confirm func(context.Context) (Connected, *Rejection)
}

// Rejection is a final response to an INVITE, with the trace step that explains it.
type Rejection struct {
	Status       int
	Cause        store.ReleaseCause // empty means store.CauseRefused
	Step, Detail string
	RetryAfter   time.Duration
	Headers      []signaling.Header
	// Challenge is set if the caller is expected to repeat the INVITE with credentials.
	Challenge bool
}

// WithWarning adds a sentence that a phone may show to its user.
func (r *Rejection) WithWarning(sentence string) *Rejection {
	r.Headers = append(r.Headers, signaling.Warning(signaling.WarnOther, sentence))
	return r
}

// RetryAfter is when a caller may try again after a temporary refusal.
const RetryAfter = 10 * time.Second
