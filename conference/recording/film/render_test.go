package film

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/recording/videofiles"
	"github.com/conclave-voice/conclave/media/codec/codectest"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/frame"
	"github.com/conclave-voice/conclave/media/video/matroska"
	"github.com/conclave-voice/conclave/testenv"
)

const ms = time.Millisecond

func TestCaptions(t *testing.T) {
	f := newFixture(t)
	r := f.record(f.customer("a"), 10*time.Second, "first", "second")
	f.say(r, -100*ms, "Ann", "before")
	f.say(r, 1000*ms, "<b>Ann", "a\n\n--> b")
	f.say(r, 2000*ms, "Bob", "at once")
	f.say(r, time.Minute, "", "moved")
	f.say(r, time.Minute+9900*ms, "Ann", "beyond")
	const want = `WEBVTT

00:00:01.000 --> 00:00:02.000
&lt;b&gt;Ann: a --&gt; b

00:00:02.000 --> 00:00:02.520
&lt;b&gt;Ann: a --&gt; b
Bob: at once

00:00:02.520 --> 00:00:03.520
Bob: at once

00:00:10.000 --> 00:00:11.520
moved
`
	if got := f.source(r).Captions(); got != want {
		t.Error(got)
	}
}

func TestLongNamesKeepTheirEnd(t *testing.T) {
	for name, want := range map[string]string{
		"Ann\nLee (browser)":                   "Ann Lee (browser)",
		"Jürgen Müller-Lüdenscheidt (browser)": "Jürgen Müller-Lüden… (browser)",
	} {
		if got := tileName(name, ""); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestScenesAreBounded(t *testing.T) {
	videos := make([]videofiles.Entry, 256)
	videos[100].Source.Kind = video.Screen
	for i := range videos {
		for start := time.Duration(i) * 7 * ms; start < time.Minute; start += 700 * ms {
			videos[i].Periods = append(videos[i].Periods, videofiles.Period{Start: start, End: start + 300*ms})
		}
	}
	var end time.Duration
	for _, s := range scenesOf(videos, time.Hour, screenCanvas) {
		if s.start != end || s.length < minScene || s.length > maxScene || s.length%frameTime != 0 || len(s.tiles) > maxGrid {
			t.Fatalf("after %v: %+v", end, s)
		}
		for i, a := range s.tiles {
			overlaps := slices.ContainsFunc(s.tiles[:i], func(b tile) bool { return a.area.Overlaps(b.area) })
			if overlaps || !a.area.In(image.Rectangle{Max: screenCanvas}) {
				t.Fatalf("%+v", s.tiles)
			}
		}
		end += s.length
	}
	if end != time.Hour {
		t.Errorf("the scenes end at %v", end)
	}
}

// still is a picture that stays until the next one.
type still struct {
	at            time.Duration
	colour        string
	width, height int
}

func (f *fixture) ffmpeg(format string, values ...any) []byte {
	return codectest.FFmpeg(f, nil, strings.Fields(fmt.Sprintf(format, values...))...)
}

func (f *fixture) writeVideo(name string, stills ...still) {
	file, err := os.Create(name)
	f.must(err)
	var w *matroska.Writer
	for _, s := range stills {
		ivf := f.ffmpeg("-f lavfi -i color=%s:%dx%d -frames:v 1 -c:v libvpx -f ivf", s.colour, s.width, s.height)
		picture := frame.Frame{Codec: video.VP8, At: s.at, Key: true, Width: s.width, Height: s.height, Data: ivf[44:]}
		if w == nil {
			w, err = matroska.NewWriter(file, picture)
		} else {
			err = w.Write(picture)
		}
		f.must(err)
	}
	f.must(errors.Join(w.Flush(), file.Close()))
}

func (f *fixture) writeIndex(dir string, entries ...videofiles.Entry) {
	index, err := json.Marshal(entries)
	f.must(errors.Join(err, os.WriteFile(filepath.Join(dir, videofiles.IndexFile), index, 0o600),
		os.WriteFile(filepath.Join(dir, "segment.json"), []byte(`{"Video":true}`), 0o600)))
}

// colours lists the changes of a film's pixel, with their times in ms.
func (f *fixture) colours(name string, x, y int) string {
	var changes []string
	last, at := "", -voiceDelay
	for rgb := range slices.Chunk(f.ffmpeg("-i %s -vf crop=2:2:%d:%d,scale=1:1 -pix_fmt rgb24 -f rawvideo", name, x, y), 3) {
		colour := strings.Fields("dark blue lime cyan red magenta yellow white")[rgb[0]>>7<<2|rgb[1]>>7<<1|rgb[2]>>7]
		if colour != last {
			changes, last = append(changes, fmt.Sprint(max(at, 0).Milliseconds(), " ", colour)), colour
		}
		at += frameTime
	}
	return strings.Join(changes, ", ")
}

// A camera changes its size, turns upright and pauses, beside a still screen. The next segment has another sample rate, a flash with
// its beep, and a damaged video. The first one's audio is shorter than its row says.
func TestFilmOfAnEventfulMeeting(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t)
	first, second := f.segment(8000, 5500*ms, 1400*ms), f.segment(48000, 6000*ms, 3000*ms)
	const name = `<i>%{pts}':,[0]{\b1}`
	f.writeVideo(first+"/ann.webm", still{1000 * ms, "red", 320, 180}, still{1400 * ms, "white", 640, 360}, still{1600 * ms, "lime", 90, 160},
		still{4000 * ms, "yellow", 320, 180})
	f.writeVideo(first+"/screen.webm", still{2000 * ms, "blue", 1280, 720})
	f.writeIndex(first,
		videofiles.Entry{File: "ann.webm", Name: name, Periods: []videofiles.Period{{Start: 1000 * ms, End: 3000 * ms}, {Start: 4000 * ms}}},
		videofiles.Entry{File: "screen.webm", Source: video.Source{Kind: video.Screen},
			Periods: []videofiles.Period{{Start: 2000 * ms, End: 5000 * ms}}})
	f.writeVideo(second+"/screen.webm", still{1000 * ms, "cyan", 333, 201}, still{3000 * ms, "white", 333, 201})
	f.must(os.WriteFile(second+"/damaged.webm", []byte("no video"), 0o600))
	f.writeIndex(second, videofiles.Entry{File: "damaged.webm", Periods: []videofiles.Period{{Start: 5000 * ms}}},
		videofiles.Entry{File: "screen.webm", Source: video.Source{Kind: video.Screen}, Periods: []videofiles.Period{{Start: 1000 * ms}}})
	r := f.record(f.customer("a"), 6*time.Second, first, second)
	f.say(r, time.Minute+3*time.Second, name, "Grüße")
	f.await(r, Ready)
	film := f.files(1)[0]

	for x, want := range map[int]string{
		800:  "0 dark, 1000 red, 1400 white, 1600 lime, 2000 blue, 5000 yellow, 5960 dark, 7000 cyan, 9000 white",
		1440: "0 dark, 1000 red, 1400 white, 1600 dark, 2000 lime, 3000 blue, 4000 yellow, 5960 dark, 7000 cyan, 9000 white, 11000 dark",
	} {
		if got := f.colours(film, x, 450); got != want {
			t.Errorf("at x=%d:\n got %s\nwant %s", x, got, want)
		}
	}
	var beeps []time.Duration
	for i, sample := range codectest.PCM(f.ffmpeg("-i %s -f s16le", film)) {
		if at := time.Duration(i) * time.Second / sampleRate; sample > 5000 && (beeps == nil || at > beeps[len(beeps)-1]+time.Second) {
			beeps = append(beeps, at.Round(10*ms))
		}
	}
	if !slices.Equal(beeps, []time.Duration{1400 * ms, 9000 * ms}) {
		t.Errorf("beeps at %v", beeps)
	}
	captions := string(f.ffmpeg("-i %s -f srt", film))
	if !strings.Contains(captions, "00:00:09,000 --> ") || !strings.Contains(captions, withoutStyles.Replace(name)+": Grüße") {
		t.Errorf("the captions are %q", captions)
	}
	if n := strings.Count(f.log.String(), "unreadable video"); n != 1 {
		t.Errorf("%d videos were left out", n)
	}
	content, err := os.ReadFile(film)
	f.must(err)
	if box := content[binary.BigEndian.Uint32(content):][4:8]; string(box) != "moov" {
		t.Errorf("players must wait for the end of the file: its second box is %q", box)
	}
}

// A full grid of H.264 cameras fits into the limits.
func TestFilmOfManyPhones(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t)
	dir := f.segment(8000, 2*time.Second, 0)
	f.must(os.WriteFile(dir+"/phone.mkv", f.ffmpeg("-f lavfi -i color=blue:1280x720:d=2 -preset ultrafast -c:v libx264 -f matroska"), 0o600))
	f.writeIndex(dir, slices.Repeat([]videofiles.Entry{{File: "phone.mkv", Periods: []videofiles.Period{{Start: time.Second}}}}, 20)...)
	f.await(f.record(f.customer("a"), 2*time.Second, dir), Ready)
	if got := f.colours(f.files(1)[0], 1200, 600); got != "0 dark, 1000 blue" {
		t.Errorf("the last tile: %s", got)
	}
}
