package recognizer

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/language"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/socket"
)

const (
	dialTimeout = 3 * time.Second
	// maxChunk is in samples. Some vendors refuse long messages.
	maxChunk = rate / 10

	// Several servers drop their pending results at stop. So an utterance is followed by silence, which ends the sentence, and
	// stop waits until the server has been quiet for afterFinal or, while a final result is outstanding, for half of the timeout.
	trailingSilence = rate // samples
	afterFinal      = 200 * time.Millisecond
	// awaitClose follows stop if the server owes no result.
	awaitClose = 500 * time.Millisecond
)

// webSocket implements jambonz's protocol for custom speech recognizers, which streams audio and returns interim results.
type webSocket struct {
	address *url.URL
	key     string
}

type startMessage struct {
	Type           string       `json:"type"`
	Language       string       `json:"language"`
	Format         string       `json:"format"`
	Encoding       string       `json:"encoding"`
	InterimResults bool         `json:"interimResults"`
	SampleRateHz   int          `json:"sampleRateHz"`
	Options        startOptions `json:"options"`
}

type startOptions struct {
	Hints   []string `json:"hints,omitempty"`
	CallSID string   `json:"callSid,omitempty"`
}

// serverMessage has the type transcription or error.
type serverMessage struct {
	Type         string `json:"type"`
	Final        bool   `json:"is_final"`
	Alternatives []struct {
		Transcript string  `json:"transcript"`
		Confidence float64 `json:"confidence"`
	} `json:"alternatives"`
	Error json.RawMessage `json:"error"`
}

func (s webSocket) recognize(ctx context.Context, audio *reader, r Request, report func(hypothesis)) error {
	if ready := r.spare.next(ctx, s, r); ready != nil {
		from, x := audio.position, &exchange{session: ready, audio: audio, request: r, report: report}
		if err := x.run(ctx); err == nil || x.answered || ctx.Err() != nil {
			return err
		}
		audio.position = from // the server may have given the idle connection up
	}
	fresh, err := s.open(ctx, r)
	if err != nil {
		return err
	}
	return (&exchange{session: fresh, audio: audio, request: r, report: report}).run(ctx)
}

// session is a connection on which start has been sent. It must be closed.
type session struct {
	conn     *socket.Conn
	warmAt   time.Time
	messages chan []byte // closed when the connection has ended, with readErr set
	readErr  error
	cancel   context.CancelFunc
	reading  sync.WaitGroup
}

// open returns a session that ends with ctx at the latest.
func (s webSocket) open(ctx context.Context, r Request) (*session, error) {
	conn, err := s.dial(ctx)
	if err != nil {
		return nil, err
	}
	n := &session{conn: conn, warmAt: time.Now().Add(r.warmUp), messages: make(chan []byte)}
	ctx, n.cancel = context.WithCancel(ctx)
	n.reading.Go(func() { n.read(ctx) })
	n.reading.Go(func() { <-ctx.Done(); conn.Close() }) // also ends a write to a server that has stopped reading

	start, _ := json.Marshal(startMessage{Type: "start", Language: withRegion(r.Language), Format: "raw", Encoding: "LINEAR16",
		InterimResults: true, SampleRateHz: rate, Options: startOptions{r.Hints, string(r.Call)}}) // cannot fail for these types
	if err := conn.WriteText(start); err != nil {
		n.close()
		return nil, fmt.Errorf("send start: %w", err)
	}
	return n, nil
}

func (n *session) close() {
	n.cancel()
	n.reading.Wait()
}

func (n *session) read(ctx context.Context) {
	defer close(n.messages)
	for {
		var message []byte
		if message, _, n.readErr = n.conn.Read(); n.readErr != nil {
			return
		}
		select {
		case n.messages <- message:
		case <-ctx.Done():
			n.readErr = context.Cause(ctx)
			return
		}
	}
}

func (s webSocket) dial(ctx context.Context) (*socket.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	header := http.Header{}
	if s.key != "" {
		header.Set("Authorization", "Bearer "+s.key)
	}
	return socket.Dial(ctx, new(net.Dialer).DialContext, s.address, "", header, maxResponse)
}

// withRegion turns en into en-US, because the vendors behind this protocol want a region.
func withRegion(tag string) string {
	if region, confidence := language.Make(tag).Region(); confidence != language.No && !strings.Contains(tag, "-") {
		return tag + "-" + region.String()
	}
	return tag
}

// exchange uses a session for one utterance.
type exchange struct {
	*session
	audio    *reader
	request  Request
	report   func(hypothesis)
	settled  bool // the latest result was final
	answered bool // there has been a result
}

// run closes the session.
func (x *exchange) run(ctx context.Context) error {
	defer x.close()
	defer context.AfterFunc(ctx, x.cancel)()
	if !pacing.Sleep(ctx, pacing.Real, time.Until(x.warmAt)) {
		return context.Cause(ctx)
	}
	stream := x.stream
	if x.request.pace(maxChunk) > 0 {
		stream = x.play
	}
	if err := stream(); err != nil {
		return err
	}
	return x.finish()
}

// pace is how long it takes to send samples of a recording. Hosted services refuse audio that is faster than speech.
func (r Request) pace(samples int) time.Duration {
	if !r.recorded || r.warmUp == 0 {
		return 0
	}
	return time.Duration(samples) * time.Second / rate
}

// play sends a recorded utterance in real time.
func (x *exchange) play() error {
	tick := time.NewTicker(x.request.pace(maxChunk))
	defer tick.Stop()
	for end := x.audio.length(); x.audio.position < end; {
		var err error
		select {
		case <-tick.C:
			err = x.send(x.audio.atMost(maxChunk))
		case message, open := <-x.messages:
			err = x.interject(message, open)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// interject handles a message, or the end of the messages, within an utterance.
func (x *exchange) interject(message []byte, open bool) error {
	if !open {
		return fmt.Errorf("the connection has ended within an utterance: %w", x.readErr)
	}
	return x.handle(message)
}

// stream sends the utterance as it is spoken.
func (x *exchange) stream() error {
	for ended := false; !ended; {
		select {
		case <-x.audio.grown:
		case <-x.audio.ended:
			ended = true
		case message, open := <-x.messages:
			if err := x.interject(message, open); err != nil {
				return err
			}
		}
		if err := x.send(x.audio.next()); err != nil {
			return err
		}
	}
	return nil
}

// finish collects the last results. A server that has given them may close the connection at any moment, so a failed write only
// leads to the end of the messages.
func (x *exchange) finish() error {
	_ = x.send(make([]int16, trailingSilence))
	for stopped := false; ; {
		select {
		case message, open := <-x.messages:
			if !open && !stopped && !x.settled {
				return fmt.Errorf("the connection has ended before the final result: %w", x.readErr)
			}
			if !open {
				return nil
			}
			if err := x.handle(message); err != nil {
				return err
			}
		case <-x.readTimeout(stopped):
			if stopped {
				return nil
			}
			stopped = true
			_ = x.conn.WriteText([]byte(`{"type":"stop"}`))
		}
	}
}

// readTimeout returns the timer for the next message. A server that has sent nothing at all must close the connection.
func (x *exchange) readTimeout(stopped bool) <-chan time.Time {
	switch {
	case stopped && !x.answered:
		return nil
	case stopped && x.settled:
		return time.After(awaitClose)
	case stopped:
		return time.After(x.request.timeout / 4) // within the timeout, so that the last interim result counts
	case !x.settled:
		return time.After(x.request.timeout / 2)
	}
	return time.After(afterFinal)
}

func (x *exchange) send(pcm []int16) error {
	for chunk := range slices.Chunk(pcm, maxChunk) {
		message, _ := binary.Append(nil, binary.LittleEndian, chunk) // cannot fail for samples
		if err := x.conn.WriteBinary(message); err != nil {
			return fmt.Errorf("send audio: %w", err)
		}
	}
	return nil
}

func (x *exchange) handle(message []byte) error {
	var m serverMessage
	switch err := json.Unmarshal(message, &m); {
	case err != nil:
		return fmt.Errorf("read a message of the server: %w", err)
	case m.Type == "error":
		return fmt.Errorf("the server reports the error %.200s", m.Error)
	case m.Type == "transcription" && len(m.Alternatives) > 0:
		x.answered, x.settled = true, m.Final
		x.report(hypothesis{m.Alternatives[0].Transcript, m.Alternatives[0].Confidence, m.Final})
	}
	return nil
}
