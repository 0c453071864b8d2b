package subtitles

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestFormats(t *testing.T) {
	start := time.Date(2026, 3, 2, 10, 0, 0, 0, time.UTC)
	transcript := store.Transcript{RoomName: "Weekly\nboard", StartedAt: start}
	lines := []store.TranscriptLine{
		{StartedAt: start.Add(-time.Second), EndedAt: start.Add(-time.Second), Text: "early"},
		{Speaker: "<b>Ann\n\n", StartedAt: start.Add(3725040 * time.Millisecond), EndedAt: start.Add(3727 * time.Second), Text: "R&D --> <i>"},
	}
	for name, want := range map[string]string{
		"vtt": "WEBVTT\n\n00:00:00.000 --> 00:00:01.000\n<v Unknown>early\n\n" +
			"01:02:05.040 --> 01:02:07.000\n<v &lt;b&gt;Ann>R&amp;D --&gt; &lt;i&gt;\n",
		"txt": "Weekly board, 2026-03-02 10:00:00 UTC\n\n[00:00:00] Unknown: early\n[01:02:05] <b>Ann: R&D --> <i>\n",
	} {
		f := Formats[name]
		if got := f.Header(transcript) + f.Line(transcript, lines[0]) + f.Line(transcript, lines[1]); got != want {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}
