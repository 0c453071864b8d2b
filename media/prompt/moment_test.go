package prompt

import (
	"strings"
	"testing"
	"time"
)

// spoken returns the text of built-in prompts.
func spoken(t *testing.T, ids []ID) string {
	t.Helper()
	texts := constants(t)
	var words []string
	for _, id := range ids {
		if texts[id] == "" {
			t.Errorf("there is no prompt %s", id)
		}
		words = append(words, texts[id])
	}
	return strings.Join(words, " ")
}

func TestBegins(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	now := time.Date(2026, 3, 1, 22, 30, 0, 0, time.UTC) // 23:30 there
	for after, want := range map[time.Duration]string{
		20 * time.Second:                  "It begins in one minute.",
		25*time.Minute + 10:               "It begins in twenty five minutes.",
		time.Hour:                         "It begins tomorrow at twelve thirty A.M.",
		10*time.Hour + time.Minute:        "It begins tomorrow at nine thirty one A.M.",
		37*time.Hour + 35*time.Minute:     "It begins on Tuesday March three at one oh five P.M.",
		400*24*time.Hour + 30*time.Minute: "It begins on Tuesday April six two thousand twenty seven at one A.M.",
	} {
		if got := spoken(t, all(t).Begins("en", now, now.Add(after).In(berlin))); got != want {
			t.Errorf("after %v: %q, want %q", after, got, want)
		}
	}
	morning := time.Date(2026, 3, 1, 8, 0, 0, 0, time.UTC)
	if got := spoken(t, all(t).Begins("en", morning, morning.Add(3*time.Hour).In(berlin))); got != "It begins today at twelve P.M." {
		t.Error(got)
	}
	if got := spoken(t, all(t).Ends("en", morning, morning.Add(5*time.Minute-time.Second))); got != "This conference will end in five minutes." {
		t.Error(got)
	}
	if got := spoken(t, all(t).Ends("en", morning, morning.Add(time.Minute))); got != "The conference will end in one minute." {
		t.Error(got)
	}
}
