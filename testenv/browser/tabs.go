package browser

import (
	"context"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"
)

// OnLoad runs a script before those of each page that the tab loads from now on.
func (b *Browser) OnLoad(script string) {
	b.t.Helper()
	params := page.AddScriptToEvaluateOnNewDocumentParams{Source: script}
	if _, err := chromedp.Call(b.ctx, page.AddScriptToEvaluateOnNewDocument, params); err != nil {
		b.t.Fatal(err)
	}
}

// ListenOnLoad is Listen for each page that the tab loads from now on.
func (b *Browser) ListenOnLoad() { b.t.Helper(); b.OnLoad(ear) }

// FilmOnLoad is Film for each page that the tab loads from now on. Call it after ListenOnLoad.
func (b *Browser) FilmOnLoad(camera Colour, height int) {
	b.t.Helper()
	b.OnLoad(filmScript(camera, height))
}

// NewTab opens an empty tab in the same browser.
func (b *Browser) NewTab() *Browser { b.t.Helper(); return b.attach() }

// Duplicate opens the page in another tab, which gets a copy of its sessionStorage.
func (b *Browser) Duplicate() *Browser {
	b.t.Helper()
	return b.OpenedBy(func() { b.Evaluate("void window.open(location.href)") })
}

// OpenedBy returns the tab that an action on the page opens.
func (b *Browser) OpenedBy(action func()) *Browser {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, pageTimeout)
	defer cancel()
	opened := chromedp.WaitNewTarget(ctx, func(info *target.Info) bool { return info.URL != "" })
	action()
	select {
	case id := <-opened:
		return b.attach(chromedp.WithTargetID(id))
	case <-ctx.Done():
		b.t.Fatal("the page has opened no tab")
		return nil
	}
}

func (b *Browser) attach(options ...chromedp.ContextOption) *Browser {
	b.t.Helper()
	ctx, end := chromedp.NewContext(b.ctx, options...)
	b.t.Cleanup(end)
	if err := chromedp.Do(ctx); err != nil {
		b.t.Fatal(err)
	}
	return &Browser{b.t, ctx}
}

// CloseTab closes a tab of NewTab or Duplicate.
func (b *Browser) CloseTab() {
	b.t.Helper()
	if err := chromedp.Cancel(b.ctx); err != nil {
		b.t.Fatal(err)
	}
}
