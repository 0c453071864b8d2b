package browser

import (
	"context"
	"errors"
	"time"

	"github.com/chromedp/chromedp"
)

// pollInterval leaves the processors to the page and its server between attempts.
const pollInterval = 20 * time.Millisecond

// retry repeats an attempt until it succeeds. At the timeout it fails the test with the last reason and the page's text.
func (b *Browser) retry(doing string, attempt func(context.Context) error) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, pageTimeout)
	defer cancel()
	var reason error
	for {
		err := attempt(ctx)
		if err == nil {
			return
		}
		if reason == nil || ctx.Err() == nil {
			reason = err
		}
		select {
		case <-ctx.Done():
			b.t.Fatalf("%s: %v; the page says:\n%s", doing, reason, b.text())
		case <-time.After(pollInterval):
		}
	}
}

// awaitValue runs a script until it does not throw, and returns its value.
func awaitValue[T any](b *Browser, doing, script string) (value T) {
	b.t.Helper()
	b.retry(doing, func(ctx context.Context) (err error) {
		value, err = evaluate[T](ctx, script)
		return err
	})
	return value
}

// evaluate returns a script's value, or what that promises. A string that it throws becomes the error's text.
func evaluate[T any](ctx context.Context, script string) (T, error) {
	value, err := chromedp.Run(ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
	if thrown, ok := errors.AsType[*chromedp.ExceptionError](err); ok && thrown.Exception != nil && len(thrown.Exception.Value) > 0 {
		err = errors.New(string(thrown.Exception.Value))
	}
	return value, err
}
