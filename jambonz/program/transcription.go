package program

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

// lastWordsTime is how long a transcription that has ended waits for the text of the utterances that had begun.
const lastWordsTime = 3 * time.Second

// transcription implements the verb transcribe, and the property of that name, which runs beside other verbs.
//
// In a dial, each party is recognized at its own node. The callee has no connection to the application, so its session sends the
// results to that of the caller, its parent.
type transcription struct {
	*core
	client *client

	// Guarded by core.mu.
	stopBackground context.CancelFunc // for State.Transcribe
	stopForParent  context.CancelFunc // for State.ForParent
}

// transcribe runs until the hook responds with verbs.
func (t *transcription) transcribe(ctx context.Context, v *verb.Transcribe) ([]verb.Verb, error) {
	source, err := t.recognize(v.Recognizer.Recognizer)
	var next []verb.Verb
	if err == nil {
		next, err = t.forward(ctx, source, v, newResultHook(t.client, v.Hook), true)
	}
	if err != nil && !errors.Is(err, ErrEnded) {
		err = verbError{fmt.Errorf("transcribe: %w", err)}
	}
	return next, err
}

// run is a transcription beside the verbs. It lasts until ctx is done.
func (t *transcription) run(ctx context.Context, v *verb.Transcribe, channel int, hook *resultHook) {
	source, err := t.recognize(v.Recognizer.Recognizer)
	source.channel = channel
	if err == nil {
		_, err = t.forward(ctx, source, v, hook, false)
	}
	if err != nil {
		t.client.reportIfFailed(fmt.Errorf("transcribe: %w", err))
	}
}

// forward sends results to the hook, and closes the source. A failed utterance is reported, and the next one is tried. If it steers,
// the hook's verbs end it.
func (t *transcription) forward(
	ctx context.Context, source *speechSource, v *verb.Transcribe, hook *resultHook, steers bool,
) ([]verb.Verb, error) {
	defer hook.requests.Wait()
	sending, cancel := context.WithCancel(context.WithoutCancel(ctx)) // the last words outlast ctx
	defer cancel()
	defer source.close()
	ended, pending := ctx.Done(), 0
	var late <-chan time.Time
	for ended != nil || pending > 0 || len(source.events) > 0 {
		select {
		case e := <-source.events:
			switch {
			case e.begun:
				pending++
			case e.done:
				pending--
				if e.err != nil {
					t.client.reportIfFailed(fmt.Errorf("transcribe: %w", e.err))
				}
			case t.confidential.Load():
			case e.result.Final || v.Recognizer.Interim && len(source.events) == 0:
				hook.send(sending, source.payload(e.result))
			}
		case verbs := <-hook.verbs:
			if steers {
				return verbs, nil
			}
		case err := <-source.refused:
			return nil, err
		case <-ended:
			if cause := context.Cause(ctx); errors.Is(cause, errFailover) || steers && !errors.Is(cause, ErrEnded) { // other verbs wait
				return nil, nil
			}
			source.stop(false)
			ended, late = nil, t.config.Clock.After(lastWordsTime)
		case <-late:
			return nil, nil
		}
	}
	hook.requests.Wait()
	return nil, nil
}

// beside transcribes the caller during another verb. v may be nil.
func (t *transcription) beside(ctx context.Context, v *verb.Transcribe) (stop func()) {
	ctx, stop = context.WithCancel(ctx)
	if v != nil && v.Enabled() {
		t.background(func() { t.run(ctx, v, verb.CallerChannel, newResultHook(t.client, v.Hook)) })
	}
	return stop
}

// configure applies the properties of config for speech.
func (t *transcription) configure(c *verb.SpeechConfig) {
	if c.Recognizer != nil {
		t.change(func(st *State) { st.SpeechLanguage = fmt.Sprintf("%.35s", c.Recognizer.Language) })
	}
	if c.Transcribe != nil {
		t.setBackground(c.Transcribe)
	}
}

// setBackground replaces or stops the transcription of config.
func (t *transcription) setBackground(v *verb.Transcribe) {
	t.change(func(st *State) {
		if t.stopBackground != nil {
			t.stopBackground()
		}
		t.stopBackground, st.Transcribe = nil, nil
		if v.Enabled() {
			ctx, stop := context.WithCancel(t.ctx)
			t.stopBackground, st.Transcribe = stop, v
			t.spawn(func() { t.run(ctx, v, verb.CallerChannel, newResultHook(t.client, v.Hook)) })
		}
	})
}

// ofDial returns the transcription that the running dial wants of one of its parties, or nil.
func (t *transcription) ofDial(channel int) *verb.Transcribe {
	if t.config.Recognizer.Check() != nil {
		return nil
	}
	v, _ := t.current().consumedVerb().Verb.WithSpeech() // perform has checked it
	if dial, is := v.Does.(*verb.SpeechDial); is {
		return dial.Transcribe.Of(channel)
	}
	return nil
}

// forCallee adds the callee's part of the running dial's transcription to its background, which may be nil.
func (t *transcription) forCallee(background *State) *State {
	v := t.ofDial(verb.CalleeChannel)
	if v == nil {
		return background
	}
	background = cmp.Or(background, &State{})
	background.ForParent = &verb.Transcribe{Recognizer: v.Recognizer} // the hook may have credentials
	background.SpeechLanguage = cmp.Or(t.current().SpeechLanguage, t.line.Language())
	return background
}

// setForParent starts the callee's part of a dial's transcription. nil stops it. The lock is held.
func (t *transcription) setForParent(v *verb.Transcribe) {
	if t.stopForParent != nil {
		t.stopForParent()
	}
	t.stopForParent, t.state.ForParent = nil, v
	if v == nil {
		return
	}
	ctx, stop := context.WithCancel(t.ctx)
	t.stopForParent = stop
	t.spawn(func() { t.run(ctx, v, verb.CalleeChannel, &resultHook{client: t.client, request: t.notifyParent}) })
}

// notifyParent sends a result to the parent. If that no longer wants any, the transcription ends.
func (t *transcription) notifyParent(ctx context.Context, data object) ([]verb.Verb, error) {
	_, err := t.askParent(ctx, control.Transcribed, data)
	if errors.Is(err, callinfo.ErrNotNow) {
		t.change(func(*State) { t.setForParent(nil) })
		return nil, nil
	}
	return nil, err
}

// serveCallee is the parent's side of notifyParent.
func (t *transcription) serveCallee(ctx context.Context, k control.Command) error {
	var data struct {
		Parent string          `json:"parent_call_sid"`
		Call   string          `json:"call_sid"`
		Speech json.RawMessage `json:"speech"`
	}
	v, callee := t.ofDial(verb.CalleeChannel), t.current().consumedVerb().Callee
	if json.Unmarshal(k.Data, &data) != nil || data.Parent != string(t.line.Call().Known) ||
		v == nil || callee != nil && callee.Known != "" && data.Call != string(callee.Known) {
		return notNow("no dial transcribes the requesting call")
	}
	_, err := t.client.request(ctx, verbHook, v.Hook, object{"speech": data.Speech})
	if _, socket := t.client.currentPeer().(*socketPeer); socket { // its application need not respond
		return nil
	}
	return err
}
