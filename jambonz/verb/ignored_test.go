package verb

import (
	"fmt"
	"strings"
	"testing"
)

func TestNestedPropertiesAreNamedIfIgnored(t *testing.T) {
	for text, want := range map[string]string{
		`{"verb":"say","text":"a","synthesizer":{"vendor":"google","voice":{"a":1},"options":{"b":2}}}`: "" +
			"synthesizer.options, synthesizer.vendor",
		`{"verb":"dial","target":[{"type":"user","name":"a","proxy":"p"},{"type":"sip","sipUri":"s","name":"b","proxy":"p"}]}`: "" +
			"target.name, target.proxy",
		`{"verb":"dial","target":[{"type":"phone","number":"1"}],"listen":{"url":"/a","actionHook":"/b","timeout":1}}`: "" +
			"listen.actionHook, listen.timeout",
		`{"verb":"conference","name":"a","record":{"path":"s3://a"},"statusEvents":["join","start-talking"]}`: "" +
			"record.path, statusEvents start-talking",
		`{"verb":"gather","play":{"url":"/a","actionHook":"/b"},"say":{"text":"a","stream":true}}`: "play.actionHook, say.stream",
		`{"verb":"listen","url":"/a","metadata":{"a":1},"bidirectionalAudio":{"streaming":true}}`:  "bidirectionalAudio.streaming",
		`{"verb":"redirect","actionHook":{"url":"/a","username":"u","retries":2}}`:                 "actionHook.retries",
		`{"verb":"tag","data":{"a":{"b":1}}}`:                                                      "",
		`{"verb":"pause","Length":1}`:                                                              "",
		`{"verb":"answer","a":1}`:                                                                  "a",
	} {
		var v Verb
		if err := v.UnmarshalJSON([]byte(text)); err != nil || strings.Join(v.Ignored, ", ") != want {
			t.Errorf("%s: got %q, %v; want %q", text, v.Ignored, err, want)
		}
	}
}

func TestIgnoredPropertiesAreBounded(t *testing.T) {
	properties := map[string]any{}
	for i := range 1000 {
		properties[fmt.Sprint("p", i)] = i
	}
	if v, err := Of("answer", properties); err != nil || len(v.Ignored) != maxIgnored+1 {
		t.Errorf("%d names, %v", len(v.Ignored), err)
	}
}

func TestIgnoredPropertiesOfATarget(t *testing.T) {
	text := []byte(`{"type": "user", "name": "bob", "trunk": "a", "overrideTo": "b"}`)
	if got := strings.Join(IgnoredIn(text, Target{Type: "user", Name: "bob"}), ", "); got != "overrideTo, trunk" {
		t.Errorf("got %q", got)
	}
}
