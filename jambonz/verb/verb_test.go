package verb

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/bounded"
)

func TestErrorsAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		`[{"verb":"say","text":"` + strings.Repeat("7", 801) + `"}]`: "more than 800 digits",

		`{"verb":"say"}`:                                                     "not a JSON array",
		`<html>`:                                                             "not a JSON array",
		`[{"verb":"answer"},"hangup"]`:                                       "verb 2: it is not an object",
		`[{"say":"Hello"}]`:                                                  "it has no name",
		`[{"verb":"sing"}]`:                                                  `unknown verb "sing"; the verbs are alert, answer,`,
		`[{"verb":"say"}]`:                                                   "say: it needs a text",
		`[{"verb":"say","text":7}]`:                                          "neither a string nor",
		`[{"verb":"pause","length":-1}]`:                                     "not a duration",
		`[{"verb":"pause","length":"NaN"}]`:                                  "not a duration",
		`[{"verb":"gather","numDigits":"four"}]`:                             "numDigits is a string, and must be a whole number",
		`[{"verb":"gather","input":["thoughts"]}]`:                           `input must have "digits" or "speech"`,
		`[{"verb":"gather","play":{}}]`:                                      "gather: play: it needs",
		`[{"verb":"dial","target":[]}]`:                                      "1 to 10 in target",
		`[{"verb":"dial","target":[{"type":"teams"}]}]`:                      `unknown target type "teams"`,
		`[{"verb":"dial","target":[{"type":"user"}]}]`:                       "needs a name",
		`[{"verb":"enqueue","name":"a\nb"}]`:                                 "in one line",
		`[{"verb":"dtmf","dtmf":"1x2"}]`:                                     "not valid DTMF",
		`[{"verb":"sip:decline","status":200}]`:                              "400 to 699",
		`[{"verb":"listen","url":"/","format":"twilio","sampleRate":16000}]`: "only the sampleRate 8000",
		`[{"verb":"tag","data":[1]}]`:                                        "an object",
		"[" + strings.Repeat(`{"verb":"answer"},`, MaxVerbs) + "{}]":         "101 verbs are too many",
		strings.Repeat("[", MaxBytes):                                        "not a JSON array",
		strings.Repeat(" ", MaxBytes+1):                                      "more than 262144 bytes",
	} {
		if _, err := Parse([]byte(text)); err == nil || !strings.Contains(err.Error(), want) || len(err.Error()) > 300 {
			t.Errorf("%.60s: %v, want %q", text, err, want)
		}
	}
}

func TestVerbsAsApplicationsWriteThem(t *testing.T) {
	for text, want := range map[string]Action{
		`{"verb":"say","text":["Hi","Hello"],"loop":"2"}`:                                            &Say{Text: Texts{"Hi", "Hello"}, Loop: 2},
		`{"verb":"pause","length":"1.5"}`:                                                            &Pause{Length: 1.5},
		`{"verb":"gather","numDigits":4}`:                                                            &Gather{NumDigits: 4, MinDigits: 4, MaxDigits: 4, Between: 5},
		`{"verb":"enqueue","name":"a","priority":0}`:                                                 &Enqueue{Name: "a", Priority: new(0)},
		`{"verb":"enqueue","name":"a"}`:                                                              &Enqueue{Name: "a", Priority: new(999)},
		`{"verb":"redirect","actionHook":{"url":"/a","method":"get","username":"u","password":"p"}}`: &Redirect{ActionHook: Hook{"/a", "GET", Auth{"u", "p"}}},
	} {
		if got, err := Parse([]byte("\ufeff [" + text + "]\r\n")); err != nil || !reflect.DeepEqual(got[0].Does, want) {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
}

func TestIgnoredPropertiesAreReported(t *testing.T) {
	v, err := Of("gather", map[string]any{"id": "a", "input": []string{"digits", "speech"}, "recognizer": map[string]any{}, "timeout": 3})
	if want := []string{"recognizer", "input by speech"}; err != nil || !slices.Equal(v.Ignored, want) {
		t.Errorf("%q, %v", v.Ignored, err)
	}
}

// Verbs that one node has accepted parse identically at the next.
func FuzzParse(f *testing.F) {
	f.Add([]byte(`[{"verb":"dial","target":[{"type":"phone","number":"1"}],"listen":{"url":"/a"}},{"verb":"gather","say":{"text":"a"},"actionHook":"/b"}]`))
	f.Add([]byte("[" + strings.Repeat("0,", 100_000) + "0]"))
	f.Add([]byte(`[{"verb":"dial","target":[` + strings.Repeat("{},", 80_000) + `{}]}]`))
	f.Add([]byte(`[{"verb":"tag","data":` + strings.Repeat("[", 9000) + strings.Repeat("]", 9000) + `}]`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var verbs []Verb
		var err error
		bounded.Check(t, bounded.Work{Bytes: 1<<20 + 400*uint64(min(len(text), MaxBytes)), Time: 5 * time.Second}, func() { verbs, err = Parse(text) })
		if err != nil {
			return
		}
		kept, err := json.Marshal(verbs)
		var again []Verb
		if err != nil || json.Unmarshal(kept, &again) != nil || !slices.EqualFunc(verbs, again, func(a, b Verb) bool { return a.Name == b.Name && a.ID == b.ID }) {
			t.Errorf("%s is kept as %s: %v", text, kept, err)
		}
	})
}
