package program

import (
	"context"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// Capture is the dtmfCapture of a dial for its callee, which may be at another node.
type Capture struct {
	Room      store.RoomID `json:"Room"` // of the dial
	Sequences []string     `json:"Sequences"`
	Hook      verb.Hook    `json:"Hook"`
}

// maxSequences keeps a callee's checkpoint small.
const maxSequences = 32

// calleeCapture returns nil if a dial does not want its callee's digits.
func calleeCapture(v *verb.Dial, room conference.Spec, callee callinfo.Call) *Capture {
	wanted := v.Capture.Callee
	if v.Capture.Listed && speaksJambonz(callee) {
		wanted = v.Capture.Caller
	}
	wanted = slices.DeleteFunc(slices.Clone(wanted), func(keys string) bool { return len(keys) > maxKeys })
	if len(wanted) == 0 || v.DTMFHook.URL == "" {
		return nil
	}
	return &Capture{Room: room.ID, Sequences: wanted[:min(len(wanted), maxSequences)], Hook: v.DTMFHook}
}

// CaptureDigit reports a sequence that a callee has completed, by way of its parent call. It does not block. Calls must not be
// concurrent.
func (s *Session) CaptureDigit(c *Capture, digit byte) {
	me := s.line.Call()
	if me.Room != c.Room {
		return
	}
	if sequence, found := s.captured.press(digit, c.Sequences); found {
		data := Facts(me)
		data["dtmf"] = sequence
		s.client.notifier.add(func(ctx context.Context) {
			if _, err := (parentPeer{s.client, me.Parent}).send(ctx, message{verbHook, c.Hook, data}); err != nil {
				s.config.Logger.Debug("reporting a callee's DTMF failed", "call", me.ID, "error", err)
			}
		})
	}
}

// recentDigits are those since the last wanted sequence.
type recentDigits string

// press adds a digit, and returns the wanted sequence that it completes.
func (r *recentDigits) press(digit byte, wanted []string) (sequence string, found bool) {
	*r = (*r)[max(0, len(*r)-maxKeys):] + recentDigits(rune(digit))
	i := slices.IndexFunc(wanted, func(keys string) bool { return strings.HasSuffix(string(*r), keys) })
	if i < 0 {
		return "", false
	}
	*r = ""
	return wanted[i], true
}
