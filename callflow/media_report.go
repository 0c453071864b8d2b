package callflow

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// MediaReport is what a node tells of the RTP of a caller that it mixes.
type MediaReport struct {
	Quality
	// Source is whose packets are taken; the zero value until one has come since the
	// caller's address was last negotiated.
	Source netip.AddrPort `json:",omitzero"`
	// Silence is how long none has come that should have.
	Silence time.Duration
	// Unheard is how much was sent to the caller since the last packet that arrived there, if it
	// tells.
	Unheard time.Duration `json:",omitzero"`
	// Untold is for how long what the conference decides has not reached the node that mixes the caller.
	Untold time.Duration `json:",omitempty"`
}

// lastReport is what the focus has told of a call of ours.
type lastReport struct {
	mu      sync.Mutex
	report  MediaReport
	earlier Direction // of the voice, before the focus began to rate it anew, as after a mute
	missing int       // how often in a row the focus did not know the call
}

func (h *lastReport) get() MediaReport {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.report
}

func (h *lastReport) note(r MediaReport) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if r.Inbound.Rated < h.report.Inbound.Rated {
		h.earlier = h.earlier.then(h.report.Inbound)
	}
	h.report, h.missing = r, 0
}

// voice is how well the voice of a caller whom this node mixes has come to the focus.
func (h *lastReport) voice() Direction {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.earlier.then(h.report.Inbound)
}

// missed notes that the focus does not know the call, and returns how often in a row.
func (h *lastReport) missed() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.missing++
	return h.missing
}

// askReport asks the focus for its last report, before the call ends.
func (l *focusLeg) askReport() {
	ctx, cancel := context.WithTimeout(context.Background(), pollTime)
	defer cancel()
	reports, err := l.call.engine.config.Foci.Media(ctx, l.node, []store.ParticipantID{l.participant})
	if err != nil {
		l.call.log().Debug("the focus did not tell of the media", "node", l.node.Node, "error", err)
		return
	}
	if r, known := reports[l.participant]; known {
		l.last.note(r)
	}
}
