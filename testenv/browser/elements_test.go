package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
)

// testPage logs clicks and input. afterLookup(f) calls f just after the next lookup of an element, the worst moment for a redraw.
const testPage = `<!doctype html>
<main><p><button id=other>Other</button><p><button id=save>Save</button><p><input id=text><input id=file type=file></main>
<nav><a href=/next>Next</a></nav><dialog id=modal>Wait</dialog><p id=log>log:</p>
<script>
document.addEventListener('click', e => log.append(' ', e.isTrusted ? e.target.id : 'synthetic'));
document.addEventListener('input', e => log.append(' ', e.data ?? e.target.files[0].name));
const once = (type, f) => addEventListener(type, f, { once: true });
const redraw = e => e.replaceWith(e.cloneNode(true));
const swap = () => save.parentNode.after(other.parentNode);
function afterLookup(f) {
	for (const name of ['evaluate', 'querySelector']) {
		document[name] = (...args) => {
			delete document.evaluate;
			delete document.querySelector;
			queueMicrotask(f);
			return document[name](...args);
		};
	}
}
</script>`

func TestActionsSurviveRedraws(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/next" {
			fmt.Fprint(w, "<!doctype html><p id=log>log: arrived")
			return
		}
		fmt.Fprint(w, testPage)
	}))
	t.Cleanup(server.Close)
	file := filepath.Join(t.TempDir(), "a.csv")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	b := Start(t)
	save := func() { b.Click("main", "Save") }
	for _, c := range []struct {
		name, script string
		act          func()
		want         string
	}{
		{"moves before the press", "afterLookup(swap)", save, "save"},
		{"moves during the press", "once('mousedown', swap)", save, "save"},
		{"replaced during the press", "once('mousedown', () => redraw(save))", save, "save"},
		{"reused for another button", "afterLookup(() => { save.innerText = 'Delete'; other.innerText = 'Save' })", save, "other"},
		{"covered", "modal.showModal(); afterLookup(() => afterLookup(() => modal.close()))", save, "save"},
		{"disabled", "save.disabled = true; afterLookup(() => afterLookup(() => save.disabled = false))", save, "save"},
		{"below the window", "other.style.height = '300vh'", save, "save"},
		{"link to another document", "0", func() { b.Click("nav", "Next"); b.Shows("arrived") }, "arrived"},
		{"field behind a dialog", "modal.showModal(); afterLookup(() => modal.close())", func() { b.Type("#text", "ab") }, "a b"},
		{"file field replaced", "afterLookup(() => redraw(file))", func() { b.Choose("#file", file) }, "a.csv"},
	} {
		b.Open(server.URL)
		b.Evaluate(c.script)
		c.act()
		if got := b.Read("#log"); got != "log: "+c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, "log: "+c.want)
		}
	}
}
