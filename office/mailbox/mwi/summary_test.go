package mwi

import "testing"

func TestSummary(t *testing.T) {
	for want, got := range map[string][]byte{
		"Messages-Waiting: yes\r\nMessage-Account: sip:*97@example.com:5080\r\nVoice-Message: 2/8 (0/0)\r\n": summary(
			2, 8, "*97", hostOf("sip:bob@example.com:5080;transport=tcp")),
		"Messages-Waiting: no\r\nMessage-Account: sip:%231@example.com\r\nVoice-Message: 0/1 (0/0)\r\n": summary(0, 1, "#1", "example.com"),
		"Messages-Waiting: no\r\nVoice-Message: 0/0 (0/0)\r\n":                                          summary(0, 0, "", "example.com"),
	} {
		if string(got) != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
