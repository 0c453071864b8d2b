package program

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/jambonz/audiostream"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/media/prompt"
)

// streams sends the call's audio to a WebSocket, for the verb listen or in the background. A call has one stream at a time.
type streams struct {
	*core
	client *client
	ivr    *ivr
	active *stream // guarded by core.mu; nil if there is none
}

// stream is one use of the call's mixer.Wire.
type stream struct {
	stop  context.CancelFunc
	over  chan struct{}
	audio *audiostream.Stream // guarded by core.mu; nil while it is being opened, and for voice mail
	host  string              // likewise
}

// takeWire stops the active stream, and reserves the wire until release is called.
func (ss *streams) takeWire(ctx context.Context) (_ context.Context, mine *stream, release func()) {
	ctx, stop := context.WithCancel(ctx)
	mine = &stream{stop: stop, over: make(chan struct{})}
	ss.mu.Lock()
	before := ss.active
	ss.active = mine
	ss.mu.Unlock()
	if before != nil {
		before.stop()
		<-before.over
	}
	return ctx, mine, func() {
		stop()
		ss.mu.Lock()
		mine.host = ""
		ss.mu.Unlock()
		_ = ss.line.Wire(nil) // a call that has ended has none
		ss.change(func(st *State) {
			st.Paused = false
			close(mine.over)
			if ss.active == mine {
				ss.active = nil
			}
		})
	}
}

// open connects the caller's audio to a WebSocket. run streams until ctx is done or the application ends the stream.
func (ss *streams) open(ctx context.Context, want *verb.Listen) (run func() error, err error) {
	address, err := ss.client.mediaURL(want.URL, "ws")
	if err != nil {
		return nil, fmt.Errorf("listen: %w", err)
	}
	ctx, mine, release := ss.takeWire(ctx)
	opening, cancel := ss.withTimeout(ctx, hookTimeout)
	defer cancel()
	me := ss.line.Call()
	audio, err := audiostream.Open(opening, ss.config.DialFor(me.Customer), ss.config.Audio.For(me.Customer), address, want,
		audiostream.About{Call: string(me.Known), Account: string(me.Account), From: me.From, To: me.To, Direction: me.Direction + "bound"})
	if err != nil {
		release()
		return nil, notNow("listen: %s", err)
	}
	ss.mu.Lock()
	mine.audio, mine.host = audio, address.Host
	token := ss.state.Token
	ss.applyPause() // State.Paused is set only if the stream continues after a failover
	ss.mu.Unlock()
	run = func() error {
		defer release()
		ctx, cancel := ss.withTimeout(ctx, want.Longest.Duration())
		defer cancel()
		return ss.config.RunStream(ctx, audio, token)
	}
	if err := ss.line.Wire(audio); err != nil {
		mine.stop()
		return nil, errors.Join(err, run())
	}
	return run, nil
}

// setBackground starts a stream that runs beside the verbs. nil stops it.
func (ss *streams) setBackground(want *verb.Listen) error {
	if want == nil || want.Enable != nil && !*want.Enable {
		_, _, release := ss.takeWire(ss.ctx)
		release()
		ss.change(func(st *State) { st.Stream = nil })
		return nil
	}
	run, err := ss.open(ss.ctx, want)
	if err != nil {
		return err
	}
	ss.change(func(st *State) { st.Stream = want })
	if !ss.background(func() {
		ss.client.reportIfFailed(run())
		ss.change(func(st *State) {
			if st.Stream == want {
				st.Stream = nil
			}
		})
	}) {
		return run() // the call has ended, and so does this
	}
	return nil
}

// command is setBackground for the verbs of a command.
func (ss *streams) command(verbs []verb.Verb) error {
	if len(verbs) == 0 {
		return ss.setBackground(nil)
	}
	want, is := verbs[0].Does.(*verb.Listen)
	if !is {
		return invalid(errors.New("a stream needs the verb listen"))
	}
	return ss.setBackground(want)
}

func (ss *streams) pause(on bool) (err error) {
	ss.change(func(st *State) {
		if ss.active == nil || ss.active.audio == nil {
			err = notNow("the call has no audio stream")
			return
		}
		st.Paused = on
		ss.applyPause()
	})
	return err
}

// applyPause pauses or resumes the active stream, if there is one. The lock is held.
func (ss *streams) applyPause() {
	if ss.active != nil && ss.active.audio != nil {
		ss.active.audio.Pause(ss.state.Paused || ss.confidential.Load())
	}
}

// revocationInterval is how often a stream checks that its token still exists.
const revocationInterval = 2 * time.Second

// RunStream runs a stream until it ends, ctx is done, or the API token with a hash is removed. The hash may be empty.
func (c *Config) RunStream(ctx context.Context, audio *audiostream.Stream, token string) error {
	if token == "" || c.Revoked == nil || fault.Planted(fault.StreamOutlives) {
		return audio.Run(ctx)
	}
	var watcher sync.WaitGroup
	defer watcher.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	watcher.Go(func() {
		defer stop()
		for range pacing.Every(ctx, c.Clock, revocationInterval) {
			if c.Revoked(ctx, token) {
				return
			}
		}
	})
	return audio.Run(ctx)
}

// forward passes a DTMF digit to the active stream, if there is one.
func (ss *streams) forward(digit byte) {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	if ss.active != nil && ss.active.audio != nil {
		ss.active.audio.Press(digit)
	}
}

func (ss *streams) listen(ctx context.Context, v *verb.Listen) ([]verb.Verb, error) {
	if err := ss.line.Answer(); err != nil {
		return nil, err
	}
	if v.Beep {
		_ = ss.line.Play(ctx, ss.line.Prompt(prompt.ToneBeep)) // what comes next finds out if the call has ended
	}
	began := ss.now()
	listening, stop := context.WithCancel(ctx)
	finished := ss.ivr.finishOn(listening, v.FinishOnKey, stop)
	run, err := ss.open(listening, v)
	if err == nil {
		err = run()
	}
	stop()
	ss.client.reportIfFailed(err)
	outcome := object{"dial_call_duration": int(ss.now().Sub(began).Seconds())}
	if key := <-finished; key != "" {
		outcome["digits"] = key
	}
	return ss.client.actionHook(ctx, v.ActionHook, outcome)
}
