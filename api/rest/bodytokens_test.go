package rest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"unicode/utf8"
)

var tokenCases = map[string]string{
	` {"a" : [1, -2.5e3,true ,null,{}], "b\\":"\"]}", "c":{"a":""}} `: "<nil>",
	`7`:                    "<nil>",
	`[{"a":1,"\u0041":2}]`: "appears twice",
	`["\\", "\u0000"]`:     "NUL",
	`{"\udcfc":false}`:     "surrogate",
	`[1e999]`:              "too large",
}

func TestFaultsInValidJSON(t *testing.T) {
	for text, want := range tokenCases {
		if got := fmt.Sprint(checkJSON([]byte(text))); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func FuzzTokensAreThoseOfTheDecoder(f *testing.F) {
	for text := range tokenCases {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if !json.Valid(text) || !utf8.Valid(text) {
			return
		}
		ours, theirs := &tokenReader{rest: text}, json.NewDecoder(bytes.NewReader(text))
		theirs.UseNumber()
		for want, err := theirs.Token(); err != io.EOF; want, err = theirs.Token() {
			got := ours.next()
			if word, is := want.(string); is && unquoted(got) != word || len(text)-len(ours.rest) != int(theirs.InputOffset()) {
				t.Fatalf("%s: read %s, want %v", text, got, want)
			}
		}
	})
}
