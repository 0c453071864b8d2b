package callrecord

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	// stateType is that of the INFO that tells a softphone the callinfo.Recording of its call.
	stateType = "application/conclave-recording+json"
	// infoTimeout bounds that INFO, and pressTimeout the wait for the effect of a command.
	infoTimeout, pressTimeout = 5 * time.Second, 3 * time.Second
	// maxPresses bounds the recordings, and so the rows and files, that one phone can start in a call.
	maxPresses = 100
)

// The errors of Press.
var (
	ErrCannotStart = errors.New("only a conversation of two persons can be recorded")
	ErrCannotStop  = errors.New("this phone has not started the recording")
	ErrNoEffect    = errors.New("the recorder has not responded")
)

// button is the state of a phone's Record button. Only state may be read outside the call's turn.
type button struct {
	state   atomic.Pointer[callinfo.Recording]
	toggled chan struct{} // closed when the recording starts or stops; nil unless a command waits for that

	sent    callinfo.Recording
	sentIn  *signaling.Dialog // nil before the first INFO
	sending bool
}

func (b *button) current() callinfo.Recording {
	if s := b.state.Load(); s != nil {
		return *s
	}
	return callinfo.Recording{}
}

func (p *part) buttonState(m *member.Member) (s callinfo.Recording) {
	if p.userKey == "" || !m.Joined() || !m.Policy().TwoParty {
		return s
	}
	peer, rec := m.Identity.Peer(), m.State().Recording
	s.On = rec.On() || peer.Leg.Record.Running
	s.CanStart = !s.On && peer.Participant != "" && peer.Leg.Recordable() && p.state.RecordPresses < maxPresses && p.mayPress()
	s.CanStop = s.On && p.state.RecordPressed && !p.reported.Mandatory() && !peer.Leg.Record.Mandatory() && rec.On() == rec.Requested()
	return s
}

// check accepts a press that changes nothing, because a phone may repeat it.
func (b *button) check(on bool) error {
	switch s := b.current(); {
	case on && !s.On && !s.CanStart:
		return ErrCannotStart
	case !on && s.On && !s.CanStop:
		return ErrCannotStop
	}
	return nil
}

// press runs on the call's turn.
func (p *part) press(on bool) error {
	if err := p.button.check(on); err != nil || on && p.button.current().On || !on && !p.state.RecordPressed {
		return err
	}
	detail := "stopped by the button"
	if on {
		p.state.RecordPresses++
		detail = "started by the button"
	}
	p.state.RecordPressed = on
	p.call.Step("recording", call.OK, detail)
	p.call.Failover.Save()
	p.update()
	return nil
}

// RecordKey implements signaling.RecordKeyHandler. It must not wait for the call's turn, which may be waiting for the dialog.
func (p *part) RecordKey(on bool) (status int) {
	if p.button.check(on) != nil {
		return 403
	}
	p.call.Do(func() { _ = p.press(on) }) // fails only if the call has changed since the check
	return 200
}

// Press starts or stops a recording as the call's phone would, and waits for the effect. Call it outside the call's turn.
func Press(ctx context.Context, c *call.Call, on bool) error {
	p, found := call.Find[*part](c)
	if !found {
		return ErrCannotStart
	}
	var toggled chan struct{}
	err := c.InTurn(func() error {
		err := p.press(on)
		if b := &p.button; err == nil && b.current().On != on {
			b.toggled = cmp.Or(b.toggled, make(chan struct{}))
			toggled = b.toggled
		}
		return err
	})
	if err != nil || toggled == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, pressTimeout)
	defer cancel()
	select {
	case <-toggled:
		return nil
	case <-ctx.Done():
		return ErrNoEffect
	}
}

// show publishes the state for switchboards, and sends it to a softphone.
func (b *button) show(c *call.Call, s callinfo.Recording) {
	if before := b.current(); s != before {
		b.state.Store(new(s))
		c.Publish()
		if b.toggled != nil && s.On != before.On {
			close(b.toggled)
			b.toggled = nil
		}
	}
	if b.state.Load() != nil && strings.HasPrefix(strings.ToLower(c.Row.Transport), "ws") {
		b.inform(c)
	}
}

// inform sends one INFO at a time, so that they arrive in order. A softphone that misses one reconnects in a new dialog.
func (b *button) inform(c *call.Call) {
	s, dialog := b.current(), c.Leg.Dialog()
	if b.sending || dialog == nil || !c.Answered() || s == b.sent && dialog == b.sentIn {
		return
	}
	b.sent, b.sentIn, b.sending = s, dialog, true
	c.Node.Tasks.Go("call recording", func() {
		ctx, cancel := context.WithTimeout(context.Background(), infoTimeout)
		defer cancel()
		if body, err := json.Marshal(s); err == nil && dialog.AwaitACK(ctx) == nil {
			_ = dialog.Inform(ctx, stateType, body) // other phones on a WebSocket refuse it
		}
		c.Do(func() {
			b.sending = false
			b.inform(c)
		})
	})
}
