package apitest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/prompts"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
)

// A customer uploads a prompt, hears it, and removes it. Others do not see it.
func TestPrompts(t *testing.T) {
	f := newFixture(t, false)
	const promptsPath = "/api/v1/prompts"
	loud := make([]int16, 44100)
	for i := range loud {
		loud[i] = int16(i%100*600 - 30000)
	}
	wav := string(soundfile.WAV(loud, 44100, true))
	p := put[v1.Prompt](f, http.StatusCreated, http.MethodPost, promptsPath+"?customer=one&name=welcome&language=de_AT&file=C:%5CSounds%5Chello.mp3", wav)
	if p.CustomerID != string(f.one.customer.ID) || p.Language != "de-AT" || p.File != "hello.mp3" || p.LengthSeconds != 1 || p.Note != "" {
		t.Errorf("%+v", p)
	}
	path := promptsPath + "/" + p.ID
	res, body := f.fetch("customer", path+"/sound", "")
	s, err := soundfile.Decode("", []byte(body), 0)
	if err != nil || s.Rate != 16000 || len(s.Samples) != 16000 || res.Header.Get("Content-Type") != "audio/wav" {
		t.Errorf("%d samples at %d Hz, %v, %v", len(s.Samples), s.Rate, res.Header, err)
	}
	if status, heard := f.ask("customer", http.MethodPost, promptsPath+"/trials?name=welcome", wav); status != http.StatusOK || heard != body {
		t.Errorf("a trial sounds otherwise than the prompt: %d", status)
	}
	name := put[v1.Prompt](f, http.StatusCreated, http.MethodPost, promptsPath+"?name=room-name&room="+url.QueryEscape(f.one.room.Name), wav[:len(wav)/2])
	if name.RoomID != string(f.one.room.ID) || name.RoomName != f.one.room.Name || !strings.Contains(name.Note, "truncated") {
		t.Errorf("%+v", name)
	}
	for _, c := range []struct {
		token, query, file string
		status             int
		problem            string
	}{
		{"customer", "name=welcome", "Hello", http.StatusUnprocessableEntity, "not a sound file"},
		{"customer", "name=welcome", "", http.StatusBadRequest, "the file is empty"},
		{"customer", "name=welcom", wav, http.StatusUnprocessableEntity, "unknown prompt"},
		{"customer", "name=music&language=de", wav, http.StatusUnprocessableEntity, "music has no language"},
		{"customer", "name=room-name", wav, http.StatusUnprocessableEntity, "room: required"},
		{"customer", "name=welcome&customer=" + string(f.two.customer.ID), wav, http.StatusUnprocessableEntity, "customer"},
		{"customer", "name=room-name&room=" + string(f.two.room.ID), wav, http.StatusUnprocessableEntity, "room"},
		{"operator", "name=welcome", wav, http.StatusUnprocessableEntity, "customer: required"},
		{"customer", "name=welcome", strings.Repeat("0", prompts.MaxSound+1), http.StatusRequestEntityTooLarge, "32 MiB"},
	} {
		if status, body := f.ask(c.token, http.MethodPost, promptsPath+"?"+c.query, c.file); status != c.status || !strings.Contains(body, c.problem) {
			t.Errorf("%s: %d %s", c.query, status, body)
		}
	}
	if status, _ := f.ask("other", http.MethodGet, path+"/sound", ""); status != http.StatusNotFound {
		t.Errorf("another customer hears it: %d", status)
	}
	if status, body := f.ask("customer", http.MethodDelete, path, ""); status != http.StatusNoContent {
		t.Errorf("%d %s", status, body)
	}
	if left, err := f.store.PromptsOf(t.Context(), f.one.customer.ID); err != nil || len(left) != 1 || left[0].Name != store.PromptRoomName {
		t.Errorf("%+v, %v", left, err)
	}
}
