package prompt

import (
	"testing"
	"time"
)

func TestSentencesOfAMailbox(t *testing.T) {
	l := all(t)
	for want, ids := range map[string][]ID{
		"You have no new messages":                                l.Mailbox("en", 0, 0),
		"You have one new message and two saved messages.":        l.Mailbox("en", 1, 2),
		"You have twenty one new messages and one saved message.": l.Mailbox("en", 21, 1),
		"received just now.":                                      l.Received("en", -time.Minute),
		"received ninety minutes ago.":                            l.Received("en", 90*time.Minute),
		"received forty seven hours ago.":                         l.Received("en", 48*time.Hour-time.Second),
		"received two days ago.":                                  l.Received("en", 48*time.Hour),
	} {
		if got := say(t, "en", ids); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
