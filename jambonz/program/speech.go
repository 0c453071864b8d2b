package program

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

const (
	// maxSpeechEvents may wait for a verb. Beyond that, interim results are dropped, and the recognizer waits with the others.
	maxSpeechEvents = 32
	// previousHookTimeout is how long a result waits for the response to the one before. Applications need not respond to them.
	previousHookTimeout = 250 * time.Millisecond
)

// Recognition asks a Line to recognize the caller's speech.
type Recognition struct {
	Language string
	Hints    []string
	// Begin is as in recognizer.Service.Listen.
	Begin func() recognizer.Sink
	// Refused is called if the account can no longer pay, which ends the recognition. It must not block.
	Refused func(error)
}

// refuseSpeech returns an error if verbs need a recognizer, and this node has none.
func (c *Config) refuseSpeech(verbs []verb.Verb) error {
	if c.Recognizer.Check() == nil {
		return nil
	}
	return verb.RefuseSpeech(verbs)
}

// speechEvent is the beginning of an utterance, one of its results, or its end.
type speechEvent struct {
	begun, done bool
	result      recognizer.Result
	err         error // with done
}

// speechSource delivers the caller's speech to one verb. It is the recognizer.Sink of all its utterances.
type speechSource struct {
	language string
	channel  int // verb.CallerChannel or verb.CalleeChannel
	events   chan speechEvent
	refused  chan error // of size 1
	closed   chan struct{}
	stop     func(discard bool)
}

// recognize answers the call, and starts the recognizer. Close the source.
func (c *core) recognize(options verb.Recognizer) (_ *speechSource, err error) {
	if options.Language == "default" {
		options.Language = ""
	}
	s := &speechSource{
		language: cmp.Or(options.Language, c.current().SpeechLanguage, c.line.Language(), "en"), channel: verb.CallerChannel,
		events: make(chan speechEvent, maxSpeechEvents), refused: make(chan error, 1), closed: make(chan struct{}),
	}
	s.stop, err = c.line.Recognize(Recognition{
		Language: s.language, Hints: options.Hints, Refused: func(err error) { s.refused <- err },
		Begin: func() recognizer.Sink { s.put(speechEvent{begun: true}); return s },
	})
	return s, err
}

func (s *speechSource) close() {
	close(s.closed)
	s.stop(true)
}

func (s *speechSource) put(e speechEvent) {
	select {
	case s.events <- e:
	case <-s.closed:
	}
}

func (s *speechSource) Continues()     {}
func (s *speechSource) Done(err error) { s.put(speechEvent{done: true, err: err}) }

func (s *speechSource) Recognized(r recognizer.Result) {
	if r.Final || len(s.events) < maxSpeechEvents/2 {
		s.put(speechEvent{result: r})
	}
}

// payload returns a result as the property speech of a hook.
func (s *speechSource) payload(r recognizer.Result) object {
	return object{
		"language_code": s.language, "channel_tag": s.channel, "is_final": r.Final,
		"alternatives": []object{{"transcript": r.Text, "confidence": r.Confidence}},
	}
}

// resultHook sends results to a hook in order, without depending on its responses.
type resultHook struct {
	client   *client
	request  func(ctx context.Context, data object) ([]verb.Verb, error)
	verbs    chan []verb.Verb // of size 1: the first response that has any
	requests sync.WaitGroup
	failure  sync.Once
}

func newResultHook(cl *client, hook verb.Hook) *resultHook {
	request := func(ctx context.Context, data object) ([]verb.Verb, error) {
		return cl.request(ctx, verbHook, hook, data)
	}
	return &resultHook{client: cl, request: request, verbs: make(chan []verb.Verb, 1)}
}

// send waits for previousHookTimeout at most. That also bounds the requests in flight, because each ends after hookTimeout.
func (h *resultHook) send(ctx context.Context, speech object) {
	waiting, answered := h.client.withTimeout(ctx, previousHookTimeout)
	h.requests.Go(func() {
		defer answered()
		verbs, err := h.request(ctx, object{"speech": speech})
		if _, socket := h.client.currentPeer().(*socketPeer); err != nil && !socket && ctx.Err() == nil {
			h.failure.Do(func() { h.client.report(err) })
		}
		if len(verbs) > 0 {
			select {
			case h.verbs <- verbs:
			default:
			}
		}
	})
	<-waiting.Done()
}

// speechInput is the part of a gather that takes speech.
type speechInput struct {
	*speechSource
	verb    *verb.SpeechGather
	partial *resultHook
	pending int // utterances that have begun, and are not done
}

// handle returns the outcome of the gather, or nil if it continues. hush stops its prompt.
func (in *speechInput) handle(ctx context.Context, e speechEvent, prompting bool, hush func()) (outcome object) {
	switch {
	case e.begun:
		in.pending++
	case e.done:
		in.pending--
		return speechFailure(e.err)
	}
	interrupts := len(strings.Fields(e.result.Text)) >= *cmp.Or(in.verb.MinWords, new(1))
	if in.verb.SpeechBargeIn && interrupts {
		hush()
	}
	switch {
	case e.result.Final && (interrupts || !prompting || !in.verb.SpeechBargeIn):
		return object{"reason": "speechDetected", "speech": in.payload(e.result)}
	case !e.begun && !e.result.Final && in.verb.PartialHook.URL != "" && len(in.events) == 0: // not if a newer one waits
		in.partial.send(ctx, in.payload(e.result))
	}
	return nil
}

// speechFailure returns the outcome of a gather whose recognition has failed, or nil if err is.
func speechFailure(err error) object {
	if err == nil {
		return nil
	}
	return object{"reason": "error", "details": err.Error()}
}
