package journal

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// Unreadable records become dead letters verbatim, and are counted.
func TestUnreadableRecordsAreDeadLetters(t *testing.T) {
	d := newDeadLetters(filepath.Join(t.TempDir(), "dead"))
	for i, text := range []string{"", "\xff", "{", "null", "a\nb", `{"kind":"from-the-future"}`, strings.Repeat("x", 1<<16)} {
		_, err := decode([]byte(text))
		if err == nil {
			t.Errorf("%.20q was read", text)
		}
		if err := d.add(t0, err, []byte(text)); err != nil {
			t.Fatal(err)
		}
		if n, err := d.count(); n != i+1 || err != nil {
			t.Errorf("%d %v after %d", n, err, i+1)
		}
	}
}

// Decoding never panics, and decoded records survive a round trip.
func FuzzRecord(f *testing.F) {
	for kind := range kinds {
		f.Add(fmt.Appendf(nil, `{"kind":%q,"key":"k","at":"2026-01-02T15:04:05Z","body":{}}`, kind))
	}
	f.Add([]byte(`{"kind":"from-the-future"}`))
	f.Add([]byte("\xff"))
	f.Fuzz(func(t *testing.T, text []byte) {
		r, err := decode(text)
		if err == nil {
			again, err := json.Marshal(r)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := decode(again); err != nil {
				t.Errorf("%s, then %s: %v", text, again, err)
			}
		}
	})
}

// The record of a stay has that of its voice call in it, as it was.
func TestRecordWithAVoiceCall(t *testing.T) {
	x := store.XDR{ID: "stay", Quality: []byte(`{}`), Leg: &store.XDR{ID: "leg", Amount: 1}}
	text, err := encode("k", t0, &staySettled{x})
	if err != nil {
		t.Fatal(err)
	}
	r, err := decode(text)
	if got := r.body.(*staySettled).XDR; err != nil || !reflect.DeepEqual(got, x) {
		t.Errorf("%+v, %v", got, err)
	}
}
