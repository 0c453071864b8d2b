package film

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// spanishRooms is a store whose rooms all speak Spanish.
type spanishRooms struct{ Store }

func (spanishRooms) Room(context.Context, store.Scope, store.RoomID) (store.Room, error) {
	return store.Room{Language: "es-MX"}, nil
}

func TestBrowserMarkIsInTheRoomsLanguage(t *testing.T) {
	f := newFixture(t)
	r := f.record(f.customer("a"), 10*time.Second, "first")
	f.say(r, time.Second, "Ann (browser)", "hola (browser)")
	withoutRoom := f.source(r)
	if got := withoutRoom.Captions(); !strings.Contains(got, "Ann (browser): hola") {
		t.Error(got)
	}
	s, err := Load(t.Context(), spanishRooms{f.db}, store.Scope{}, r.ID)
	f.must(err)
	if got := s.Captions(); !strings.Contains(got, "Ann (navegador): hola (browser)") {
		t.Error(got)
	}
	if got := tileName("+4930123456789012345678 (browser)", s.language); got != "+4930123456789012… (navegador)" {
		t.Error(got)
	}
	if s.Key != withoutRoom.Key {
		t.Error("the key depends on the language, which older nodes do not read")
	}
}
