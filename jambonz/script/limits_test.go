package script

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/bounded"
)

var littleWork = bounded.Work{Bytes: 64 << 20, Time: 5 * time.Second}

// bombs are small scripts that stand for large ones, by the message that refuses each.
func bombs() map[string]string {
	laughs := "hooks:\n  /:\n  - verb: tag\n    data:\n      a0: &a0 [1, 1, 1, 1, 1, 1, 1, 1, 1]\n"
	for i := range 9 {
		laughs += fmt.Sprintf("      a%d: &a%[1]d [%s]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d, ", i), 9))
	}
	long := "variables: {v: " + strings.Repeat("x", 3000) + "}\nhooks:\n  /:\n"
	return map[string]string{
		"limit of 50000 values": laughs,
		"limit of 1024 KiB":     long + "  - &s {verb: tag, data: {a: '" + strings.Repeat("${v}", 500) + "'}}\n" + strings.Repeat("  - *s\n", 150),
		"limit of 256 KiB":      long + strings.Repeat("  - {verb: say, text: '${v}'}\n", 95),
		"the limit is 100":      "hooks:\n  /:\n" + strings.Repeat("  - {verb: answer}\n", 101),
		"limit of 32":           "hooks: &all {/: [{verb: tag, data: *all}]}",
		"limit of 1000 keys":    "variables: {" + strings.Repeat("a,", 15_000) + "}",
		"is already in line 1":  "variables: {" + strings.Repeat("a,", 1000) + "}",
	}
}

func TestSmallScriptsThatExpandAreRefusedWhenSaved(t *testing.T) {
	for want, text := range bombs() {
		bounded.Check(t, littleWork, func() {
			s, err := Read(text, nil)
			if err == nil {
				err = s.Check()
			}
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%.200v, want %q", err, want)
			}
		})
	}
}

// An earlier release may have stored it, and a caller's name may be long.
func TestScriptThatExpandsFailsItsCall(t *testing.T) {
	s, err := Read("hooks: {/: [{verb: say, text: '"+strings.Repeat("${caller_name}", 2000)+"'}]}", nil)
	if err != nil {
		t.Fatal(err)
	}
	bounded.Check(t, littleWork, func() {
		if _, err := s.Answer(First, map[string]string{"caller_name": strings.Repeat("x", 60_000)}, time.Time{}); err == nil ||
			!strings.Contains(err.Error(), "limit of 1024 KiB") {
			t.Error(err)
		}
	})
}

func FuzzScript(f *testing.F) {
	for _, text := range Examples() {
		f.Add(text)
	}
	for _, text := range bombs() {
		f.Add(text)
	}
	f.Add(strings.Repeat("[", 30_000))
	f.Fuzz(func(t *testing.T, text string) {
		if len(text) > store.MaxScript {
			return
		}
		bounded.Check(t, littleWork, func() {
			if s, err := Read(text, nil); err == nil {
				_ = s.Check()
				_, _ = s.Answer(First, map[string]string{"from": "4989123456", "digits": "1"}, time.Time{})
			}
		})
	})
}
