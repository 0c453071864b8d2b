package browser

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/conclave-voice/conclave/testenv/tools"
)

// Browser is a browser with one page.
type Browser struct {
	t   testing.TB
	ctx context.Context
}

// Start starts a browser that ends with the test. Where distributions have no package of
// it that could be installed, CONCLAVE_WITHOUT_BROWSER skips the test.
func Start(t testing.TB) *Browser {
	t.Helper()
	return start(t)
}

func start(t testing.TB, more ...chromedp.ExecAllocatorOption) *Browser {
	t.Helper()
	chromium := tools.Tool{Program: "chromium", Package: "chromium"}
	if _, err := exec.LookPath(chromium.Program); err != nil && os.Getenv("CONCLAVE_WITHOUT_BROWSER") != "" {
		t.Skip("there is no browser, as CONCLAVE_WITHOUT_BROWSER says")
	}
	tools.Need(t, chromium)
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(chromium.Program), chromedp.UserDataDir(t.TempDir()),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true), chromedp.WindowSize(1100, 800))
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox) // it refuses to run as root with one
	}
	allocator, stop := chromedp.NewExecAllocator(context.Background(), append(options, more...)...)
	ctx, end := chromedp.NewContext(allocator)
	t.Cleanup(func() {
		_ = chromedp.Cancel(ctx)
		end()
		stop()
	})
	b := &Browser{t, ctx}
	if err := chromedp.Do(ctx); err != nil { // with a context that has no end: it is the browser's
		t.Fatal(err)
	}
	return b
}

// pageTimeout limits each action of a page.
const pageTimeout = time.Minute

func (b *Browser) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, pageTimeout)
	defer cancel()
	if err := chromedp.Do(ctx, steps...); err != nil {
		b.t.Fatalf("%v; the page says:\n%s", err, b.text())
	}
}

func (b *Browser) text() string {
	ctx, cancel := context.WithTimeout(b.ctx, pageTimeout)
	defer cancel()
	text, err := chromedp.Run(ctx, chromedp.Evaluate[string]("document.body.innerText"))
	if err != nil {
		return err.Error()
	}
	return text
}

// Open loads a page.
func (b *Browser) Open(url string) { b.t.Helper(); b.do(chromedp.Navigate(url)) }

// Reload loads the page again. Unlike location.reload, it returns only when the old document is gone.
func (b *Browser) Reload() { b.t.Helper(); b.do(chromedp.Reload()) }

// Press presses keys, wherever the focus is.
func (b *Browser) Press(keys string) { b.t.Helper(); b.do(chromedp.KeyEvent(keys)) }

// Shows waits until the page shows all of the texts.
func (b *Browser) Shows(texts ...string) {
	b.t.Helper()
	b.awaits(func(page string) bool {
		for _, text := range texts {
			if !strings.Contains(page, text) {
				return false
			}
		}
		return true
	}, fmt.Sprintf("shows %q", texts))
}

// Hides waits until the page shows the text no more.
func (b *Browser) Hides(text string) {
	b.t.Helper()
	b.awaits(func(page string) bool { return !strings.Contains(page, text) }, fmt.Sprintf("hides %q", text))
}

func (b *Browser) awaits(wanted func(string) bool, what string) {
	b.t.Helper()
	b.retry("waiting until the page "+what, func(ctx context.Context) error {
		page, err := evaluate[string](ctx, "document.body.innerText")
		if err == nil && !wanted(page) {
			return errors.New("it never does")
		}
		return err
	})
}

// Rows returns the row count of the page's only table.
func (b *Browser) Rows() int {
	b.t.Helper()
	n, err := chromedp.Run(b.ctx, chromedp.Evaluate[int]("document.querySelectorAll('tbody tr').length"))
	if err != nil {
		b.t.Fatal(err)
	}
	return n
}

// Evaluate runs a script in the page, and lets the page handle the events that it caused, such as a hashchange.
func (b *Browser) Evaluate(script string) {
	b.t.Helper()
	b.do(chromedp.Evaluate[chromedp.Void](script))
	awaitValue[chromedp.Void](b, "waiting for the page's events", "scheduler.postTask(() => {})")
}

// AnswerDialogs accepts all confirmation dialogs.
func (b *Browser) AnswerDialogs() { b.t.Helper(); b.Evaluate("window.confirm = () => true") }

// Picture is the page as PNG.
func (b *Browser) Picture() []byte {
	b.t.Helper()
	png, err := chromedp.Run(b.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		b.t.Fatal(err)
	}
	return png
}

// Holds waits until a script's value, or its promise's, is true.
func (b *Browser) Holds(script string) {
	b.t.Helper()
	for began := time.Now(); ; {
		ok, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool]("new Promise(done => setTimeout(done, 20)).then(() => ("+script+")).then(Boolean)", chromedp.EvalAwaitPromise))
		if err == nil && ok {
			return
		}
		if time.Since(began) > pageTimeout {
			b.t.Fatalf("%s never holds (%v); the page says:\n%s", script, err, b.text())
		}
	}
}
