package browser

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/conclave-voice/conclave/testenv/tools"
)

// axeVersion pins axe-core, the accessibility checker. Tests fetch it, because its licence (MPL-2.0) differs from ours.
const axeVersion = "axe-core@4.14.2"

// Axe fetches axe-core from the npm registry.
func Axe(t testing.TB) string {
	t.Helper()
	tools.NeedNPM(t)
	dir := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "npm", "pack", axeVersion, "--silent", "--pack-destination", dir).CombinedOutput(); err != nil {
		t.Fatalf("npm pack: %v: %s", err, out)
	}
	list, err := filepath.Glob(filepath.Join(dir, "*.tgz"))
	if err != nil || len(list) != 1 {
		t.Fatal(list, err)
	}
	script, err := unpack(list[0], "package/axe.min.js")
	if err != nil {
		t.Fatal(err)
	}
	return script
}

func unpack(archive, name string) (string, error) {
	f, err := os.Open(archive)
	if err != nil {
		return "", err
	}
	defer f.Close()
	packed, err := gzip.NewReader(f)
	if err != nil {
		return "", err
	}
	for files := tar.NewReader(packed); ; {
		head, err := files.Next()
		if errors.Is(err, io.EOF) {
			return "", errors.New(archive + " has no " + name)
		} else if err != nil {
			return "", err
		}
		if head.Name == name {
			text, err := io.ReadAll(files)
			return string(text), err
		}
	}
}

// AccessibilityViolations returns the page's findings by axe-core, which Axe fetches.
func (b *Browser) AccessibilityViolations(axe string) []string {
	b.t.Helper()
	// An element that is fading in has too little contrast.
	b.Holds("document.getAnimations().every(a => a.playState != 'running' || a.effect.getTiming().iterations == Infinity)")
	b.Evaluate(axe + "; 0")
	list, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]string](`axe.run(document, { resultTypes: ['violations'] }).then(r =>
		r.violations.flatMap(v => v.nodes.map(n => v.help + ': ' + n.html + ' ' + (n.any[0]?.message ?? ''))))`, chromedp.EvalAwaitPromise))
	if err != nil {
		b.t.Fatal(err)
	}
	return list
}

// As sets the screen width in pixels, and the colour scheme: light or dark.
func (b *Browser) As(width int64, scheme string) {
	b.t.Helper()
	colours := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}}
	b.do(chromedp.EmulateViewport(width, 850), chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, colours)
		return err
	}))
	b.Holds("!document.getAnimations().some(a => a instanceof CSSTransition)") // colour transitions take a moment
}

// AsPrinted applies the page's print styles, until As is called.
func (b *Browser) AsPrinted() {
	b.t.Helper()
	b.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"})
		return err
	}))
}
