package audiostream

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

const (
	// maxUnsent bounds the messages queued for the application: two seconds of a few speakers.
	maxUnsent = 400
	// spareFrames are allocated in advance, so that the tick need not allocate while the writer is briefly behind.
	spareFrames = 16
	// maxMessage bounds a message from the application, in bytes.
	maxMessage = 8 << 20
)

// About is the content of the first message to the application.
type About struct {
	Call, Conference, Account string // one of the first two is empty
	From, To, Direction       string
}

// format is the wire protocol between a node and an application. A nil message is not sent.
type format interface {
	protocol() string
	first() []message
	audio(track string, pcm []int16) message
	key(digit byte) message
	last() message
	// take handles a message from the application. It returns errDone if that ends the stream.
	take(ctx context.Context, m message) error
}

type message struct {
	bytes []byte
	text  bool
}

// outgoing is a queued message, audio frame or DTMF digit. The writer formats the last two: the tick must not allocate, or it would have
// to assist the garbage collector while all callers wait.
type outgoing struct {
	message
	track string
	pcm   []int16
	digit byte
}

var errDone = errors.New("the application has ended the stream")

// Stream carries audio to one application. It is a mixer.Wire. Run must follow Open.
type Stream struct {
	want   *verb.Listen
	member bool // it is a participant, and has no caller
	conn   *socket.Conn
	share  Share
	format format
	unsent chan outgoing
	spare  chan []int16 // frames that have been sent
	paused atomic.Bool
	back   playout
	both   []int16 // owned by the tick
}

var _ mixer.Wire = (*Stream)(nil)

// Open connects to the application.
func Open(ctx context.Context, dial socket.Dialer, share Share, address *url.URL, want *verb.Listen, about About) (*Stream, error) {
	s := &Stream{want: want, share: share, member: about.Conference != "",
		unsent: make(chan outgoing, maxUnsent), spare: make(chan []int16, spareFrames)}
	samples := want.Rate / 50 // per tick
	if want.Mix == "stereo" {
		samples *= 2
	}
	s.both = make([]int16, 0, samples)
	for range spareFrames {
		s.spare <- make([]int16, 0, samples)
	}
	s.back = playout{rate: want.Back.Rate, deaf: want.OneWay, notify: s.send, reserve: share.reserve}
	s.format = &jambonz{s, about}
	if want.Format == "twilio" {
		s.format = newTwilio(s, about)
	}
	to := *address
	if want.Auth != (verb.Auth{}) {
		to.User = url.UserPassword(want.Auth.Username, want.Auth.Password)
	}
	var err error
	if s.conn, err = socket.Dial(ctx, dial, &to, s.format.protocol(), nil, maxMessage); err != nil {
		return nil, err
	}
	for _, m := range s.format.first() {
		s.send(m)
	}
	return s, nil
}

// metadata returns the application's own data for the first message.
func (s *Stream) metadata() (o object) {
	if json.Unmarshal(s.want.Metadata, &o) != nil || o == nil {
		return object{}
	}
	return o
}

// Run carries audio until ctx is done or the application ends the stream. It returns an error for any other end.
func (s *Stream) Run(ctx context.Context) error {
	ctx, end := context.WithCancelCause(ctx)
	var both sync.WaitGroup
	both.Go(func() { end(contain.Do("audio stream", nil, func() error { return s.read(ctx) })) })
	both.Go(func() { end(s.write(ctx)) })
	<-ctx.Done()
	defer time.AfterFunc(time.Second, s.conn.Close).Stop() // do not wait for an application that does not read
	both.Wait()
	s.back.drop(true)
	if err := context.Cause(ctx); errors.As(err, new(abortError)) {
		return err
	}
	return nil
}

// abortError marks an unexpected end of the stream.
type abortError struct{ error }

func (s *Stream) read(ctx context.Context) error {
	var speed pace
	for {
		size, err := s.receive(ctx)
		if errors.Is(err, socket.ErrClosed) || errors.Is(err, errDone) {
			return err
		}
		if err != nil {
			return abortError{fmt.Errorf("audio stream failed: %w", err)}
		}
		if wait := speed.delay(size, time.Now()); wait > 0 {
			if !pacing.Sleep(ctx, pacing.Real, wait) {
				return nil
			}
		}
	}
}

func (s *Stream) write(ctx context.Context) error {
	defer s.conn.Close()
	for {
		select {
		case m := <-s.unsent:
			if err := s.put(s.formatted(m)); err != nil {
				return abortError{fmt.Errorf("sending audio to the application failed: %w", err)}
			}
		case <-ctx.Done():
			for len(s.unsent) > 0 && s.put(s.formatted(<-s.unsent)) == nil {
			}
			return s.put(s.format.last())
		}
	}
}

func (s *Stream) put(m message) error {
	switch {
	case m.bytes == nil:
		return nil
	case m.text:
		return s.conn.WriteText(m.bytes)
	}
	return s.conn.WriteBinary(m.bytes)
}

func (s *Stream) formatted(o outgoing) message {
	switch {
	case o.digit != 0:
		return s.format.key(o.digit)
	case o.pcm == nil:
		return o.message
	}
	m := s.format.audio(o.track, o.pcm)
	select {
	case s.spare <- o.pcm:
	default:
	}
	return m
}

// queue does not block.
func (s *Stream) queue(o outgoing) {
	select {
	case s.unsent <- o:
	default:
	}
}

func (s *Stream) send(m message) { s.queue(outgoing{message: m}) }

// sendAudio copies the frame.
func (s *Stream) sendAudio(track string, pcm []int16) {
	if len(s.unsent) == cap(s.unsent) {
		return
	}
	var frame []int16
	select {
	case frame = <-s.spare:
	default:
	}
	s.queue(outgoing{track: track, pcm: append(frame[:0], pcm...)})
}

// Press sends a DTMF digit to the application, if it has asked for them.
func (s *Stream) Press(digit byte) {
	if s.want.PassKeys || s.want.Format == "twilio" {
		s.queue(outgoing{digit: digit})
	}
}

// Pause stops or resumes sending audio.
func (s *Stream) Pause(on bool) { s.paused.Store(on) }

func (s *Stream) Form() (out, back int, voices bool) {
	return s.want.Rate, s.want.Back.Rate, s.want.Mix == "speakers"
}

func (s *Stream) Pull(frame []int16) bool { return s.back.pull(frame) }

func (s *Stream) Voice(name string, frame []int16) {
	if !s.paused.Load() {
		s.sendAudio(name, frame)
	}
}

// The tracks of a call, by Twilio's names.
const inbound, outbound = "inbound", "outbound"

func (s *Stream) Push(said, heard []int16) {
	switch mix := s.want.Mix; {
	case s.paused.Load() || mix == "speakers":
	case s.member:
		s.sendAudio(inbound, heard)
	case mix == "mono":
		s.sendAudio(inbound, said)
	case mix == "stereo" && s.want.Format == "twilio":
		s.sendAudio(inbound, said)
		s.sendAudio(outbound, heard)
	default:
		s.both = s.both[:0]
		for i := range said {
			if mix == "stereo" {
				s.both = append(s.both, said[i], heard[i])
			} else {
				s.both = append(s.both, int16(min(max(int32(said[i])+int32(heard[i]), -32768), 32767)))
			}
		}
		s.sendAudio(inbound, s.both)
	}
}
