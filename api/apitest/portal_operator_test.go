package apitest

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/web/portal"
)

// portal opens the portal in a browser, signed in with a token.
func (f *fixture) portal(t *testing.T, token string) *browser.Browser {
	mux := http.NewServeMux()
	mux.Handle("/api/", api.New(f.config))
	mux.Handle(portal.Prefix, portal.Handler())
	f.server.Config.Handler = mux
	b := browser.Start(t)
	b.Open(f.server.URL + portal.Prefix)
	b.Shows("Forgotten your password?") // it has found out that nobody has signed in, and forgotten all tokens
	b.Evaluate("sessionStorage.setItem('conclave-token', '" + f.tokens[token] + "')")
	b.Reload()
	b.Shows("Sign out")
	return b
}

// An operator creates, edits and removes a customer's objects, and imports a spreadsheet.
func TestOperatorKeepsTheCatalogue(t *testing.T) {
	f := newFixture(t, false)
	b := f.portal(t, "operator")
	b.Shows("Finish the setup")
	b.Holds("document.querySelector('#menu [aria-current]').innerText == 'Cluster'")
	b.Click("nav", "Customers")
	b.Holds("document.querySelector('#menu [aria-current]').innerText == 'Customers'")
	b.Click("main", "New customer")
	b.Type("dialog [name=name]", "Müller <b>")
	b.Click("dialog", "Add")
	b.Shows("Müller <b>", "Customer since")
	b.Click("main", "New account")
	b.Type("dialog [name=name]", "acme-1")
	b.Type("dialog [name=tariffId]", "conferencing")
	b.Type("dialog [name=openingBalance]", "12.50")
	b.Click("dialog", "Add")
	b.Shows("acme-1", "$12.50")
	b.Click("main", "New number")
	b.Type("dialog [name=number]", "+49 89 1234567")
	b.Click("dialog", "Add")
	b.Click("tr[contains(.,'+49891234567')]", "Remove")
	b.Click("dialog", "Remove")
	b.Shows("Removed +49891234567.")
	b.Click("main", "acme-1")
	b.Click("main", "Top up")
	b.Type("dialog [name=amount]", "7.5")
	b.Click("dialog", "Top up")
	b.Shows("is now $20.00")
	b.Click("nav", "Customers")
	b.Shows("New customer")

	file := filepath.Join(t.TempDir(), "customers.csv")
	f.must(os.WriteFile(file, []byte("Our customers\n\nName;Note\nZeta;x\n;y\n"), 0o600))
	b.Click("main", "Spreadsheet")
	b.Choose("[type=file]", file)
	b.Shows("1 new", "Not read: Note", "Zeta")
	b.Click("main", "Import 1 line")
	b.Shows("Imported 1 line.")
	b.Click("main", "Back")
	b.Shows("Zeta")
}

// A customer previews a file as callers will hear it.
func TestCustomerRecordsPrompts(t *testing.T) {
	f := newFixture(t, false)
	b := f.portal(t, "customer")
	loud := make([]int16, 44100)
	for i := range loud {
		loud[i] = int16(i%100*600 - 30000)
	}
	dir := t.TempDir()
	file, text := filepath.Join(dir, "hello.wav"), filepath.Join(dir, "hello.txt")
	f.must(os.WriteFile(file, soundfile.WAV(loud, 44100, true), 0o600))
	f.must(os.WriteFile(text, []byte("hello"), 0o600))
	b.Click("nav", "Prompts")
	b.Shows("Callers hear the built-in prompts")
	b.Click("main", "Upload a prompt")
	b.Choose("dialog [name=file]", text)
	b.Shows("is not a sound file")
	b.Choose("dialog [name=file]", file)
	b.Holds("document.querySelector('dialog audio')?.duration > 0.9")
	b.Click("dialog", "Upload")
	b.Shows("The next caller hears it", "Music on hold", "hello.wav")
	b.Click("main", "Play")
	b.Holds("document.querySelector('main audio')?.duration > 0.9")
}
