package prompt

import "testing"

func TestNeededPromptIsFetchedAtOnce(t *testing.T) {
	l, s := few(t), &shop{}
	l.Serve(s)
	if err := l.Fetch(t.Context(), "acme"); err != nil {
		t.Fatal(err)
	}
	s.list = []Upload{{"1", "custom-hello", ""}}
	if err := l.Fetch(t.Context(), "acme", "custom-hello"); err != nil || !l.For("", "acme").Has("de", "custom-hello") {
		t.Errorf("a prompt that was uploaded after the last fetch is missing: %v", err)
	}
}

func TestNoBuiltInPromptHasACustomName(t *testing.T) {
	for _, text := range Texts(DefaultLanguage) {
		if IsCustom(text.ID) {
			t.Errorf("an upload named %s would replace it", text.ID)
		}
	}
}
