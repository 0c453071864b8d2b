package videofiles

import (
	"path"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/matroska"
)

const (
	// IndexFile has a JSON array of Entry. A segment without video has none.
	IndexFile = "videos.json"
	// maxPeriods limits the periods of an Entry. After that the last one grows, and its pauses show a frozen picture.
	maxPeriods = 100
)

// Entry describes a video file.
type Entry struct {
	File    string       `json:"file"`
	Source  video.Source `json:"source"`
	Name    string       `json:"name,omitempty"` // the participant's
	Periods []Period     `json:"periods"`        // the file's time 0 is the start of the first
}

// Period is a span of the segment's audio in which a source was on.
type Period struct {
	Start time.Duration `json:"start"`
	End   time.Duration `json:"end,omitempty"` // 0: the end of the segment
}

func (e *Entry) turnOn(at time.Duration) {
	if len(e.Periods) < maxPeriods {
		e.Periods = append(e.Periods, Period{Start: at})
	}
	e.Periods[len(e.Periods)-1].End = 0
}

func (e *Entry) turnOff(at time.Duration) {
	last := &e.Periods[len(e.Periods)-1]
	last.End = max(at, last.Start+time.Millisecond)
}

func fileName(s video.Source, c video.Codec) string {
	return s.Participant + "-" + s.Kind.String() + matroska.Extension(c)
}

// CodecOf returns the codec of a video file, or false if name is not that of one.
func CodecOf(name string) (video.Codec, bool) {
	for _, c := range [...]video.Codec{video.VP8, video.H264} {
		if path.Ext(name) == matroska.Extension(c) && !strings.ContainsAny(name, "/\\\x00") {
			return c, true
		}
	}
	return 0, false
}
