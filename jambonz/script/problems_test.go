package script

import (
	"slices"
	"strings"
	"testing"
)

func TestProblemsAreListedByLine(t *testing.T) {
	s, err := Read(`hooks:
  /z:
    - {verb: say, text: "${nobody}"}
    - {verb: hangup}
  /:
    - {verb: sing}
`, nil)
	if err != nil {
		t.Fatal(err)
	}
	var lines []int
	for _, p := range s.Problems() {
		lines = append(lines, p.Line)
	}
	if !slices.Equal(lines, []int{3, 6}) {
		t.Errorf("got %v, want problems in lines 3 and 6", s.Problems())
	}
	if s, err = Read("hooks:\n  /:\n"+strings.Repeat("    - {verb: sing}\n", 50), nil); err != nil || len(s.Problems()) != maxProblems {
		t.Errorf("%d problems, %v", len(s.Problems()), err)
	}
}

func TestSyntaxErrorsHaveTheirLine(t *testing.T) {
	for text, want := range map[string]Problem{
		"":                           {0, "cannot be read"},
		"hooks:\n\t/: []":            {2, "invalid YAML"},
		"variables: {}\nhook: {}":    {2, "field hook not found"},
		"hooks:\n  /:\n    - hangup": {3, "write a verb"},
		"hooks:\n  /: []\n  /: []":   {3, "already in line 2"},
		"hooks:\n  /:\n    - {verb: hangup\n    - {verb: hangup}": {4, "begins in line 3"},
	} {
		if got := ProblemOf(check(text)); got.Line != want.Line || !strings.Contains(got.Message, want.Message) {
			t.Errorf("%q: got %#v, want %#v", text, got, want)
		}
	}
}

func TestFirstSpeech(t *testing.T) {
	for step, want := range map[string]int{
		"{verb: hangup}":                                     0,
		"{verb: tag, data: {say: Hi}}":                       0,
		"{verb: say, text: Hi}":                              4,
		"{verb: gather, say: {text: Hi}}":                    4,
		"{verb: dial, dub: [{action: sayOnTrack, say: Hi}]}": 4,
	} {
		s, err := Read("hooks:\n  /:\n    - {verb: answer}\n    - "+step, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.FirstSpeech(); got != want {
			t.Errorf("%s: line %d, want %d", step, got, want)
		}
	}
}
