package demo

import (
	"context"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// Last digits of numbers. Whoever has another one answers, presses a key to join, and plays music.
const (
	Busy     = "1"
	NoAnswer = "2"
	Machine  = "3" // an answering machine: it answers, and presses nothing
)

const (
	// ringing is how long it rings, and thinking how long it listens before it presses a key.
	ringing  = time.Second
	thinking = 3 * time.Second
)

// TestCallee answers calls. It is a signaling.Handler.
type TestCallee struct {
	Legs    leg.Config
	Prompts *prompt.Library
}

// ServeInvite does what the called number says.
func (t *TestCallee) ServeInvite(ctx context.Context, in *signaling.Invite) {
	number := in.RequestURI().User
	if strings.HasSuffix(number, Busy) {
		_ = in.Reject(signaling.Rejection{Status: 486})
		return
	}
	_ = in.Ringing()
	wait := ringing
	if strings.HasSuffix(number, NoAnswer) {
		wait = time.Hour
	}
	if !pacing.Sleep(ctx, t.Legs.Clock, wait) {
		return
	}
	c := &call{callee: t, confirms: !strings.HasSuffix(number, Machine), answered: t.Legs.Clock.Now()}
	c.leg = leg.New(&t.Legs, c)
	if !c.answer(ctx, in) {
		c.leg.Close()
		return
	}
	c.leg.Begin(func() {
		c.leg.Attach()
		c.leg.Play(0, t.Prompts.MusicRecording())
	}, c.leg.Close)
}

// call is one that it has answered. It is a leg.Application.
type call struct {
	leg.Idle
	callee   *TestCallee
	leg      *leg.Leg
	confirms bool
	answered time.Time
	over     bool
}

func (c *call) answer(ctx context.Context, in *signaling.Invite) bool {
	if err := c.leg.Open(leg.Peer{Peer: session.Peer{Host: in.Source().Addr(), ConsentTimeout: leg.UnheardTime}}); err != nil {
		_ = in.Reject(signaling.Rejection{Status: 503})
		return false
	}
	description, err := c.leg.Describe(in)
	if err != nil {
		_ = in.Reject(signaling.Rejection{Status: 488})
		return false
	}
	return c.leg.Answer(ctx, in, description) == nil
}

// Tick presses the key once.
func (c *call) Tick() {
	if c.confirms && c.callee.Legs.Clock.Now().Sub(c.answered) >= thinking {
		c.confirms = false
		if err := c.leg.SendKey('1'); err != nil {
			c.Log().Warn("test callee failed to send DTMF", "error", err)
		}
	}
}

// Ended: the other side has hung up.
func (c *call) Ended(signaling.End, time.Time) { c.over = true }

func (c *call) hangUp() {
	c.over = true
	c.leg.Hangup(200, "")
}

func (c *call) Gone(time.Duration, string) { c.hangUp() }
func (c *call) AudioFailed()               { c.hangUp() }
func (c *call) Broken()                    { c.hangUp() }
func (c *call) Over() bool                 { return c.over }
func (c *call) Log() hclog.Logger          { return c.callee.Legs.Logger }
