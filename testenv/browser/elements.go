package browser

import (
	"context"
	"errors"
	"fmt"

	"github.com/chromedp/cdproto/dom"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// A page may redraw between any two DevTools commands. So each script here finds an element and uses it in one step, and
// throws if the element is not ready; the caller then starts again from the selector.

// visibleScript returns its argument if that is a visible element.
const visibleScript = `(element => {
	if (!element) throw 'there is no such element';
	if (!element.getClientRects().length) throw 'it is not visible';
	return element;
})`

// aimScript returns a point at which the mouse hits the element at an XPath. The element may move before the mouse events
// arrive, so it also installs a guard that discards events that miss, and records whether the click arrived.
const aimScript = `(xpath => {
	const find = () => document.evaluate(xpath, document, null, XPathResult.FIRST_ORDERED_NODE_TYPE).singleNodeValue;
	const element = ` + visibleScript + `(find());
	if (element.matches(':disabled')) throw 'it is disabled';
	if (element.ariaBusy === 'true' || element.type === 'submit' && element.form?.ariaBusy === 'true') throw 'it is busy';

	const uncoveredPoint = () => [...element.getClientRects()]
		.map(box => [box.x + box.width / 2, box.y + box.height / 2])
		.find(point => element.contains(document.elementFromPoint(...point)));
	if (!uncoveredPoint()) element.scrollIntoView({ block: 'center', inline: 'center', behavior: 'instant' });
	const point = uncoveredPoint();
	if (!point) throw 'it is covered';

	window.clickGuard?.abort();
	const guard = window.clickGuard = new AbortController();
	let missed = false;
	const check = event => {
		if (!event.isTrusted) return;
		missed ||= !find()?.contains(event.target);
		if (missed) {
			event.preventDefault();
			event.stopImmediatePropagation();
		} else if (event.type === 'click') {
			guard.abort('clicked');
		}
	};
	for (const type of ['pointerdown', 'mousedown', 'pointerup', 'mouseup', 'click']) {
		addEventListener(type, check, { capture: true, signal: guard.signal });
	}
	return point;
})`

// clickedScript removes the guard and reports whether the click arrived. If there is no guard, the click loaded another document.
// It yields first, so that a hashchange from the click is handled before the test looks at the page again.
const clickedScript = `scheduler.postTask(() => {
	window.clickGuard?.abort();
	return !window.clickGuard || clickGuard.signal.reason === 'clicked';
})`

// Click clicks with the mouse on the first link or button with a name, once it is visible, enabled and uncovered.
// where is an XPath step for an element that contains it: main, tr[2].
func (b *Browser) Click(where, name string) {
	b.t.Helper()
	xpath := fmt.Sprintf("//%s//*[(self::a or self::button) and normalize-space()=%q]", where, name)
	b.retry(fmt.Sprintf("clicking on %q in %s", name, where), func(ctx context.Context) error {
		point, err := evaluate[[2]float64](ctx, fmt.Sprintf("%s(%q)", aimScript, xpath))
		if err != nil {
			return err
		}
		b.do(chromedp.MouseClickXY(point[0], point[1]))
		if !awaitValue[bool](b, "checking the click", clickedScript) {
			return errors.New("it moved away from the mouse")
		}
		return nil
	})
}

// Type types into a field, named by a CSS selector, once it accepts the focus. It does not type again if the page then
// replaces the field, because a user would lose the text too.
func (b *Browser) Type(field, text string) {
	b.t.Helper()
	awaitValue[chromedp.Void](b, "typing into "+field, fmt.Sprintf(`{
		const field = %s(document.querySelector(%q));
		field.focus();
		if (document.activeElement !== field) throw 'it does not accept the focus';
	}`, visibleScript, field))
	b.Press(text)
}

// Choose chooses a file in a field, named by a CSS selector.
func (b *Browser) Choose(field, file string) {
	b.t.Helper()
	b.retry("choosing a file in "+field, func(ctx context.Context) error {
		input, err := evaluate[*runtime.RemoteObject](ctx, fmt.Sprintf(`{
			const field = document.querySelector(%q);
			if (!field) throw 'there is no such element';
			window.fileWasLost = false;
			field.addEventListener('input', event => { fileWasLost = !event.composedPath().includes(document); }, { once: true });
			field;
		}`, field))
		if err != nil {
			return err
		}
		params := dom.SetFileInputFilesParams{Files: []string{file}, ObjectID: input.ObjectID}
		if _, err := chromedp.Call(ctx, dom.SetFileInputFiles, params); err != nil {
			return err
		}
		if awaitValue[bool](b, "checking the file", "window.fileWasLost === true") {
			return errors.New("the page replaced the field")
		}
		return nil
	})
}

// Read returns the text of an element, named by a CSS selector, once it is visible.
func (b *Browser) Read(element string) string {
	b.t.Helper()
	return awaitValue[string](b, "reading "+element, fmt.Sprintf("%s(document.querySelector(%q)).innerText", visibleScript, element))
}
