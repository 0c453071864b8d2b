package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/audiostream"
	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
)

// stream is the use of the call's wire. A call has one.
type stream struct {
	stop  context.CancelFunc
	over  chan struct{}
	audio *audiostream.Stream // nil: it is being opened, or a message is taken; the session's lock guards it
}

// takeWire ends the stream that runs, and gives the wire to the next user, who calls release.
func (s *Session) takeWire(ctx context.Context) (_ context.Context, mine *stream, release func()) {
	ctx, stop := context.WithCancel(ctx)
	mine = &stream{stop: stop, over: make(chan struct{})}
	s.mu.Lock()
	before := s.stream
	s.stream = mine
	s.mu.Unlock()
	if before != nil {
		before.stop()
		<-before.over
	}
	return ctx, mine, func() {
		stop()
		_ = s.line.Wire(nil) // a call that has ended has none
		s.mu.Lock()
		defer s.mu.Unlock()
		if close(mine.over); s.stream == mine {
			s.stream = nil
		}
	}
}

// openStream connects the caller with a program. run carries the audio until ctx is done, or the program has ended it.
func (s *Session) openStream(ctx context.Context, want *verb.Listen) (run func() error, err error) {
	address, err := s.besideProgram(want.URL, "ws")
	if err != nil {
		return nil, fmt.Errorf("listen: %w", err)
	}
	ctx, mine, release := s.takeWire(ctx)
	opening, cancel := s.within(ctx, hookTime)
	defer cancel()
	me := s.line.Call()
	audio, err := audiostream.Open(opening, s.config.DialFor(me.Customer), s.config.Audio.For(me.Customer), address, want,
		audiostream.About{Call: string(me.Known), Account: string(me.Account), From: me.From, To: me.To, Direction: me.Direction + "bound"})
	if err != nil {
		release()
		return nil, notNow("listen: %s", err)
	}
	s.mu.Lock()
	mine.audio = audio
	s.mu.Unlock()
	run = func() error {
		defer release()
		ctx, cancel := s.within(ctx, want.Longest.Duration())
		defer cancel()
		return audio.Run(ctx)
	}
	if err := s.line.Wire(audio); err != nil {
		mine.stop()
		return nil, errors.Join(err, run())
	}
	return run, nil
}

// streamBeside has audio go to a program while other verbs run; nil ends that.
func (s *Session) streamBeside(want *verb.Listen) error {
	if want == nil || want.Enable != nil && !*want.Enable {
		_, _, release := s.takeWire(s.ctx)
		release()
		s.change(func(st *State) { st.Stream = nil })
		return nil
	}
	run, err := s.openStream(s.ctx, want)
	if err != nil {
		return err
	}
	s.change(func(st *State) { st.Stream = want })
	if !s.beside(func() {
		s.slipped(run())
		s.change(func(st *State) {
			if st.Stream == want {
				st.Stream = nil
			}
		})
	}) {
		return run() // the call has ended, and so does this
	}
	return nil
}

// streamBy is streamBeside for a command.
func (s *Session) streamBy(verbs []verb.Verb) error {
	if len(verbs) == 0 {
		return s.streamBeside(nil)
	}
	want, is := verbs[0].Does.(*verb.Listen)
	if !is {
		return invalid(errors.New("a stream is a listen"))
	}
	return s.streamBeside(want)
}

func (s *Session) pauseStream(on bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stream == nil || s.stream.audio == nil {
		return notNow("no audio goes to a program")
	}
	s.stream.audio.Pause(on)
	return nil
}

func (s *Session) listen(ctx context.Context, v *verb.Listen) ([]verb.Verb, error) {
	if err := s.line.Answer(); err != nil {
		return nil, err
	}
	if v.Beep {
		_ = s.line.Play(ctx, s.line.Prompt(prompt.ToneBeep)) // what comes next finds out if the call has ended
	}
	began := s.now()
	listening, stop := context.WithCancel(ctx)
	finished := s.finishOn(listening, v.FinishOnKey, stop)
	run, err := s.openStream(listening, v)
	if err == nil {
		err = run()
	}
	stop()
	s.slipped(err)
	outcome := object{"dial_call_duration": int(s.now().Sub(began).Seconds())}
	if key := <-finished; key != "" {
		outcome["digits"] = key
	}
	return s.conclude(ctx, v.ActionHook, outcome)
}

// finishOn calls stop when the caller presses one of some keys, and tells which. When ctx is done before, it tells none.
func (s *Session) finishOn(ctx context.Context, keys string, stop func()) <-chan string {
	pressed, since := make(chan string, 1), s.now()
	go func() {
		defer close(pressed)
		for {
			select {
			case k := <-s.keys:
				if !k.at.Before(since) && strings.Contains(keys, string(k.digit)) {
					pressed <- string(k.digit)
					stop()
					return
				}
			case <-ctx.Done():
				return
			}
		}
	}()
	return pressed
}

// voiceMail has the caller speak in a room that is recorded. So the message is among the customer's recordings.
func (s *Session) voiceMail(ctx context.Context, v *verb.VoiceMail) ([]verb.Verb, error) {
	if err := s.line.Answer(); err != nil {
		return nil, err
	}
	me := s.line.Call()
	room := control.RoomOf(me.Customer, me.Account, "", me.Node.Site)
	room.Name, room.Recording = fmt.Sprintf("Voice mail from %s to %s", me.From, me.To), store.RecordingSettings{Mode: store.RecordAlways, Silent: true}
	s.change(func(st *State) { st.Until = s.now().Add(v.Longest.Duration()) })
	s.spend(v.ActionHook, nil)
	seat, err := s.line.Enter(Entry{Room: room, Role: store.RoleModerator})
	if err != nil {
		return nil, err
	}
	if !s.seated(ctx, seat, seat.In) {
		s.line.Leave()
		return nil, fmt.Errorf("voicemail: no message can be taken: %s", seat.Cause)
	}
	_ = s.line.Play(ctx, s.line.Prompt(prompt.ToneBeep)) // stay finds out if the call has ended
	speaking, _, release := s.takeWire(ctx)
	speaking, stop := context.WithCancel(speaking)
	finished := s.finishOn(speaking, v.FinishOnKey, stop)
	message := &tape{}
	s.slipped(s.line.Wire(message))
	s.stay(speaking, seat, s.now().Add(v.Longest.Duration()))
	release()
	stop()
	<-finished
	said := message.take()
	length := time.Duration(len(said)) * time.Second / prompt.Narrowband
	if v.Mail != "" && length >= time.Second && !errors.Is(context.Cause(ctx), errGone) {
		sending, cancel := s.within(context.Background(), hookTime)
		defer cancel()
		if err := s.line.Mail(sending, v.Mail, soundfile.WAV(said, prompt.Narrowband, true)); err != nil {
			s.mistake(fmt.Errorf("voicemail: %w", err))
		}
	}
	return s.conclude(ctx, v.ActionHook, object{"duration": int(length.Seconds())})
}

// tape is a wire that keeps what the caller says.
type tape struct {
	mu     sync.Mutex
	frames [][]int16
}

func (*tape) Form() (out, back int, voices bool) { return prompt.Narrowband, prompt.Narrowband, false }
func (*tape) Pull([]int16) bool                  { return false }
func (*tape) Voice(string, []int16)              {}

func (t *tape) Push(said, _ []int16) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.frames = append(t.frames, slices.Clone(said))
}

func (t *tape) take() []int16 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Concat(t.frames...)
}
