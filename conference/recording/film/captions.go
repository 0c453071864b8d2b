package film

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	maxTranscripts = 100    // of one conference
	maxLines       = 50_000 // that are read for one film
	linesPerQuery  = 500
	// A cue is shown for at least minCue, unless maxShown later ones displace it.
	minCue, maxShown = 1500 * time.Millisecond, 3
)

// cue is a caption, in the film's time.
type cue struct {
	start, end    time.Duration
	speaker, text string
}

func (c cue) line(language string) string {
	if c.speaker == "" {
		return oneLine(c.text)
	}
	return oneLine(translateMark(c.speaker, language) + ": " + c.text)
}

// loadCues returns the lines that were spoken during the parts, in order.
func loadCues(ctx context.Context, db Store, scope store.Scope, parts []part) (cues []cue, err error) {
	transcripts, err := transcriptsOf(ctx, db, scope, parts)
	if err != nil {
		return nil, err
	}
	read := 0
	for _, id := range transcripts {
		for page := (store.Page{Limit: linesPerQuery}); read < maxLines; {
			lines, err := db.TranscriptLines(ctx, scope, id, page)
			if err != nil && !errors.Is(err, store.ErrNotFound) {
				return nil, err
			}
			for _, l := range lines {
				if c, recorded := cueOf(l, parts); recorded {
					cues = append(cues, c)
				}
				page.After = l.ID
			}
			read += len(lines)
			if len(lines) < page.Limit {
				break
			}
		}
	}
	slices.SortStableFunc(cues, func(a, b cue) int { return cmp.Compare(a.start, b.start) })
	return cues, nil
}

func transcriptsOf(ctx context.Context, db Store, scope store.Scope, parts []part) (ids []store.TranscriptID, err error) {
	for _, p := range parts {
		list, err := db.ListTranscripts(ctx, scope, store.TranscriptFilter{ConferenceID: p.ConferenceID}, store.Page{Limit: maxTranscripts})
		if err != nil {
			return nil, err
		}
		for _, t := range list {
			ids = append(ids, t.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// cueOf leaves out a line that began before the recording or lasted beyond it, because it has words that are off the record.
func cueOf(l store.TranscriptLine, parts []part) (_ cue, recorded bool) {
	for _, p := range parts {
		start, end := l.StartedAt.Sub(p.StartedAt), l.EndedAt.Sub(p.StartedAt)
		continued := p.Reason == store.RecordingEnded || p.ID != parts[len(parts)-1].ID
		if l.ConferenceID != p.ConferenceID || start < 0 || start >= p.length || end > p.length && !continued {
			continue
		}
		end = min(max(end, start+minCue), p.length)
		return cue{(p.start + start).Truncate(frameTime), wholeFrames(p.start + end), l.Speaker, l.Text}, true
	}
	return cue{}, false
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// HasCaptions reports whether the film has any.
func (s Source) HasCaptions() bool { return len(s.cues) > 0 }

// cueText escapes markup, and with it "-->" (WebVTT, section 4.1).
var cueText = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

// Captions returns them as WebVTT. An MP4 track has one text at a time, so simultaneous lines share a cue.
func (s Source) Captions() string {
	var times []time.Duration
	for _, c := range s.cues {
		times = append(times, c.start, c.end)
	}
	slices.Sort(times)
	times = slices.Compact(times)
	var vtt strings.Builder
	vtt.WriteString("WEBVTT\n")
	var shown []cue
	next := s.cues
	for i, at := range times {
		for len(next) > 0 && next[0].start == at {
			shown, next = append(shown, next[0]), next[1:]
		}
		shown = slices.DeleteFunc(shown, func(c cue) bool { return c.end <= at })
		shown = shown[max(len(shown)-maxShown, 0):]
		if len(shown) > 0 {
			fmt.Fprintf(&vtt, "\n%s --> %s\n", timestamp(at), timestamp(times[i+1]))
		}
		for _, c := range shown {
			fmt.Fprintln(&vtt, cueText.Replace(c.line(s.language)))
		}
	}
	return vtt.String()
}

func timestamp(d time.Duration) string {
	return fmt.Sprintf("%02d:%02d:%02d.%03d", d/time.Hour, d/time.Minute%60, d/time.Second%60, d.Milliseconds()%1000)
}
