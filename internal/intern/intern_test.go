package intern

import (
	"encoding/json"
	"strings"
	"testing"
)

type party struct {
	Name string `json:"name,omitempty"`
}

func TestValuesCompareByContents(t *testing.T) {
	a, same, other := Of(party{"ann"}), Of(party{strings.ToLower("ANN")}), Of(party{"bob"})
	if a != same || a == other || a.Get().Name != "ann" {
		t.Errorf("%v, %v, %v", a.Get(), same.Get(), other.Get())
	}
	var zero Value[party]
	if Of(party{}) != zero || !zero.IsZero() || a.IsZero() || zero.Get() != (party{}) {
		t.Error("the zero Value does not stand for the zero party")
	}
}

func TestJSONIsThatOfTheContents(t *testing.T) {
	type state struct {
		Peer Value[party] `json:"peer,omitzero"`
	}
	for text, want := range map[string]state{`{}`: {}, `{"peer":{"name":"ann"}}`: {Of(party{"ann"})}} {
		var got state
		if err := json.Unmarshal([]byte(text), &got); err != nil || got != want {
			t.Errorf("%s is read as %v (%v)", text, got.Peer.Get(), err)
		}
		if written, err := json.Marshal(want); err != nil || string(written) != text {
			t.Errorf("%s is written as %s (%v)", text, written, err)
		}
	}
	if err := json.Unmarshal([]byte(`{"peer":1}`), new(state)); err == nil {
		t.Error("a number is read as a party")
	}
}
