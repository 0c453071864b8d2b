package film

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// maxName is the number of characters that fit on the smallest tile.
const maxName = 30

// browserMarks translate store.BrowserMark, in the words of the pages.
var browserMarks = map[string]string{"de": " (Browser)", "es": " (navegador)"}

// languageOf returns the language of a recording's room, without a region, or "". All viewers get the same file, so theirs cannot count.
func languageOf(ctx context.Context, db Store, r store.Recording) (string, error) {
	room, err := db.Room(ctx, store.Scope{CustomerID: r.CustomerID}, r.RoomID)
	if errors.Is(err, store.ErrNotFound) {
		return "", nil
	}
	language, _, _ := strings.Cut(strings.ToLower(room.Language), "-")
	return language, err
}

func translateMark(name, language string) string {
	if typed, marked := strings.CutSuffix(name, store.BrowserMark); marked {
		return typed + cmp.Or(browserMarks[language], store.BrowserMark)
	}
	return name
}

// tileName shortens a long name in the middle. Its end may be the browser mark, which tells a typed name from a phone's number.
func tileName(name, language string) string {
	end := max(len(store.BrowserMark), len(browserMarks[language]))
	letters := []rune(oneLine(translateMark(name, language)))
	if len(letters) <= maxName {
		return string(letters)
	}
	return string(letters[:maxName-end-1]) + "…" + string(letters[len(letters)-end:])
}
