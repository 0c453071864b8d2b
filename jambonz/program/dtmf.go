package program

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

// keyPress is a DTMF digit of the caller.
type keyPress struct {
	digit byte
	at    time.Time
}

// maxKeys digits are buffered for a verb that reads them. Beyond that, the oldest are dropped.
const maxKeys = 64

// buffer keeps a digit for the verb that reads next.
func (iv *ivr) buffer(digit byte) {
	if len(iv.keys) == maxKeys {
		select {
		case <-iv.keys:
		default:
		}
	}
	iv.keys <- keyPress{digit, iv.now()}
	pacing.Wake(iv.pressed)
}

// typeAhead is how long before a gather a digit may have been pressed to count for it.
const typeAhead = 2 * time.Second

// gather asks for digits and, unless withSpeech is nil, for speech.
func (iv *ivr) gather(ctx context.Context, v *verb.Gather, withSpeech *verb.SpeechGather) ([]verb.Verb, error) {
	early := v.Say != nil && v.Say.EarlyMedia || v.Play != nil && v.Play.EarlyMedia
	if err := iv.answerUnless(early && iv.line.HasEarlyMedia()); err != nil {
		return nil, err
	}
	since := iv.now().Add(-typeAhead)
	speaking, hush := context.WithCancel(ctx)
	spoken := make(chan struct{})
	go func() {
		defer close(spoken)
		iv.playPrompt(speaking, v)
	}()
	if v.Listens != nil && !*v.Listens {
		<-spoken
		since = iv.now()
	}
	var outcome object
	if withSpeech == nil {
		outcome = iv.collect(ctx, v, since, spoken, hush, nil)
	} else {
		outcome = iv.collectWithSpeech(ctx, withSpeech, since, spoken, hush)
	}
	hush()
	<-spoken
	if ctx.Err() != nil {
		return nil, nil
	}
	return iv.client.actionHook(ctx, v.ActionHook, outcome)
}

// collectWithSpeech is collect with a recognizer. If that is refused, digits may still do.
func (iv *ivr) collectWithSpeech(ctx context.Context, v *verb.SpeechGather, since time.Time, spoken <-chan struct{}, hush func()) object {
	source, err := iv.recognize(v.Recognizer)
	if err != nil {
		iv.client.reportIfFailed(fmt.Errorf("gather: %w", err))
		if !v.TakesDigits() {
			return speechFailure(err)
		}
		return iv.collect(ctx, &v.Gather, since, spoken, hush, nil)
	}
	speech := &speechInput{speechSource: source, verb: v, partial: newResultHook(iv.client, v.PartialHook)}
	defer speech.partial.requests.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer source.close()
	return iv.collect(ctx, &v.Gather, since, spoken, hush, speech)
}

// playPrompt plays the prompt of a gather.
func (iv *ivr) playPrompt(ctx context.Context, v *verb.Gather) {
	var err error
	if v.Say != nil {
		err = iv.say(ctx, v.Say)
	}
	if v.Play != nil {
		_, failure := iv.playFiles(ctx, v.Play)
		err = cmp.Or(err, failure)
	}
	if ctx.Err() == nil {
		iv.client.reportIfFailed(err)
	}
}

// collect reads digits until there are enough or a timeout expires, and returns the outcome. The first timeout starts when the prompt
// has ended. Before the first digit, speech counts too, unless it is nil; the timeout waits for the text of an utterance that has begun.
func (iv *ivr) collect(ctx context.Context, v *verb.Gather, since time.Time, spoken <-chan struct{}, hush func(), speech *speechInput) object {
	began, digits, expired := iv.now(), "", false
	var late <-chan time.Time
	var heard <-chan speechEvent
	var refused <-chan error
	if speech != nil {
		heard, refused = speech.events, speech.refused
	}
	for {
		select {
		case <-spoken:
			spoken = nil
			if timeout := iv.timeoutOf(v); digits == "" && timeout > 0 {
				late = iv.config.Clock.After(timeout)
			}
		case k := <-iv.keys:
			finishes := strings.Contains(v.FinishOnKey, string(k.digit))
			if !v.TakesDigits() || k.at.Before(since) || finishes && digits == "" && k.at.Before(began) { // that was for the gather before
				continue
			}
			if v.BargeIn == nil || *v.BargeIn {
				hush()
			}
			if finishes {
				return digitsOutcome(digits, digits == "" || len(digits) >= v.MinDigits)
			}
			if digits += string(k.digit); len(digits) >= v.MaxDigits {
				return digitsOutcome(digits, true)
			}
			late, heard, refused = iv.config.Clock.After(v.Between.Duration()), nil, nil
		case e := <-heard:
			if outcome := speech.handle(ctx, e, spoken != nil, hush); outcome != nil {
				return outcome
			}
			if expired && e.done {
				return digitsOutcome("", false)
			}
		case err := <-refused:
			return speechFailure(err)
		case <-late:
			if expired = heard != nil && speech.pending > 0; !expired {
				return digitsOutcome(digits, len(digits) >= v.MinDigits)
			}
		case <-ctx.Done():
			return nil
		}
	}
}

func digitsOutcome(digits string, complete bool) object {
	if !complete {
		return object{"reason": "timeout"}
	}
	return object{"reason": "dtmfDetected", "digits": digits}
}

// timeoutOf returns how long a gather waits for its first digit, or 0 for no limit.
func (iv *ivr) timeoutOf(v *verb.Gather) time.Duration {
	switch jambonz := speaksJambonz(iv.line.Call()); {
	case v.Timeout != nil && (jambonz || *v.Timeout > 0):
		return v.Timeout.Duration()
	case jambonz:
		return 15 * time.Second
	}
	return 10 * time.Second
}

// finishOn calls stop when the caller presses one of keys, and sends that digit. If ctx is done first, it sends nothing.
func (iv *ivr) finishOn(ctx context.Context, keys string, stop func()) <-chan string {
	pressed, since := make(chan string, 1), iv.now()
	go func() {
		defer close(pressed)
		for {
			select {
			case k := <-iv.keys:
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

// capture notifies a hook whenever the caller has pressed one of the wanted DTMF sequences.
func (iv *ivr) capture(ctx context.Context, wanted []string, hook verb.Hook) {
	for since, last := iv.now(), recentDigits(""); ; {
		select {
		case k := <-iv.keys:
			if k.at.Before(since) {
				continue
			}
			if sequence, found := last.press(k.digit, wanted); found {
				iv.client.notify(verbHook, hook, object{"dtmf": sequence})
			}
		case <-ctx.Done():
			return
		}
	}
}

// digitInterval is the time between two digits that are sent; digitPause is the length of a w.
const digitInterval, digitPause = 250 * time.Millisecond, 500 * time.Millisecond

func (iv *ivr) sendDTMF(ctx context.Context, keys string) error {
	if err := iv.line.Answer(); err != nil {
		return err
	}
	for _, k := range []byte(strings.ToUpper(keys)) {
		if ctx.Err() != nil {
			break
		}
		if k == 'W' {
			iv.sleep(ctx, digitPause)
			continue
		}
		if err := iv.line.Press(k); err != nil {
			return verbError{err}
		}
		iv.sleep(ctx, digitInterval)
	}
	return nil
}
