package screening

import (
	"slices"
	"strings"
	"testing"

	"github.com/jonboulle/clockwork"
)

func TestParseAlgorithms(t *testing.T) {
	for text, want := range map[string][]string{
		"MD5": {"MD5"}, "sha-256": {"SHA-256"}, " SHA256 , md5 ": {"SHA-256", "MD5"}, "MD5,MD5": {"MD5"}, "md5,sha-256": {"MD5", "SHA-256"},
		"": nil, "SHA-1": nil, "MD5,": nil,
	} {
		got, err := ParseAlgorithms(text)
		if !slices.Equal(got, want) || (err == nil) != (want != nil) {
			t.Errorf("%q: %q, %v", text, got, err)
		}
		if err != nil && !strings.Contains(err.Error(), "SHA-256,MD5") {
			t.Errorf("%q: the error does not say what to write: %v", text, err)
		}
	}
}

// An algorithm that is not offered is not taken: who listens on the way could offer the weaker one.
func TestOnlyWhatIsOfferedIsTaken(t *testing.T) {
	for _, offered := range []string{"MD5", "SHA-256"} {
		config := DefaultChallengerConfig(realm)
		config.Algorithms = []string{offered}
		c, err := NewChallenger(config, clockwork.NewFakeClock())
		if err != nil {
			t.Fatal(err)
		}
		for _, by := range []string{"MD5", "SHA-256"} {
			phone := newClient(t, c.Challenges(source, false)[0], "alice", password)
			phone.challenge.Algorithm = by
			v := verify(t, c, invite(phone.answer(called).String()), newUsers())
			if want := map[bool]Outcome{true: Accepted, false: Missing}[by == offered]; v.Outcome != want {
				t.Errorf("%s where %s is offered: %v, want %v", by, offered, v.Outcome, want)
			}
		}
	}
}
