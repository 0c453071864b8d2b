package program

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/verb"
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
	signal(iv.pressed)
}

// typeAhead is how long before a gather a digit may have been pressed to count for it.
const typeAhead = 2 * time.Second

func (iv *ivr) gather(ctx context.Context, v *verb.Gather) ([]verb.Verb, error) {
	if err := iv.answerUnless(v.Say != nil && v.Say.EarlyMedia || v.Play != nil && v.Play.EarlyMedia); err != nil {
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
	digits, complete := iv.collect(ctx, v, since, spoken, hush)
	hush()
	<-spoken
	switch {
	case ctx.Err() != nil:
		return nil, nil
	case complete:
		return iv.client.actionHook(ctx, v.ActionHook, object{"reason": "dtmfDetected", "digits": digits})
	}
	return iv.client.actionHook(ctx, v.ActionHook, object{"reason": "timeout"})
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

// collect reads digits until there are enough or a timeout expires. The first timeout starts when the prompt has ended.
func (iv *ivr) collect(
	ctx context.Context, v *verb.Gather, since time.Time, spoken <-chan struct{}, hush func(),
) (digits string, complete bool) {
	began := iv.now()
	var late <-chan time.Time
	for {
		select {
		case <-spoken:
			spoken = nil
			if timeout := iv.timeoutOf(v); digits == "" && timeout > 0 {
				late = iv.config.Clock.After(timeout)
			}
		case k := <-iv.keys:
			finishes := strings.Contains(v.FinishOnKey, string(k.digit))
			if k.at.Before(since) || finishes && digits == "" && k.at.Before(began) { // that was for the gather before
				continue
			}
			if v.BargeIn == nil || *v.BargeIn {
				hush()
			}
			if finishes {
				return digits, digits == "" || len(digits) >= v.MinDigits
			}
			if digits += string(k.digit); len(digits) >= v.MaxDigits {
				return digits, true
			}
			late = iv.config.Clock.After(v.Between.Duration())
		case <-late:
			return digits, len(digits) >= v.MinDigits
		case <-ctx.Done():
			return "", false
		}
	}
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
