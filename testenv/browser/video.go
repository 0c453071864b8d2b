package browser

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/chromedp/chromedp"
)

//go:embed testcard.js
var testCard string

// Colour is that of a test card, as bits for red, green and blue. A page's screen has the opposite of its camera's.
type Colour string

const (
	Red, Cyan      Colour = "100", "011"
	Green, Magenta Colour = "010", "101"
	Blue, Yellow   Colour = "001", "110"
)

func filmScript(camera Colour, height int) string {
	return fmt.Sprintf("{ %s; window.film = install(%q, %d) }; 0", strings.Replace(testCard, "export ", "", 1), camera, height)
}

const forgetChanges = "Object.values(film.pictures).forEach(p => { p.changes = 0 })"

func seesScript(colours []Colour) string {
	want := strings.Trim(fmt.Sprint(slices.Sorted(slices.Values(colours))), "[]")
	return fmt.Sprintf("[0, 8].every(changes => film.moving(changes).join(' ') == %q)", want)
}

// Film gives the open meeting page a camera and a screen with a colour and a frame counter, and watches its tiles. Call it after
// Listen, and before the camera is turned on.
func (b *Browser) Film(camera Colour, height int) {
	b.t.Helper()
	b.Evaluate(filmScript(camera, height))
	b.t.Cleanup(func() {
		if b.t.Failed() {
			b.t.Logf("the browser with camera %s:\n%s", camera, Value[string](b, "window.film?.report(window.connections) ?? ''"))
		}
	})
}

// KeepResolution has the page's encoders drop frames when they lack CPU time. Otherwise they shrink the picture, whose height
// then does not tell the layer. Call it before the camera is turned on.
func (b *Browser) KeepResolution() {
	b.t.Helper()
	b.Evaluate(`{
		const set = RTCRtpSender.prototype.setParameters;
		RTCRtpSender.prototype.setParameters = function (p) { return set.call(this, { ...p, degradationPreference: 'maintain-resolution' }); };
	}; 0`)
}

// Toggle clicks the meeting page's button for "camera" or "screen".
func (b *Browser) Toggle(source string) {
	b.t.Helper()
	b.Holds(fmt.Sprintf("(e => e?.checkVisibility() && !e.disabled && !e.click())(document.getElementById(%q))", source))
}

// Sees waits until the tiles of others show exactly these colours, with frame counters that advance.
func (b *Browser) Sees(colours ...Colour) {
	b.t.Helper()
	b.Evaluate(forgetChanges)
	b.Holds(seesScript(colours))
}

// SeesAs waits until a colour is on the tile of a participant, and has a height within a range.
func (b *Browser) SeesAs(c Colour, name string, lowest, highest int) {
	b.t.Helper()
	b.Holds(fmt.Sprintf("film.moving(3).includes(%q) && (p => p.name.startsWith(%q) && p.height >= %d && p.height <= %d)(film.pictures[%[1]q])",
		c, name, lowest, highest))
}

// Freeze returns the longest time for which a colour has stood still since the last call. Its resolution is 100 ms.
func (b *Browser) Freeze(c Colour) time.Duration {
	b.t.Helper()
	script := fmt.Sprintf("(p => [Math.max(p.freeze, performance.now() - p.changedAt), p.freeze = 0][0])(film.pictures[%q])", c)
	return time.Duration(Value[float64](b, script)) * time.Millisecond
}

// Statistic returns the sum of a field in the WebRTC statistics of the page's received "audio" or "video".
func (b *Browser) Statistic(kind, field string) float64 {
	b.t.Helper()
	return Value[float64](b, fmt.Sprintf(`Promise.all(connections.filter(c => c.connectionState == 'connected').map(c => c.getStats()))
		.then(all => all.flatMap(s => [...s.values()]).filter(s => s.type == 'inbound-rtp' && s.kind == %q)
		.reduce((sum, s) => sum + (s.%s ?? 0), 0))`, kind, field))
}

// Value returns the value of a script, or what that promises.
func Value[T any](b *Browser, script string) T {
	b.t.Helper()
	value, err := chromedp.Run(b.ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
	if err != nil {
		b.t.Fatalf("%s: %v", script, err)
	}
	return value
}

// Film is like [Browser.Film].
func (f *Firefox) Film(camera Colour, height int) {
	f.t.Helper()
	f.Evaluate(filmScript(camera, height))
}

// Sees is like [Browser.Sees].
func (f *Firefox) Sees(colours ...Colour) {
	f.t.Helper()
	f.Evaluate(forgetChanges)
	f.Holds(seesScript(colours))
}
