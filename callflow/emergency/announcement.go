package emergency

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Unavailable is the name of the Announcement.
const Unavailable store.Application = "no-emergency"

// The responses to an emergency call tell the phone's screen what the announcement tells the ear, and earlier. The softphone reads both
// headers.
var (
	markHeader     = signaling.Header{Name: "Conclave-Emergency", Value: "yes"}
	failureWarning = signaling.Warning(signaling.WarnOther, "This emergency call cannot be connected. Use another phone.")

	callingNotes = signaling.Notes{Progress: []signaling.Header{markHeader}, Refusal: []signaling.Header{failureWarning}}
	failingNotes = signaling.Notes{Progress: []signaling.Header{markHeader, failureWarning}, Refusal: []signaling.Header{failureWarning}}
)

// Announcement is the call.Factory for emergency calls that cannot be made. It speaks as early media, and ends with 403, so that a PBX
// still tries its next line.
type Announcement struct{}

func (Announcement) Accept(_ context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	return call.Acceptance{App: announcer{call: c}, EarlyMedia: true}, nil
}

func (Announcement) Restore(c *call.Call, _ *call.Checkpoint) (call.App, error) {
	return announcer{call: c}, nil
}

type announcer struct {
	call.NopPart
	call *call.Call
}

func (a announcer) Start()                  { a.call.Release(store.CauseRefused, prompt.UseAnotherPhone) }
func (announcer) Describe(v *callinfo.Call) { v.Emergency = true }
