package server

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// Folders of unknown numbers and customers are reported.
func TestPromptNotes(t *testing.T) {
	s, dir := sqltest.SQLite(t), t.TempDir()
	acme := store.Customer{ID: store.NewCustomerID(), Name: "Acme", CreatedAt: time.Now()}
	if err := s.CreateCustomer(t.Context(), acme); err != nil {
		t.Fatal(err)
	}
	number := store.AccessNumber{ID: store.NewAccessNumberID(), Number: "4989123456", Application: store.ApplicationConference, CodeSpace: "a", Language: "en"}
	if err := s.CreateAccessNumber(t.Context(), number); err != nil {
		t.Fatal(err)
	}
	for _, folder := range []string{"numbers/4989123456", "numbers/+4989123456", "customers/" + string(acme.ID), "customers/Acme"} {
		if err := os.MkdirAll(filepath.Join(dir, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	notes := notesOf(t, dir, s)
	if len(notes) != 2 || !strings.Contains(notes[0], "numbers/+4989123456") || !strings.Contains(notes[1], "customers/Acme") {
		t.Errorf("%q", notes)
	}
}

func notesOf(t *testing.T, dir string, c Catalogue) []string {
	t.Helper()
	l, err := prompt.Load(os.DirFS(dir))
	if err != nil {
		t.Fatal(err)
	}
	return PromptNotes(t.Context(), l, c)
}

// A configured language that falls back to English is reported.
func TestMissingLanguagesAreNoted(t *testing.T) {
	s, dir := sqltest.SQLite(t), t.TempDir()
	for i, lang := range []string{"de", "en-GB", "de"} {
		number := store.AccessNumber{ID: store.NewAccessNumberID(), Number: "498912345" + string(rune('0'+i)), Application: store.ApplicationConference, CodeSpace: "a", Language: lang}
		if err := s.CreateAccessNumber(t.Context(), number); err != nil {
			t.Fatal(err)
		}
	}
	all := len(prompt.Texts("de"))
	if notes := notesOf(t, dir, s); len(notes) != 1 || !strings.HasPrefix(notes[0], fmt.Sprintf("%d of %d ", all, all)) {
		t.Errorf("%q", notes)
	}
	if err := os.Mkdir(filepath.Join(dir, "de"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, text := range prompt.Texts("de") {
		if err := os.WriteFile(filepath.Join(dir, "de", string(text.ID)+".wav"), soundfile.WAV(make([]int16, 9), 8000, true), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if notes := notesOf(t, dir, s); len(notes) != 0 {
		t.Errorf("%q", notes)
	}
}
