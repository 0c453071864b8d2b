package load

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/testenv/load/codecs"
	"github.com/conclave-voice/conclave/testenv/load/judge"
)

// Options describe the load.
type Options struct {
	SIP      netip.AddrPort // of the node, UDP
	Local    netip.Addr     // ours, on loopback
	SRTP     bool           // all callers demand it
	OnePort  bool           // all callers send from one address and port, as some gateways do
	Number   string         // to dial
	Codes    []string       // an access code for each room, without the pound key
	Callers  int
	RoomSize int
	Speakers int            // of each room, the first; 0: all
	Others   Line           // the audio of the other callers
	Codecs   []codecs.Codec // by turns; none: PCMU
	Chosen   int            // speakers that the node mixes in rooms of more than twice as many; 0: all
	Listen   int            // how many callers are listened to
	Dir      string         // for their audio; "": the temporary directory
	Keep     string         // a directory for the worst listeners' audio; "": discard it
	Rate     float64        // calls begun in a second
	// Fill is for how long callers dial, also again after a 503, which is no failure then; 0: each dials once.
	Fill time.Duration
	Bad  float64 // share of bad packets from which Run reduces the callers of a full node
	// Settle is the time from the answer until the digits and announcements are over, and a caller surely hears and is heard.
	Settle time.Duration
	Hold   time.Duration // measured, once all are in: Run
	Stay   time.Duration // how long callers stay on average: Churn
	Limits judge.Limits  // of what is heard: Run
	// Joined returns the node's number of participants. If it is nil, all callers who receive audio count.
	Joined func(ctx context.Context) (int, error)
	Begun  func() // called when a measurement of Run begins; may be nil
	Done   func() // called when it ends; may be nil
}

// Chosen is how many speakers "conclave dev" mixes in large rooms.
const Chosen = 4

// Line is the audio that a non-speaking caller sends.
type Line string

const (
	Silence Line = "silence" // a muted phone: frames of digital silence
	Noise   Line = "noise"   // an open line: noise at -50 dBFS
)

// check validates the options, and fills in defaults.
func (o Options) check() (Options, error) {
	if o.Callers < 1 || o.RoomSize < 1 || o.Rate <= 0 {
		return o, fmt.Errorf("%d callers in rooms of %d, %g calls a second: each must be 1 or more", o.Callers, o.RoomSize, o.Rate)
	}
	if need := o.rooms(); len(o.Codes) < need {
		return o, fmt.Errorf("%d callers in rooms of %d need %d access codes, not %d", o.Callers, o.RoomSize, need, len(o.Codes))
	}
	if o.Others == "" {
		o.Others = Silence
	}
	if o.Others != Silence && o.Others != Noise {
		return o, fmt.Errorf("non-speakers send %q: write %q or %q", o.Others, Silence, Noise)
	}
	if o.Speakers <= 0 {
		o.Speakers = o.RoomSize
	}
	if o.RoomSize <= 2*o.Chosen {
		o.Chosen = 0
	}
	if len(o.Codecs) == 0 {
		pcmu, err := codecs.Find("PCMU")
		if err != nil {
			return o, err
		}
		o.Codecs = []codecs.Codec{pcmu}
	}
	return o, nil
}

func (o Options) rooms() int { return (o.Callers + o.RoomSize - 1) / o.RoomSize }

// Report has a run's measurements.
type Report struct {
	Calls  Calls
	Window Window
	Heard  judge.Verdict
	Filled Filled
}

// Run puts the callers on the node, holds them, and hangs up.
func Run(ctx context.Context, o Options) (Report, error) {
	c, err := Open(ctx, o)
	if err != nil {
		return Report{}, err
	}
	defer c.Close()
	window, err := hold(ctx, c)
	var filled Filled
	if err == nil && o.Fill > 0 {
		window, filled, err = c.thin(ctx, window)
	}
	if err = errors.Join(err, c.Leave(ctx)); err != nil {
		return Report{Calls: c.Calls()}, err
	}
	heard, err := c.Judge(ctx, c.options.Limits)
	return Report{c.Calls(), window, heard, filled}, errors.Join(err, c.Close())
}

// hold waits until all are in, and measures.
func hold(ctx context.Context, c *Crowd) (Window, error) {
	if err := c.Enter(ctx); err != nil {
		return Window{}, err
	}
	return c.audio.measure(ctx)
}

// measure measures for the time of Options.Hold.
func (a *audio) measure(ctx context.Context) (Window, error) {
	a.cut() // what came before does not count
	if a.options.Begun != nil {
		a.options.Begun()
	}
	err := Sleep(ctx, a.options.Hold)
	window := a.cut()
	if a.options.Done != nil {
		a.options.Done()
	}
	return window, err
}

// Sleep waits for d, or returns the error of ctx.
func Sleep(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
