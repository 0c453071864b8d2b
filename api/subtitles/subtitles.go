package subtitles

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// minCue is the shortest time for which a line is shown.
const minCue = time.Second

// Format is a file format. A file is its Header, followed by each Line. Times count from the start of the transcript.
type Format struct {
	MediaType string
	Header    func(store.Transcript) string
	Line      func(store.Transcript, store.TranscriptLine) string
}

// Formats are by file name extension.
var Formats = map[string]Format{
	"vtt": {"text/vtt; charset=utf-8", func(store.Transcript) string { return "WEBVTT\n" }, cue},
	"txt": {"text/plain; charset=utf-8", heading, paragraph},
}

// cueText escapes markup. That also breaks up "-->", which no cue may contain (WebVTT, section 4.1).
var cueText = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

func cue(t store.Transcript, l store.TranscriptLine) string {
	start := offset(t, l.StartedAt)
	end := max(offset(t, l.EndedAt), start+minCue)
	return fmt.Sprintf("\n%s.%03d --> %s.%03d\n<v %s>%s\n", clock(start), start.Milliseconds()%1000, clock(end), end.Milliseconds()%1000,
		cueText.Replace(speaker(l)), cueText.Replace(oneLine(l.Text)))
}

func heading(t store.Transcript) string {
	return fmt.Sprintf("%s, %s UTC\n\n", oneLine(t.RoomName), t.StartedAt.UTC().Format(time.DateTime))
}

func paragraph(t store.Transcript, l store.TranscriptLine) string {
	return fmt.Sprintf("[%s] %s: %s\n", clock(offset(t, l.StartedAt)), speaker(l), oneLine(l.Text))
}

// offset is never negative, although the clocks of nodes differ.
func offset(t store.Transcript, at time.Time) time.Duration { return max(at.Sub(t.StartedAt), 0) }

func clock(d time.Duration) string {
	seconds := int(d / time.Second)
	return fmt.Sprintf("%02d:%02d:%02d", seconds/3600, seconds/60%60, seconds%60)
}

func speaker(l store.TranscriptLine) string { return cmp.Or(oneLine(l.Speaker), "Unknown") }

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
